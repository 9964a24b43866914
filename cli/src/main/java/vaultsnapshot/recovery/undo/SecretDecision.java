package vaultsnapshot.recovery.undo;

import java.util.Optional;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;

/**
 * What an undo does with the value of one KV v2 secret. The table in docs/recover/undo.md states
 * these rules for users.
 *
 * @param reason why the value stays, unless the plan has no need to say so
 */
record SecretDecision(Action action, Optional<MergeSkipReason> reason) {
  enum Action {
    /** The merge does that, unless it finds an edit from after the second snapshot. */
    REVERT,
    KEEP,
    CONFLICT
  }

  private static final SecretDecision REVERT = new SecretDecision(Action.REVERT, Optional.empty());
  private static final SecretDecision NOTHING_TO_DO =
      new SecretDecision(Action.KEEP, Optional.empty());

  /**
   * Decides from the secret's history, the time range and its current state.
   *
   * @param looksMistimed whether the user evidently expects this secret to be reverted, so that
   *     keeping it is a conflict
   */
  static SecretDecision of(SecretTimeline timeline, SecretState now, boolean looksMistimed) {
    SecretState atStart = timeline.atStart();
    Optional<String> endValue = timeline.atEnd().flatMap(SecretState::valueHash);
    if (atStart.hasValue() && !atStart.valueHash().equals(endValue)) {
      return ofChangedValue(timeline, now.valueHash(), endValue);
    }
    return ofUnchangedValue(timeline, now, looksMistimed);
  }

  private static SecretDecision ofChangedValue(
      SecretTimeline timeline, Optional<String> value, Optional<String> endValue) {
    Optional<String> startValue = timeline.atStart().valueHash();
    if (value.equals(startValue)) {
      return NOTHING_TO_DO;
    }

    // A stale pipeline's write looks like a repair, such as an earlier `undo 10m` whose start time
    // has since drifted past the bad write. But nobody repairs away the first snapshot's value.
    if (isFromBeforeStart(value, timeline) && !startValue.equals(timeline.firstValue())) {
      return conflict(MergeSkipReason.ROLLED_BACK);
    }
    if (!timeline.beforeStart().isEmpty() && startValue.equals(SecretState.UNREAD_HASH)) {
      return conflict(MergeSkipReason.START_VERSION_DESTROYED);
    }
    boolean hasThirdValue = timeline.atEnd().isEmpty() || !value.equals(endValue);
    return hasThirdValue && !timeline.afterEnd().isEmpty()
        ? conflict(MergeSkipReason.WRITTEN_AFTER_END)
        : REVERT;
  }

  private static boolean isFromBeforeStart(Optional<String> value, SecretTimeline timeline) {
    return value.isPresent()
        && (value.equals(timeline.firstValue())
            || timeline.beforeStart().stream()
                .anyMatch(write -> value.equals(write.result().valueHash())));
  }

  /**
   * The history shows no value that the incident replaced, which doesn't prove that all is well.
   */
  private static SecretDecision ofUnchangedValue(
      SecretTimeline timeline, SecretState now, boolean looksMistimed) {
    Optional<String> firstValue = timeline.firstValue();
    if (firstValue.isEmpty() || firstValue.equals(now.valueHash())) {
      return NOTHING_TO_DO;
    }
    if (timeline.isRangeEvicted()) {
      return conflict(MergeSkipReason.RANGE_EVICTED);
    }
    if (firstValue.equals(timeline.inSecond().valueHash())) {
      return NOTHING_TO_DO; // Only work from after the second snapshot differs.
    }

    // The start may be too late, as between a script's delete and put, or the deletion intended.
    if (!timeline.atStart().hasValue() && !timeline.within().isEmpty() && now.hasValue()) {
      return conflict(
          hasDeletedRotation(timeline)
              ? MergeSkipReason.WRITTEN_BEFORE_START
              : MergeSkipReason.DELETED_BEFORE_START);
    }
    if (hasOtherSettings(timeline, now)) {
      return conflict(MergeSkipReason.KEPT_WITH_OTHER_SETTINGS);
    }
    if (looksMistimed) {
      return conflict(MergeSkipReason.WRITTEN_OUTSIDE);
    }
    return keep(
        timeline.hasEarlyValue(now)
            ? MergeSkipReason.KEPT_FROM_BEFORE_START
            : MergeSkipReason.KEPT_FROM_AFTER_END);
  }

  /** Returns whether the deleted version is newer than the first snapshot's, and still has data. */
  private static boolean hasDeletedRotation(SecretTimeline timeline) {
    SecretTimeline.Write deletion = timeline.beforeStart().getLast();
    return deletion.version().state() != KvVersion.State.DESTROYED
        && !deletion.result().writtenAt().equals(timeline.inFirst().orElseThrow().writtenAt());
  }

  /** The settings may have changed with the kept value, or in the incident. Only the user knows. */
  private static boolean hasOtherSettings(SecretTimeline timeline, SecretState now) {
    SecretState atStart = timeline.atStart();
    return !atStart.settings().equals(timeline.inSecond().settings())
        && !atStart.settings().equals(now.settings());
  }

  private static SecretDecision keep(MergeSkipReason reason) {
    return new SecretDecision(Action.KEEP, Optional.of(reason));
  }

  private static SecretDecision conflict(MergeSkipReason reason) {
    return new SecretDecision(Action.CONFLICT, Optional.of(reason));
  }
}
