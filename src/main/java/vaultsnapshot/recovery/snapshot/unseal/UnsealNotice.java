package vaultsnapshot.recovery.snapshot.unseal;

import java.time.Instant;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/** What the user must know about how a snapshot was opened. */
public sealed interface UnsealNotice {
  /** The name comes from the archive, so the user must check that it's the cluster's key. */
  record UsesServiceKey(String name) implements UnsealNotice {}

  /** The checksums are sealed with another key than the data, which a forger can do. */
  record HasTwoKeys() implements UnsealNotice {}

  /** A newer snapshot's keys open it, but without its own seal nothing shows who wrote it. */
  record NotChecked(Seal seal) implements UnsealNotice {}

  /** A newer snapshot's keys don't open it. */
  record NeedsOtherKeys(Instant takenAt) implements UnsealNotice {}

  /** A newer snapshot's keys open it, but the check for forgery needs this former key. */
  record NeedsFormerKey(Instant takenAt, String staticKeyId) implements UnsealNotice {}

  /** Why a spare key is needed. */
  record KmsFailed(String reason) implements UnsealNotice {}

  /** A spare key skips the check for forgery. */
  record UsesSpareKey(SealedSnapshot.Source source) implements UnsealNotice {}

  /** The recovery keys that were entered before have opened one more snapshot. */
  record UsedSpareKeyAgain(SealedSnapshot.Source source) implements UnsealNotice {}

  /** No spare key was made with the recovery keys of the snapshot's time. */
  record RecoveryKeysReplaced(String timesOfSpareKeys) implements UnsealNotice {}
}
