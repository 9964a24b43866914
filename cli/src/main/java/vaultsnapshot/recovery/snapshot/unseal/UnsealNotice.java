package vaultsnapshot.recovery.snapshot.unseal;

import java.time.Instant;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/** A message for the user about how a snapshot was decrypted. */
public sealed interface UnsealNotice {
  /**
   * An external seal key, such as a KMS key, is about to be used. Its name can come from the
   * snapshot, which could be forged, so the user must check that it is the cluster's key.
   */
  record UsesExternalKey(String name) implements UnsealNotice {}

  /** A newer keyring doesn't decrypt an older snapshot, which needs its own seal keys. */
  record NeedsOtherKeys(Instant takenAt) implements UnsealNotice {}

  /**
   * A newer snapshot's keyring decrypts an older snapshot, but checking the older one for tampering
   * needs the former static seal key with this ID.
   */
  record NeedsOldStaticKey(Instant takenAt, String staticKeyId) implements UnsealNotice {}

  /** KMS couldn't decrypt the snapshot, so a spare key is used. */
  record KmsFailed(String reason) implements UnsealNotice {}

  /** The snapshot is decrypted with a spare key, which skips the tamper check. */
  record UsesSpareKey(SealedSnapshot.Source source) implements UnsealNotice {}

  /** Another snapshot was decrypted with a spare key and the recovery keys already entered. */
  record UsedSpareKeyAgain(SealedSnapshot.Source source) implements UnsealNotice {}

  /**
   * No spare key was created with the recovery keys that were valid when the snapshot was taken.
   * The user must enter the recovery keys from the time when a spare key was created.
   */
  record RecoveryKeysReplaced(String creationTimesText) implements UnsealNotice {}
}
