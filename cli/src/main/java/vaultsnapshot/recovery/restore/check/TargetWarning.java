package vaultsnapshot.recovery.restore.check;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/** A risk that was found while planning. The restore can still work. */
public sealed interface TargetWarning {
  /** The snapshot is from a newer version, and neither product supports such a downgrade. */
  record Downgrade(ServerVersion snapshotVersion, ServerVersion serverVersion)
      implements TargetWarning {}

  /** The target's nodes run different versions, as in a rolling upgrade. */
  record MixedVersions(List<ServerVersion> versions) implements TargetWarning {}

  record UntestedServer(ServerVersion serverVersion) implements TargetWarning {}

  /** The target's version is tested, but the snapshot's is newer than any tested one. */
  record UntestedSnapshot(ServerVersion snapshotVersion) implements TargetWarning {}

  /** The mount table may exceed {@code max_entry_size}. The limit is empty if it is unreadable. */
  record LargeMountTable(int bytes, Optional<Long> limitBytes) implements TargetWarning {}

  /**
   * After the restore, the cluster's next start needs an old version of the auto-unseal key, and
   * the CLI couldn't confirm that this version still works.
   */
  record OldSealKey(String keyId, String decryptionError) implements TargetWarning {}

  /** The upload may exceed {@code http_read_timeout}. The timeout is empty if it is unreadable. */
  record SlowUpload(long bytes, Duration estimatedTime, Optional<Duration> timeout)
      implements TargetWarning {}

  /** The CLI couldn't estimate how long the upload will take. */
  record UnmeasuredUpload(long bytes) implements TargetWarning {}

  /** Returns whether the risk remains afterwards, so that the result repeats the warning. */
  default boolean outlastsRestore() {
    return !(this instanceof SlowUpload || this instanceof UnmeasuredUpload);
  }

  /** These nodes are non-voters in either the snapshot or the running cluster, but not in both. */
  record NonVotersDiffer(List<String> nodeIds) implements TargetWarning {}

  /**
   * The cluster gets the snapshot's recovery keys, which may be retired ones.
   *
   * @param isUndecryptedRekey whether only a rekey explains the difference, and the CLI couldn't
   *     try to keep the current keys, because it hasn't decrypted the snapshot
   */
  record RecoveryKeysDiffer(boolean isUndecryptedRekey) implements TargetWarning {}

  /** The cluster loses these audit devices, because the snapshot doesn't have them. */
  record LostAuditDevices(List<String> devices) implements TargetWarning {}

  /** A copy's target shares encryption keys with the source, from a move or an earlier release. */
  record SharedKeyring() implements TargetWarning {}

  /** One seal key opens both a copy and its source. */
  record SharedSealKey() implements TargetWarning {}

  /** The target of {@code --new-keys} has the snapshot's seal key, which opens its new keys. */
  record ReusedSealKey() implements TargetWarning {}

  /** A copy keeps the caller's root token, which its source has too. */
  record SharedRootToken() implements TargetWarning {}

  /** A copy will have no root token: the target has none, or only ones that the source has too. */
  record NoRootToken() implements TargetWarning {}
}
