package vaultsnapshot.recovery.restore;

import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;

/** What the user has said about the cluster that a snapshot comes from. */
public enum OldCluster {
  /** The restore makes a copy, which must not disturb the snapshot's cluster. */
  RUNS,
  /** The snapshot's cluster no longer runs, so the restore is a move. */
  IS_GONE,
  /** The restore treats the snapshot's cluster as gone, because released scripts rely on that. */
  UNKNOWN;

  public SnapshotRewriter.Purpose purpose() {
    return this == RUNS ? SnapshotRewriter.Purpose.COPY : SnapshotRewriter.Purpose.MOVE;
  }
}
