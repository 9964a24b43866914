package vaultsnapshot.stack.status;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import vaultsnapshot.stack.status.ClusterMetrics.Datapoint;

/**
 * A period in which backups were overdue, or in which no metrics show whether they were. Its start
 * and end are accurate to about an hour.
 */
public record Gap(Kind kind, Instant from, Instant to) {
  private static final Duration HOUR = ClusterMetrics.HOUR;

  /**
   * The longest time without a data point that doesn't count as a gap. One hour can be empty,
   * because the hourly age check can run just before that hour starts and again just after it ends.
   */
  private static final Duration MAX_TIME_WITHOUT_DATA = Duration.ofHours(1);

  /** The hourly age check reports this age, ten years, if the bucket has no snapshot. */
  private static final Duration AGE_WITHOUT_SNAPSHOT = Duration.ofDays(3_650);

  public enum Kind {
    /** The newest snapshot was older than MaxAgeHours plus the function's timeout. */
    NO_BACKUP,
    /** The hourly age check published no metric, so it is unknown whether backups ran. */
    NO_DATA
  }

  /**
   * Finds the gaps from {@code start} until now, oldest first. {@code ages} has the newest
   * snapshot's age in seconds, for each hour in which the age check ran.
   */
  static List<Gap> find(List<Datapoint> ages, Duration maxAge, Instant start, Instant now) {
    List<Gap> overdueGaps = findOverdue(ages, maxAge, now);
    List<Gap> gaps = new ArrayList<>(overdueGaps);
    for (Gap noDataGap : findWithoutData(ages, start, now)) {
      if (overdueGaps.stream().noneMatch(overdueGap -> overdueGap.contains(noDataGap))) {
        gaps.add(noDataGap);
      }
    }
    gaps.sort(Comparator.comparing(Gap::from));
    return gaps;
  }

  private static List<Gap> findOverdue(List<Datapoint> ages, Duration maxAge, Instant now) {
    List<Gap> gaps = new ArrayList<>();
    boolean wasOverdue = false;
    for (Datapoint point : ages) {
      Duration age = Duration.ofSeconds(Math.round(point.value()));
      boolean isOverdue = age.compareTo(maxAge) > 0;
      if (isOverdue) {
        Instant gapStart =
            age.compareTo(AGE_WITHOUT_SNAPSHOT) < 0 ? point.time().minus(age) : point.time();
        // Extend the previous gap, unless the snapshot's age shows that a backup succeeded after
        // that gap's end. This can happen during hours without data.
        if (wasOverdue && !gapStart.isAfter(gaps.getLast().to())) {
          gapStart = gaps.removeLast().from();
        } else if (!gaps.isEmpty() && gapStart.isBefore(gaps.getLast().to())) {
          // Don't let the gaps overlap. A data point carries the start of its hour, but the age
          // check ran later in that hour, so the calculated start of the gap is too early.
          gapStart = gaps.getLast().to();
        }
        Instant hourEnd = point.time().plus(HOUR);
        gaps.add(new Gap(Kind.NO_BACKUP, gapStart, hourEnd.isAfter(now) ? now : hourEnd));
      }
      wasOverdue = isOverdue;
    }
    return gaps;
  }

  static List<Gap> findWithoutData(List<Datapoint> ages, Instant start, Instant now) {
    List<Gap> gaps = new ArrayList<>();
    Instant noDataSince = start;
    for (Datapoint point : ages) {
      if (noDataSince.plus(MAX_TIME_WITHOUT_DATA).isBefore(point.time())) {
        gaps.add(new Gap(Kind.NO_DATA, noDataSince, point.time()));
      }
      noDataSince = point.time().plus(HOUR);
    }
    // Don't count the current hour as missing, because its age check may not have run yet.
    if (noDataSince.plus(MAX_TIME_WITHOUT_DATA).isBefore(now.truncatedTo(ChronoUnit.HOURS))) {
      gaps.add(new Gap(Kind.NO_DATA, noDataSince, now));
    }
    return gaps;
  }

  private boolean contains(Gap other) {
    return !from.isAfter(other.from) && !to.isBefore(other.to);
  }

  boolean overlaps(Instant start, Instant end) {
    return from.isBefore(end) && to.isAfter(start);
  }
}
