package vaultsnapshot.recovery.trust;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealServices;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * Keeps a search of {@code --history} to the cluster of its first snapshot. Several clusters may
 * share a folder and even a seal key, and only decryption shows a snapshot's cluster ID.
 */
public final class SameCluster implements AutoCloseable {
  private final Reactions reactions;
  private final SealServices services;
  private final Seal seal;
  private final Keyring keyring;
  private final Optional<String> clusterId;
  private final List<byte[]> keys;

  SameCluster(Reactions reactions, SealServices services, Seal seal, OpenSnapshot first)
      throws IOException {
    this.reactions = reactions;
    this.services = services;
    this.seal = seal;
    this.clusterId = first.clusterId();
    this.keyring = new Keyring(first.keyring());
    this.keys = first.unsealKeys().stream().map(byte[]::clone).toList();
  }

  /**
   * Decrypts a searched snapshot, or fails with the reason to skip it. Never asks for another
   * cluster's keys.
   *
   * @param usesCurrentKeys whether {@code opener} uses the running cluster's keyring, which also
   *     opens snapshots from before a rekey, and no other cluster's
   */
  public CheckedSnapshot open(
      UntrustedSnapshot file, boolean usesCurrentKeys, Task<CheckedSnapshot> opener)
      throws IOException, InterruptedException {
    if (!usesCurrentKeys && !hasSameKeys(file.read())) {
      report(file, Result.OTHER_KEYS_THAN_FIRST);
    }
    CheckedSnapshot opened = opener.run();
    try {
      // A cluster that switches to another transit key keeps its keyring.
      if (!keyring.sharesKeyWith(opened.data().keyring())
          && !services.transitKeyOf(seal).equals(services.transitKeyOf(file.read().seal()))) {
        report(file, Result.OTHER_KEYS_THAN_FIRST);
      }
      report(
          file,
          opened.data().clusterId().equals(clusterId)
              ? Result.LIKE_FIRST
              : Result.OTHER_ID_THAN_FIRST);
      return opened;
    } catch (IOException failure) {
      opened.close();
      throw failure;
    }
  }

  private boolean hasSameKeys(SealedSnapshot sealed) throws IOException {
    if (!seal.hasEnteredKeys() || !seal.type().equals(sealed.seal().type())) {
      return seal.hasKeyOf(sealed.seal());
    }
    try {
      sealed.unseal(keys).close();
      return true;
    } catch (WrongKeyException other) {
      return false;
    }
  }

  private void report(UntrustedSnapshot file, Result result)
      throws IOException, InterruptedException {
    reactions.apply(file.checks(), Check.SEARCH, new Finding(result));
  }

  @Override
  public void close() {
    keyring.close();
    keys.forEach(key -> Arrays.fill(key, (byte) 0));
  }
}
