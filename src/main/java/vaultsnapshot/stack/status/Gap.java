package vaultsnapshot.stack.status;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import vaultsnapshot.stack.status.ClusterMetrics.Point;

/**
 * A period without backups, or without metrics that prove them. Its start and end are accurate to
 * about an hour.
 */
public record Gap(Kind kind, Instant from, Instant to) {
  private static final Duration HOUR = ClusterMetrics.HOUR;

  /**
   * One missing hour is tolerated, because the hourly age check can run just before one hour starts
   * and just after it ends.
   */
  private static final Duration MAX_SILENCE = Duration.ofHours(1);

  /** The age check reports ten years if the bucket has no snapshot. */
  private static final Duration NO_SNAPSHOT = Duration.ofDays(3_650);

  public enum Kind {
    /** The time between two backups was longer than MaxAgeHours. */
    NO_BACKUP,
    /** The age check didn't report. */
    NO_DATA
  }

  /**
   * Finds the gaps from {@code start} until now, the oldest first.
   *
   * @param ages the age of the newest snapshot in seconds, for each hour that has one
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
        // After hours without data, the age can show that there was a backup in between.
        if (wasOverdue && !from.isAfter(gaps.getLast().to())) {
          from = gaps.removeLast().from();
        } else if (!gaps.isEmpty() && from.isBefore(gaps.getLast().to())) {
          // The check ran later than the full hour, so the calculated time is too early.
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
    // The current hour's age check may not have run yet.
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
