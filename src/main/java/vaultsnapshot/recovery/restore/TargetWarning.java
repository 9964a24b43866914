package vaultsnapshot.recovery.restore;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/** A risk that {@link TargetCheck} has found. The restore can still work, so it goes on. */
public sealed interface TargetWarning {
  /** Neither product supports going back to an older version with newer data. */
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

  /** These nodes are non-voters only in the snapshot, or only in the cluster. */
  record OtherNonVoters(List<String> nodeIds) implements TargetWarning {}
}
