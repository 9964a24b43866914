package vaultsnapshot.recovery.snapshot.unseal;

import java.time.Instant;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/** A message for the user about how a snapshot was decrypted. */
public sealed interface UnsealNotice {
  /**
   * An external seal key is about to be used. Its name comes from the archive, so the user must
   * check that it is the cluster's key.
   */
  record UsesServiceKey(String name) implements UnsealNotice {}

  /** The checksums are sealed with another key than the data, which a forger can do. */
  record HasTwoKeys() implements UnsealNotice {}

  /**
   * A newer snapshot's keyring decrypts the snapshot, but without its own seal key it can't be
   * checked for tampering.
   */
  record NotChecked(Seal seal) implements UnsealNotice {}

  /** A newer snapshot's keyring doesn't decrypt the snapshot, so its own keys are needed. */
  record NeedsOtherKeys(Instant takenAt) implements UnsealNotice {}

  /**
   * A newer snapshot's keyring decrypts the snapshot, but the tamper check needs this former static
   * seal key.
   */
  record NeedsFormerKey(Instant takenAt, String staticKeyId) implements UnsealNotice {}

  /** KMS couldn't decrypt the snapshot, so a spare key is used. */
  record KmsFailed(String reason) implements UnsealNotice {}

  /** The snapshot is decrypted with a spare key, which skips the tamper check. */
  record UsesSpareKey(SealedSnapshot.Source source) implements UnsealNotice {}

  /** The recovery keys that were entered before have opened one more snapshot. */
  record UsedSpareKeyAgain(SealedSnapshot.Source source) implements UnsealNotice {}

  /**
   * No spare key was created with the recovery keys that were valid when the snapshot was taken.
   */
  record RecoveryKeysReplaced(String timesOfSpareKeys) implements UnsealNotice {}
}
