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
import vaultsnapshot.lambda.audit.ReadBack.TrackedSnapshot;

/**
 * Chooses the snapshots that an audit verifies: the newest, and a few older ones. What the last
 * audit had no time for goes first, so that a large cluster's snapshots take turns.
 */
final class ReadOrder {
  private static final Duration INTERVAL = Duration.ofDays(30);

  /**
   * How many older snapshots of each kind one audit verifies. With the default settings, daily
   * audits get through all snapshots older than 30 days within a week.
   */
  private static final int MAX_PER_QUEUE = 3;

  /** Leaves room for one retry beside the routine reads. */
  private static final int MAX_OLDER = MAX_PER_QUEUE + 1;

  private ReadOrder() {}

  /**
   * Returns the snapshots to verify, in order. The newest is always the first or the second.
   *
   * @param older the other readable snapshots
   * @param postponed what the last audit had no time for
   */
  static List<TrackedSnapshot> of(
      TrackedSnapshot newest,
      List<TrackedSnapshot> older,
      Optional<Postponed> postponed,
      Instant now) {
    Stream<TrackedSnapshot> waiting =
        postponed.stream()
            .flatMap(last -> last.older().stream())
            .flatMap(key -> older.stream().filter(each -> each.audited().key().equals(key)));
    List<TrackedSnapshot> order =
        new ArrayList<>(
            Stream.concat(waiting, due(older, now)).distinct().limit(MAX_OLDER).toList());
    boolean olderFirst = !order.isEmpty() && postponed.filter(last -> !last.newest()).isPresent();
    order.add(olderFirst ? 1 : 0, newest);
    return order;
  }

  /**
   * Returns the snapshots that haven't been read for 30 days, and those with a defect. In one
   * queue, many of either kind would keep the other waiting.
   */
  private static Stream<TrackedSnapshot> due(List<TrackedSnapshot> older, Instant now) {
    List<TrackedSnapshot> longestUnreadFirst =
        older.stream().sorted(Comparator.comparing(ReadOrder::lastRead)).toList();
    List<TrackedSnapshot> retries =
        longestUnreadFirst.stream().filter(ReadOrder::hasDefect).limit(MAX_PER_QUEUE).toList();
    Stream<TrackedSnapshot> routine =
        longestUnreadFirst.stream()
            .filter(each -> !hasDefect(each) && !lastRead(each).plus(INTERVAL).isAfter(now))
            .limit(MAX_PER_QUEUE);
    return Stream.of(retries.stream().limit(1), routine, retries.stream().skip(1))
        .flatMap(all -> all);
  }

  private static boolean hasDefect(TrackedSnapshot tracked) {
    return tracked.audited().defect().isPresent();
  }

  private static Instant lastRead(TrackedSnapshot tracked) {
    AuditedSnapshot audited = tracked.audited();
    return audited.verifiedAt().orElse(audited.storedAt());
  }
}
