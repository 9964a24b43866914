package vaultsnapshot.recovery.undo;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.write.api.NewerVersion;

/**
 * The states of a KV v2 secret that was also written outside the user's time range. The merge takes
 * {@code atStart} and {@code atEnd} in place of the states in the two snapshots.
 *
 * @param inFirst the state in the first snapshot, or empty if that doesn't have the secret
 * @param atEnd empty if the secret was deleted, and created again only after the end
 * @param startVersion the version that was current at the start, if the first snapshot lacks it
 * @param earlierValues the hashes of the values from the first snapshot up to that version
 */
record SecretTimeline(
    ItemRef item,
    Optional<SecretState> inFirst,
    SecretState atStart,
    Optional<SecretState> atEnd,
    SecretState inSecond,
    Optional<KvVersion> startVersion,
    Set<String> earlierValues,
    Writes writes) {

  /** The times of the writes and soft deletions between the snapshots. */
  record Writes(List<Instant> beforeStart, List<Instant> within, List<Instant> afterEnd) {}

  /** Returns the state after the incident, in which a secret that must be kept looks unchanged. */
  Optional<SecretState> afterIncident(Optional<SecretState> now) {
    return now.flatMap(this::findReasonToKeepValue).isPresent() ? Optional.of(atStart) : atEnd;
  }

  /** Returns whether an undo has anything to revert, whether or not it was reverted since. */
  boolean hasChangedWithinTimes() {
    return !writes.within().isEmpty()
        || atEnd.isEmpty()
        || !atStart.valueHash().equals(atEnd.get().valueHash())
        || !atStart.settings().equals(atEnd.get().settings());
  }

  /**
   * Says why the secret keeps its current value, if that needs to be said.
   *
   * @param isAtSamePath whether its mount hasn't moved, so that a printed command finds the secret
   */
  Optional<UnrevertedChange> explainKeptValue(SecretState now, boolean isAtSamePath) {
    // The settings may have changed with that value, or in the incident. Only the user knows.
    boolean hasOtherSettings =
        !atStart.settings().equals(inSecond.settings())
            && !atStart.settings().equals(now.settings());
    return findReasonToKeepValue(now)
        .map(reason ->
            hasOtherSettings && reason.kind() == MergeSkipReason.Kind.INFO
                ? MergeSkipReason.KEPT_WITH_OTHER_SETTINGS
                : reason)
        .map(reason -> new UnrevertedChange(item, reason, detailsOf(reason, isAtSamePath)));
  }

  private Optional<MergeSkipReason> findReasonToKeepValue(SecretState now) {
    Optional<String> value = now.valueHash();
    if (!hasIncidentChangedValue()) {
      return findReasonOutsideTimes(now);
    }
    if (value.equals(atStart.valueHash())) {
      return Optional.empty();
    }

    // A repeated `undo 10m` may start after the bad write, and take the first undo for the damage.
    if (value.filter(earlierValues::contains).isPresent()) {
      return Optional.of(MergeSkipReason.KEPT_ROLLBACK);
    }
    if (isStartValueLost()) {
      return Optional.of(MergeSkipReason.START_VERSION_DESTROYED);
    }
    boolean hasThirdValue = atEnd.isEmpty() || !value.equals(atEnd.get().valueHash());
    return hasThirdValue && !writes.afterEnd().isEmpty()
        ? Optional.of(MergeSkipReason.WRITTEN_AFTER_END)
        : Optional.empty();
  }

  private boolean hasIncidentChangedValue() {
    return atStart.hasValue() && !atStart.valueHash().equals(atEnd.flatMap(SecretState::valueHash));
  }

  private boolean isStartValueLost() {
    return startVersion.isPresent() && atStart.valueHash().equals(SecretState.UNREAD_HASH);
  }

  /** Reports only a secret that an undo without times would revert, or report as a conflict. */
  private Optional<MergeSkipReason> findReasonOutsideTimes(SecretState now) {
    Optional<String> firstValue = inFirst.flatMap(SecretState::valueHash);
    if (firstValue.isEmpty()
        || firstValue.equals(inSecond.valueHash())
        || firstValue.equals(now.valueHash())) {
      return Optional.empty();
    }

    // The start may be too late, as between a script's delete and put, or the deletion intended.
    if (!atStart.hasValue() && !writes.within().isEmpty() && now.hasValue()) {
      return Optional.of(
          hasDeletedRotation()
              ? MergeSkipReason.WRITTEN_BEFORE_START
              : MergeSkipReason.DELETED_BEFORE_START);
    }
    return Optional.of(
        hasEarlyValue(now)
            ? MergeSkipReason.KEPT_FROM_BEFORE_START
            : MergeSkipReason.KEPT_FROM_AFTER_END);
  }

  /** Returns whether the deleted version is newer than the first snapshot's, and still has data. */
  private boolean hasDeletedRotation() {
    return startVersion.filter(version -> version.state() != KvVersion.State.DESTROYED).isPresent()
        && !atStart.writtenAt().equals(inFirst.orElseThrow().writtenAt());
  }

  /** Returns whether the current value would be reverted if the start time were earlier. */
  boolean hasEarlyValue(SecretState now) {
    Optional<String> firstValue = inFirst.flatMap(SecretState::valueHash);
    return !writes.beforeStart().isEmpty()
        && firstValue.isPresent()
        && !firstValue.equals(now.valueHash())
        && now.valueHash().equals(atStart.valueHash());
  }

  private List<String> detailsOf(MergeSkipReason reason, boolean isAtSamePath) {
    return switch (reason) {
      case KEPT_ROLLBACK, WRITTEN_BEFORE_START -> {
        NewerVersion version = new NewerVersion(startVersion.orElseThrow());
        yield isAtSamePath && !isStartValueLost()
            ? version.noteValues()
            : version.noteValuesWithoutCommands();
      }
      case START_VERSION_DESTROYED ->
          List.of(
              Long.toString(atStart.version()),
              format(startVersion.orElseThrow().writtenAt()),
              Boolean.toString(inFirst.filter(SecretState::hasValue).isPresent()));
      case DELETED_BEFORE_START -> List.of(format(writes.beforeStart().getLast()));
      case WRITTEN_AFTER_END -> writes.afterEnd().stream().map(SecretTimeline::format).toList();
      default ->
          Stream.concat(writes.beforeStart().stream(), writes.afterEnd().stream())
              .map(SecretTimeline::format)
              .toList();
    };
  }

  static String format(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Returns only the path, to keep the hashes out of logs and error messages. */
  @Override
  public String toString() {
    return item.toString();
  }
}
