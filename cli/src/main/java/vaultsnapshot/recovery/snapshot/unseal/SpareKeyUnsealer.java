package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;
import vaultsnapshot.recovery.snapshot.spare.SpareKeyMaker;
import vaultsnapshot.recovery.snapshot.spare.SpareKeys;

/** Decrypts snapshots with spare keys. Prompts for recovery keys, and erases them on close. */
final class SpareKeyUnsealer implements AutoCloseable {
  private final UnsealDialog dialog;
  private final SpareKeySource source;
  private final RememberedKeys lastRecoveryKeys = new RememberedKeys();

  SpareKeyUnsealer(UnsealDialog dialog, SpareKeySource source) {
    this.dialog = dialog;
    this.source = source;
  }

  /**
   * Fails with {@code kmsFailure} and advice if no spare key is for this snapshot. Otherwise
   * returns nothing if the cluster's KMS key turns out to work: a spare key skips the tamper check,
   * which a forger could exploit by making KMS fail for one snapshot.
   */
  Optional<UnsealedSnapshot> unsealUnlessKmsWorks(
      SealCipher kms, SealedSnapshot snapshot, String kmsFailure)
      throws IOException, InterruptedException {
    SpareKeys spareKeys = requireSpareKeys(snapshot, kmsFailure);
    if (spareKeys.kmsWorks(kms)) {
      return Optional.empty();
    }
    if (!wasUsed()) {
      dialog.show(new UnsealNotice.KmsFailed(kmsFailure));
    }
    return Optional.of(unseal(snapshot, spareKeys));
  }

  boolean wasUsed() {
    return !lastRecoveryKeys.isEmpty();
  }

  UnsealedSnapshot unsealEvenIfKmsWorks(SealedSnapshot snapshot)
      throws IOException, InterruptedException {
    SpareKeyMaker.requireKmsSeal(snapshot.seal());
    String noSpareKeyMessage =
        "The snapshot can't be decrypted without KMS, because no spare key was found. A spare key is a copy of Vault's root key, encrypted with your recovery keys. You must create it in advance: run 'vault-snapshot spare-key' while the KMS key still works.";
    return unseal(snapshot, requireSpareKeys(snapshot, noSpareKeyMessage));
  }

  private SpareKeys requireSpareKeys(SealedSnapshot snapshot, String failureMessage)
      throws IOException, InterruptedException {
    SpareKeySource.FoundSpareKeys found = source.find(snapshot);
    if (found.keys().isEmpty()) {
      throw new ExplainedException(failureMessage + "\n" + found.adviceIfNone());
    }
    SpareKeys matchingKeys = new SpareKeys(snapshot, found.keys());
    if (matchingKeys.isEmpty()) {
      List<String> kmsKeyArns = found.keys().stream().map(SpareKey::kmsKeyArn).distinct().toList();
      throw new ExplainedException(
          "%s\nYour spare keys can't decrypt this snapshot either. They work only for snapshots sealed with the KMS key %s, and this one has a different KMS key. It may come from another cluster, predate a key change, or be forged. Use another snapshot."
              .formatted(failureMessage, InputProblems.joinFirstTen(kmsKeyArns, ", ")));
    }
    return matchingKeys;
  }

  private UnsealedSnapshot unseal(SealedSnapshot snapshot, SpareKeys spareKeys)
      throws IOException, InterruptedException {
    if (!lastRecoveryKeys.isEmpty()) {
      try {
        UnsealedSnapshot opened = spareKeys.unseal(lastRecoveryKeys.get());
        dialog.show(new UnsealNotice.UsedSpareKeyAgain(snapshot.source()));
        return opened;
      } catch (WrongKeyException wrongKeys) {
        // Fall through, and ask the user for the keys.
      }
    }
    dialog.show(new UnsealNotice.UsesSpareKey(snapshot.source()));
    if (!spareKeys.anyMatchesStoredRecoveryKey()) {
      dialog.show(new UnsealNotice.RecoveryKeysReplaced(spareKeys.describeCreationTimes()));
    }
    return dialog.ask(
        KeyRequest.recoveryKeys(KeyRequest.KeyOwner.SNAPSHOT, spareKeys.thresholds()),
        shares -> {
          UnsealedSnapshot opened = spareKeys.unseal(shares);
          lastRecoveryKeys.replace(shares);
          return opened;
        });
  }

  @Override
  public void close() {
    lastRecoveryKeys.erase();
  }
}
