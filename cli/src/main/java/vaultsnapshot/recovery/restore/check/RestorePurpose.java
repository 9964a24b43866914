package vaultsnapshot.recovery.restore.check;

import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;

/** Whether a restore is a copy or a move: the user says if the source cluster still runs. */
public enum RestorePurpose {
  /** The restore makes a copy, which must not disturb the snapshot's cluster. */
  TEST_COPY,
  /** The snapshot's cluster no longer runs, so the restore is a move. */
  MOVE,
  /** A move in which the target keeps its own keys, and gets none of the snapshot's tokens. */
  MOVE_WITH_NEW_KEYS,
  /**
   * The user passed neither {@code --copy} nor {@code --move}. A restore stays undecided only if
   * the snapshot is the cluster's own, or with {@code --new-cluster}.
   */
  UNKNOWN;

  public SnapshotRewriter.Purpose rewritePurpose() {
    return switch (this) {
      case TEST_COPY -> SnapshotRewriter.Purpose.TEST_COPY;
      case MOVE_WITH_NEW_KEYS -> SnapshotRewriter.Purpose.MOVE_WITH_NEW_KEYS;
      case MOVE, UNKNOWN -> SnapshotRewriter.Purpose.MOVE;
    };
  }

  /** Returns whether the target gets neither the snapshot's encryption keys nor its tokens. */
  public boolean dropsKeysAndTokens() {
    return this == TEST_COPY || this == MOVE_WITH_NEW_KEYS;
  }
}
