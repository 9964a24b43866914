package vaultsnapshot.recovery.undo;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.kv.KvHistory;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;

/**
 * What two snapshots show of one KV v2 secret, divided by the user's time range. It only states
 * facts, from which {@link SecretDecision} concludes what to do.
 *
 * @param inFirst the state in the first snapshot, or empty if that doesn't have the secret
 * @param writes the writes between the snapshots that the second one still shows, oldest first
 */
record SecretTimeline(
    ItemRef item,
    Optional<SecretState> inFirst,
    List<Write> writes,
    KvHistory.Gap gap,
    SecretState inSecond,
    TimeWindow window) {

  /**
   * A new version, or a soft deletion of the current one.
   *
   * @param result the secret after this write. If the version's data is gone, it has {@link
   *     SecretState#UNREAD_HASH}
   */
  record Write(Instant time, KvVersion version, SecretState result) {}

  List<Write> beforeStart() {
    return writesAt(window::isBeforeStart);
  }

  List<Write> within() {
    return writesAt(window::contains);
  }

  List<Write> afterEnd() {
    return writesAt(window::isAfterEnd);
  }

  List<Write> writesAt(Predicate<Instant> isIncluded) {
    return writes.stream().filter(write -> isIncluded.test(write.time())).toList();
  }

  Optional<String> firstValue() {
    return inFirst.flatMap(SecretState::valueHash);
  }

  /** Returns the state at the start time. If no earlier write is left, it is the snapshot's. */
  SecretState atStart() {
    if (beforeStart().isEmpty()) {
      return inFirst.orElseThrow();
    }

    // Settings have no date, so they are the first snapshot's, unless this is a newer secret.
    SecretState base = inFirst.filter(_ -> gap != KvHistory.Gap.RECREATED).orElse(inSecond);
    SecretState written = beforeStart().getLast().result();
    boolean hasFirstValue = written.hasValue() && written.valueHash().equals(firstValue());
    return base.withValueOf(hasFirstValue ? inFirst.orElseThrow() : written);
  }

  /** Returns nothing if the secret was deleted, and created again only after the end. */
  Optional<SecretState> atEnd() {
    if (afterEnd().isEmpty()) {
      return Optional.of(inSecond);
    }
    if (!within().isEmpty()) {
      return Optional.of(within().getLast().result());
    }
    return mayBeRecreatedSinceStart()
        ? Optional.empty()
        : Optional.of(inSecond.withValueOf(atStart()));
  }

  /** The deletion that preceded a recreation has no date, so it may be the incident's. */
  private boolean mayBeRecreatedSinceStart() {
    return gap == KvHistory.Gap.RECREATED && beforeStart().isEmpty();
  }

  /** Returns whether {@code max_versions} has left only writes from after the end. */
  boolean isRangeEvicted() {
    return gap == KvHistory.Gap.EVICTED && afterEnd().equals(writes);
  }

  /**
   * Returns whether the incident may have changed the secret, even if that was repaired since. A
   * write of the same value doesn't count, because sync controllers make those all day.
   */
  boolean mayHaveChangedWithinRange() {
    SecretState atStart = atStart();
    if (mayBeRecreatedSinceStart() || !atStart.settings().equals(inSecond.settings())) {
      return true;
    }
    Predicate<SecretState> hasOtherValue = state -> !state.valueHash().equals(atStart.valueHash());
    return within().stream().map(Write::result).anyMatch(hasOtherValue)
        || hasOtherValue.test(isRangeEvicted() ? inSecond : atEnd().orElseThrow());
  }

  /** Returns whether the current value would be reverted if the start time were earlier. */
  boolean hasEarlyValue(SecretState now) {
    return firstValue().isPresent()
        && !firstValue().equals(now.valueHash())
        && now.valueHash().equals(atStart().valueHash());
  }

  /** Returns only the path, to keep the hashes out of logs and error messages. */
  @Override
  public String toString() {
    return item.toString();
  }
}
