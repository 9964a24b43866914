package vaultsnapshot.stack.status;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import vaultsnapshot.stack.status.ClusterMetrics.Point;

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
  private static final Duration MAX_SILENCE = Duration.ofHours(1);

  /**
   * The snapshot age that the hourly age check reports if the bucket has no snapshot: ten years.
   */
  private static final Duration NO_SNAPSHOT = Duration.ofDays(3_650);

  public enum Kind {
    /** The newest snapshot was older than MaxAgeHours plus the function's timeout. */
    NO_BACKUP,
    /** The hourly age check published no metric, so it is unknown whether backups ran. */
    NO_DATA
  }

  /**
   * Finds the gaps from {@code start} until now, oldest first.
   *
   * @param ages the age of the newest snapshot in seconds, with one data point for each hour in
   *     which the age check ran
   */
  static List<Gap> find(List<Point> ages, Duration maxAge, Instant start, Instant now) {
    List<Gap> withoutBackup = withoutBackup(ages, maxAge, now);
    List<Gap> gaps = new ArrayList<>(withoutBackup);
    for (Gap silence : withoutData(ages, start, now)) {
      if (withoutBackup.stream().noneMatch(known -> known.contains(silence))) {
        gaps.add(silence);
      }
    }
    gaps.sort(Comparator.comparing(Gap::from));
    return gaps;
  }

  private static List<Gap> withoutBackup(List<Point> ages, Duration maxAge, Instant now) {
    List<Gap> gaps = new ArrayList<>();
    boolean wasOverdue = false;
    for (Point point : ages) {
      Duration age = Duration.ofSeconds(Math.round(point.value()));
      boolean overdue = age.compareTo(maxAge) > 0;
      if (overdue) {
        Instant from = age.compareTo(NO_SNAPSHOT) < 0 ? point.time().minus(age) : point.time();
        // Extend the previous gap, unless the snapshot's age shows that a backup succeeded after
        // that gap's end. This can happen during hours without data.
        if (wasOverdue && !from.isAfter(gaps.getLast().to())) {
          from = gaps.removeLast().from();
        } else if (!gaps.isEmpty() && from.isBefore(gaps.getLast().to())) {
          // Don't let the gaps overlap. A data point carries the start of its hour, but the age
          // check ran later in that hour, so the calculated start of the gap is too early.
          from = gaps.getLast().to();
        }
        Instant hourEnd = point.time().plus(HOUR);
        gaps.add(new Gap(Kind.NO_BACKUP, from, hourEnd.isAfter(now) ? now : hourEnd));
      }
      wasOverdue = overdue;
    }
    return gaps;
  }

  static List<Gap> withoutData(List<Point> ages, Instant start, Instant now) {
    List<Gap> gaps = new ArrayList<>();
    Instant silentSince = start;
    for (Point point : ages) {
      if (silentSince.plus(MAX_SILENCE).isBefore(point.time())) {
        gaps.add(new Gap(Kind.NO_DATA, silentSince, point.time()));
      }
      silentSince = point.time().plus(HOUR);
    }
    // Don't count the current hour as missing, because its age check may not have run yet.
    if (silentSince.plus(MAX_SILENCE).isBefore(now.truncatedTo(ChronoUnit.HOURS))) {
      gaps.add(new Gap(Kind.NO_DATA, silentSince, now));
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
