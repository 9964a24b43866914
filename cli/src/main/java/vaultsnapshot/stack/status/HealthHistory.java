package vaultsnapshot.stack.status;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.telemetry.Metrics;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.status.ClusterMetrics.Datapoint;

/**
 * The daily results of a cluster's backups, audits and restore tests. They come from CloudWatch
 * metrics, so they also cover days whose snapshots have expired.
 *
 * @param maxAgeHours the stack's current MaxAgeHours parameter, by which past days are judged too
 * @param days the results for each UTC day, oldest first
 * @param gaps the periods in which backups were overdue, or for which there are no metrics
 */
public record HealthHistory(String cluster, String maxAgeHours, List<Day> days, List<Gap> gaps) {
  public enum Result {
    GOOD,
    FAILED,
    NO_DATA
  }

  /** The worst result of one day's backups, of its audits and of its restore tests. */
  public record Day(LocalDate date, Result backups, Result audits, Result restoreTests) {}

  public static HealthHistory read(BackupStack stack, LocalDate firstDay, Instant now)
      throws ExplainedException {
    stack.requireSupported();
    ClusterMetrics metrics = ClusterMetrics.of(stack);
    Instant start = startOf(firstDay);
    LocalDate tomorrow = LocalDate.ofInstant(now, ZoneOffset.UTC).plusDays(1);
    Instant end = startOf(tomorrow);
    // Read hourly data points, because CloudWatch keeps no finer resolution beyond 63 days.
    List<Datapoint> ages =
        metrics.readPoints(Metrics.NEWEST_AGE_SECONDS, start, end, ClusterMetrics.HOUR);
    List<Gap> gaps = Gap.find(ages, stack.maxSnapshotAge(), start, now);
    // Unlike gaps, this list includes the periods without data that lie within an overdue gap.
    List<Gap> noDataGaps = Gap.findWithoutData(ages, start, now);
    Map<LocalDate, Result> backups = resultsByDay(ages, stack.maxSnapshotAge().toSeconds());
    Map<LocalDate, Result> audits = readDailyResults(metrics, Metrics.AUDIT_PROBLEMS, start, end);
    Map<LocalDate, Result> tests =
        readDailyResults(metrics, ClusterMetrics.RESTORE_TEST_FAILED, start, end);

    List<Day> days = new ArrayList<>();
    for (LocalDate date : firstDay.datesUntil(tomorrow).toList()) {
      Result backup = backups.getOrDefault(date, Result.NO_DATA);
      // Backups may have been overdue during the hours without data.
      if (backup == Result.GOOD && overlaps(noDataGaps, date)) {
        backup = Result.NO_DATA;
      }
      Result audit = audits.getOrDefault(date, Result.NO_DATA);
      Result test = tests.getOrDefault(date, Result.NO_DATA);
      days.add(new Day(date, backup, audit, test));
    }
    return new HealthHistory(stack.clusterName(), stack.parameter("MaxAgeHours"), days, gaps);
  }

  /** Returns whether the metrics prove that no backup was overdue. */
  public boolean hasDataAndNoGaps() {
    return gaps.isEmpty() && days.stream().anyMatch(day -> day.backups() == Result.GOOD);
  }

  private static Map<LocalDate, Result> readDailyResults(
      ClusterMetrics metrics, String name, Instant start, Instant end) throws ExplainedException {
    List<Datapoint> failures = metrics.readPoints(name, start, end, ClusterMetrics.DAY);
    return resultsByDay(failures, /* highestGoodValue= */ 0);
  }

  private static Map<LocalDate, Result> resultsByDay(
      List<Datapoint> points, long highestGoodValue) {
    Map<LocalDate, Result> results = new HashMap<>();
    for (Datapoint point : points) {
      LocalDate date = LocalDate.ofInstant(point.time(), ZoneOffset.UTC);
      if (Math.round(point.value()) > highestGoodValue) {
        results.put(date, Result.FAILED);
      } else {
        results.putIfAbsent(date, Result.GOOD);
      }
    }
    return results;
  }

  private static boolean overlaps(List<Gap> gaps, LocalDate date) {
    return gaps.stream().anyMatch(gap -> gap.overlaps(startOf(date), startOf(date.plusDays(1))));
  }

  private static Instant startOf(LocalDate date) {
    return date.atStartOfDay().toInstant(ZoneOffset.UTC);
  }
}
