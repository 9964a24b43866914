package vaultsnapshot.recovery.restore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/** A risk that {@link TargetCheck} has found. The restore can still work, so it goes on. */
public sealed interface TargetWarning {
  /**
   * The snapshot is from a newer version than the server. Neither product supports such a
   * downgrade.
   */
  record NewerSnapshot(ServerVersion snapshot, ServerVersion server) implements TargetWarning {}

  /** The server is newer than all versions of the tests. */
  record UntestedServer(ServerVersion server) implements TargetWarning {}

  /** The server is a tested one, but the one that took the snapshot is newer than all. */
  record UntestedSnapshot(ServerVersion snapshot) implements TargetWarning {}

  /**
   * The list of mounts may not fit into one of Vault's entries.
   *
   * @param limitBytes empty if the token may not read it
   */
  record LargeMountTable(int bytes, Optional<Long> limitBytes) implements TargetWarning {}

  /**
   * The next start needs an old version of the seal's key.
   *
   * @param reason why the command couldn't try it
   */
  record OldKeyVersion(String keyId, String reason) implements TargetWarning {}

  /**
   * The node may stop reading before the upload ends.
   *
   * @param timeout empty if the token may not read it
   */
  record SlowUpload(long bytes, Duration time, Optional<Duration> timeout)
      implements TargetWarning {}

  /** The time of the upload is unknown. */
  record UnmeasuredUpload(long bytes) implements TargetWarning {}

  /** Returns whether the risk remains after a successful restore. */
  default boolean outlastsRestore() {
    return !(this instanceof SlowUpload || this instanceof UnmeasuredUpload);
  }

  /** The nodes that are non-voters only in the snapshot, or only in the cluster. */
  record OtherNonVoters(List<String> nodeIds) implements TargetWarning {}
}
