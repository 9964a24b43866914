package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.SealKeyUnwrapper;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;
import vaultsnapshot.recovery.snapshot.spare.SpareKeyMaker;
import vaultsnapshot.recovery.snapshot.spare.SpareKeys;

/**
 * Decrypts snapshots with spare keys, and prompts for the recovery keys that a spare key needs.
 * Closing it erases the remembered recovery keys.
 */
final class SpareKeyUnsealer implements AutoCloseable {
  private final UnsealDialog dialog;
  private final SpareKeySource source;
  private final RememberedKeys lastKeys = new RememberedKeys();

  SpareKeyUnsealer(UnsealDialog dialog, SpareKeySource source) {
    this.dialog = dialog;
    this.source = source;
  }

  /**
   * Decrypts a snapshot with a spare key after KMS has failed to decrypt it. Returns nothing if the
   * cluster's KMS key turns out to work. A spare key skips the tamper check, so a forger could
   * otherwise avoid that check by making KMS fail for one snapshot.
   *
   * @param failure the error message that says why KMS didn't decrypt the snapshot
   */
  Optional<OpenSnapshot> unsealUnlessKmsWorks(
      SealKeyUnwrapper kms, SealedSnapshot snapshot, String failure)
      throws IOException, InterruptedException {
    SpareKeys spares = find(snapshot, failure);
    if (spares.kmsWorks(kms)) {
      return Optional.empty();
    }
    if (lastKeys.isEmpty()) {
      dialog.show(new UnsealNotice.KmsFailed(failure));
    }
    return Optional.of(unseal(snapshot, spares));
  }

  boolean wasUsed() {
    return !lastKeys.isEmpty();
  }

  /**
   * Decrypts a snapshot with a spare key even if KMS works, to rehearse the loss of the KMS key.
   */
  OpenSnapshot rehearse(SealedSnapshot snapshot) throws IOException, InterruptedException {
    SpareKeyMaker.requireKms(snapshot.seal());
    String ifNone =
        "The snapshot can't be decrypted without KMS, because no spare key was found. A spare key is a copy of Vault's root key, encrypted with your recovery keys. You must create it in advance: run 'vault-snapshot spare-key' while the KMS key still works.";
    return unseal(snapshot, find(snapshot, ifNone));
  }

  /**
   * Returns the spare keys for a snapshot's KMS key, and fails if there are none.
   *
   * @param failure the start of the error message if no such spare key is found
   */
  private SpareKeys find(SealedSnapshot snapshot, String failure)
      throws IOException, InterruptedException {
    SpareKeySource.Found found = source.find(snapshot);
    if (found.keys().isEmpty()) {
      throw new ExplainedException(failure + "\n" + found.adviceIfNone());
    }
    SpareKeys fitting = new SpareKeys(snapshot, found.keys());
    if (fitting.isEmpty()) {
      List<String> kmsKeys = found.keys().stream().map(SpareKey::kmsKeyArn).distinct().toList();
      throw new ExplainedException(
          "%s\nYour spare keys can't decrypt this snapshot either. They work only for snapshots sealed with the KMS key %s, and this one has a different KMS key. It may come from another cluster, predate a key change, or be forged. Use another snapshot."
              .formatted(failure, InputProblems.joinFirstTen(kmsKeys, ", ")));
    }
    return fitting;
  }

  private OpenSnapshot unseal(SealedSnapshot snapshot, SpareKeys spares)
      throws IOException, InterruptedException {
    if (!lastKeys.isEmpty()) {
      try {
        OpenSnapshot opened = spares.unseal(lastKeys.get());
        dialog.show(new UnsealNotice.UsedSpareKeyAgain(snapshot.source()));
        return opened;
      } catch (WrongKeyException otherKeys) {
        // Fall through, and ask the user for the keys.
      }
    }
    dialog.show(new UnsealNotice.UsesSpareKey(snapshot.source()));
    if (!spares.hasRecoveryKeysOfSnapshot()) {
      dialog.show(new UnsealNotice.RecoveryKeysReplaced(spares.describeCreationTimes()));
    }
    return dialog.ask(
        KeyRequest.recoveryKeys(KeyRequest.Owner.SNAPSHOT, spares.thresholds()),
        shares -> {
          OpenSnapshot opened = spares.unseal(shares);
          lastKeys.replace(shares);
          return opened;
        });
  }

  @Override
  public void close() {
    lastKeys.erase();
  }
}
