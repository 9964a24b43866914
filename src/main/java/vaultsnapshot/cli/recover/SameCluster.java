package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/**
 * Keeps a search of {@code --history} to the cluster of its first snapshot. Several clusters may
 * share a folder and even a seal key, and only decryption shows a snapshot's cluster ID.
 */
final class SameCluster implements AutoCloseable {
  private final Seal seal;
  private final Optional<String> clusterId;
  private final List<byte[]> keys;

  SameCluster(SealedSnapshot sealed, OpenSnapshot first) throws IOException {
    this.seal = sealed.seal();
    this.clusterId = first.clusterId();
    this.keys = first.unsealKeys().stream().map(byte[]::clone).toList();
  }

  /**
   * Decrypts a searched snapshot, or fails with the reason to skip it. Never asks for another
   * cluster's keys.
   */
  OpenSnapshot unseal(SealedSnapshot sealed, SnapshotOpener opener)
      throws IOException, InterruptedException {
    // The running cluster's keyring also opens snapshots from before a rekey, and the opener then
    // skips all others.
    if (!opener.hasUsedCurrentKeys() && !hasSameKeys(sealed)) {
      throw skip(
          sealed,
          "It has other keys than the first snapshot, so it is from another cluster, or from before the keys were changed.");
    }
    OpenSnapshot opened = opener.unseal(sealed);
    try {
      if (!opened.clusterId().equals(clusterId)) {
        throw skip(sealed, "It has another cluster ID than the first snapshot.");
      }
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

  private static ExplainedException skip(SealedSnapshot sealed, String reason) {
    return new ExplainedException(
        reason + " To use it anyway, add --snapshot " + SafeText.word(sealed.location()));
  }

  @Override
  public void close() {
    keys.forEach(key -> Arrays.fill(key, (byte) 0));
  }
}
