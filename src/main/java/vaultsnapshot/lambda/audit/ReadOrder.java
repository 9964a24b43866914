package vaultsnapshot.lambda.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.lambda.audit.AuditRecord.AuditedSnapshot;
import vaultsnapshot.lambda.audit.AuditRecord.Postponed;
import vaultsnapshot.lambda.audit.ReadBackCheck.TrackedSnapshot;

/**
 * Chooses the snapshots that an audit verifies: the newest, and a few older ones. What the last
 * audit had no time for goes first, so that a large cluster's snapshots take turns.
 */
final class ReadOrder {
  private static final Duration VERIFICATION_INTERVAL = Duration.ofDays(30);

  /**
   * How many older snapshots of each kind one audit verifies. With the default settings, daily
   * audits get through all snapshots older than 30 days within a week.
   */
  private static final int MAX_PER_QUEUE = 3;

  /** Leaves room for one retry beside the routine reads. */
  private static final int MAX_OLDER_SNAPSHOTS = MAX_PER_QUEUE + 1;

  private ReadOrder() {}

  /** Returns the snapshots to verify, in order. The newest is always the first or the second. */
  static List<TrackedSnapshot> chooseSnapshots(
      TrackedSnapshot newest,
      List<TrackedSnapshot> olderSnapshots,
      Optional<Postponed> postponedReads,
      Instant now) {
    Stream<TrackedSnapshot> postponedSnapshots =
        postponedReads.stream()
            .flatMap(reads -> reads.older().stream())
            .flatMap(key ->
                olderSnapshots.stream().filter(snapshot -> snapshot.audited().key().equals(key)));
    List<TrackedSnapshot> order =
        new ArrayList<>(
            Stream.concat(postponedSnapshots, snapshotsToReread(olderSnapshots, now))
                .distinct()
                .limit(MAX_OLDER_SNAPSHOTS)
                .toList());
    boolean wereOnlyOlderPostponed = postponedReads.isPresent() && !postponedReads.get().newest();
    boolean readsOlderFirst = wereOnlyOlderPostponed && !order.isEmpty();
    order.add(readsOlderFirst ? 1 : 0, newest);
    return order;
  }

  /**
   * Returns the snapshots that haven't been read for 30 days, and those with a defect. One retry
   * goes first and the others last, so that neither kind can use up all reads.
   */
  private static Stream<TrackedSnapshot> snapshotsToReread(
      List<TrackedSnapshot> olderSnapshots, Instant now) {
    List<TrackedSnapshot> longestUnreadFirst =
        olderSnapshots.stream().sorted(Comparator.comparing(ReadOrder::lastReadAt)).toList();
    List<TrackedSnapshot> retries =
        longestUnreadFirst.stream().filter(ReadOrder::hasDefect).limit(MAX_PER_QUEUE).toList();
    Stream<TrackedSnapshot> routineReads =
        longestUnreadFirst.stream()
            .filter(snapshot ->
                !hasDefect(snapshot)
                    && !lastReadAt(snapshot).plus(VERIFICATION_INTERVAL).isAfter(now))
            .limit(MAX_PER_QUEUE);
    return Stream.of(retries.stream().limit(1), routineReads, retries.stream().skip(1))
        .flatMap(queue -> queue);
  }

  private static boolean hasDefect(TrackedSnapshot tracked) {
    return tracked.audited().defect().isPresent();
  }

  private static Instant lastReadAt(TrackedSnapshot tracked) {
    AuditedSnapshot audited = tracked.audited();
    return audited.verifiedAt().orElse(audited.storedAt());
  }
}
