package vaultsnapshot.lambda.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.lambda.audit.AuditRecord.AuditEntry;
import vaultsnapshot.lambda.audit.AuditRecord.PostponedReads;
import vaultsnapshot.lambda.audit.ReadBackCheck.TrackedSnapshot;

/**
 * Chooses the snapshots that an audit verifies: the newest, and a few older ones. What the last
 * audit had no time for goes first, so that a large cluster's snapshots take turns.
 */
final class ReadOrder {
  private static final Duration VERIFICATION_INTERVAL = Duration.ofDays(30);

  /**
   * The limit for each of the two queues: defective snapshots to retry, and routine reads. With the
   * default settings, daily audits get through all snapshots older than 30 days within a week.
   */
  private static final int MAX_PER_QUEUE = 3;

  /** Leaves room for one retry beside the routine reads. */
  private static final int MAX_OLDER_SNAPSHOTS = MAX_PER_QUEUE + 1;

  private ReadOrder() {}

  /** Returns the snapshots to verify, in order. The newest is always the first or the second. */
  static List<TrackedSnapshot> choose(
      TrackedSnapshot newest,
      List<TrackedSnapshot> older,
      Optional<PostponedReads> lastPostponed,
      Instant now) {
    Stream<TrackedSnapshot> postponedSnapshots =
        lastPostponed.stream()
            .flatMap(reads -> reads.older().stream())
            .flatMap(key -> older.stream().filter(snapshot -> snapshot.entry().key().equals(key)));
    List<TrackedSnapshot> order =
        new ArrayList<>(
            Stream.concat(postponedSnapshots, selectCandidates(older, now))
                .distinct()
                .limit(MAX_OLDER_SNAPSHOTS)
                .toList());
    boolean wereOnlyOlderPostponed = lastPostponed.isPresent() && !lastPostponed.get().newest();
    boolean readsOlderFirst = wereOnlyOlderPostponed && !order.isEmpty();
    order.add(readsOlderFirst ? 1 : 0, newest);
    return order;
  }

  /**
   * Returns the snapshots that haven't been read for 30 days, and those with a defect. One retry
   * goes first and the others last, so that neither queue can use up all reads.
   */
  private static Stream<TrackedSnapshot> selectCandidates(
      List<TrackedSnapshot> older, Instant now) {
    List<TrackedSnapshot> longestUnreadFirst =
        older.stream().sorted(Comparator.comparing(ReadOrder::lastVerifiedAt)).toList();
    List<TrackedSnapshot> defective =
        longestUnreadFirst.stream().filter(ReadOrder::hasDefect).limit(MAX_PER_QUEUE).toList();
    Stream<TrackedSnapshot> routineReads =
        longestUnreadFirst.stream()
            .filter(snapshot ->
                !hasDefect(snapshot)
                    && !lastVerifiedAt(snapshot).plus(VERIFICATION_INTERVAL).isAfter(now))
            .limit(MAX_PER_QUEUE);
    return Stream.of(defective.stream().limit(1), routineReads, defective.stream().skip(1))
        .flatMap(queue -> queue);
  }

  private static boolean hasDefect(TrackedSnapshot tracked) {
    return tracked.entry().defect().isPresent();
  }

  private static Instant lastVerifiedAt(TrackedSnapshot tracked) {
    AuditEntry audited = tracked.entry();
    return audited.verifiedAt().orElse(audited.storedAt());
  }
}
