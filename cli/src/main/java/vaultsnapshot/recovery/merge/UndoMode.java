package vaultsnapshot.recovery.merge;

/**
 * Whether an undo reverts an incident, or a <i>run</i>: an earlier {@code recover} or {@code undo}.
 *
 * <p>A run's paths are known exactly. Its revert therefore also compares what {@code diff} hides as
 * routine, and doesn't take an unchanged path for a typo. Its command was printed before any later
 * work, so its {@code --old-credentials} is no decision to replace credentials that have changed
 * since.
 */
public enum UndoMode {
  /** Reverts the changes between two snapshots, whoever made them. */
  INCIDENT,
  /** Reverts a run, between the snapshots from before and after its writes. */
  EARLIER_RUN,
  /**
   * Reverts a run that has no snapshot from after its writes, so its credentials can't be told from
   * later ones.
   */
  EARLIER_RUN_UNTIL_NOW;

  public static UndoMode of(boolean revertsEarlierRun, boolean endsNow) {
    if (!revertsEarlierRun) {
      return INCIDENT;
    }
    return endsNow ? EARLIER_RUN_UNTIL_NOW : EARLIER_RUN;
  }

  public boolean revertsEarlierRun() {
    return this != INCIDENT;
  }

  /**
   * Returns whether {@code --old-credentials} may replace an item's current credentials.
   *
   * @param wouldLoseNewer whether that would lose credentials from after the second snapshot
   */
  boolean allowsOldCredentials(boolean wouldLoseNewer) {
    return this == INCIDENT || (this == EARLIER_RUN && !wouldLoseNewer);
  }
}
