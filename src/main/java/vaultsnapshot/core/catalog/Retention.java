package vaultsnapshot.core.catalog;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.config.RetentionDays;

/**
 * Calculates how long each snapshot is retained. The first scheduled snapshot of a calendar unit (a
 * day, week or month) is kept as that unit's daily, weekly or monthly snapshot. If the unit's first
 * day has no snapshot, the last snapshot before that day is kept for the unit too, so a gap in the
 * backups needs no special rule.
 */
public final class Retention {
  /** This many of the newest scheduled snapshots never expire, and as many manual ones. */
  private static final int NEWEST_KEPT_COUNT = 3;

  private Retention() {}

  /**
   * The retention period of one snapshot.
   *
   * @param tier the retention tier that determines the period; empty for the newest snapshots,
   *     which never expire
   * @param end when the period expires; {@link Instant#MAX} for the newest snapshots
   * @param isLongTerm whether this is a daily, weekly or monthly snapshot. Its {@code tier} can
   *     still be hourly, if that period ends later
   */
  public record RetentionPeriod(
      ListedSnapshot snapshot, Optional<RetentionTier> tier, Instant end, boolean isLongTerm) {
    static RetentionPeriod startingAt(
        ListedSnapshot snapshot, RetentionTier tier, Instant start, RetentionDays days) {
      // Never start the period before the snapshot was stored. That can be hours after the time in
      // its name, because Lambda can deliver an event late.
      Instant effectiveStart = start.isAfter(snapshot.storedAt()) ? start : snapshot.storedAt();
      Instant end = effectiveStart.plus(Duration.ofDays(tier.daysToKeep(days)));
      return new RetentionPeriod(snapshot, Optional.of(tier), end, /* isLongTerm= */ false);
    }

    public SnapshotName snapshotName() {
      return snapshot.name();
    }

    /** For data that no later snapshot has, such as the state before a restore or rebuild. */
    RetentionPeriod extendedToLongestTier(RetentionDays days) {
      return extendedTo(snapshot.storedAt().plus(Duration.ofDays(days.longestDays())));
    }

    RetentionPeriod extendedTo(Instant other) {
      return other.isAfter(end) ? new RetentionPeriod(snapshot, tier, other, isLongTerm) : this;
    }

    /**
     * Returns the tag value that makes S3 delete the snapshot. Scheduled snapshots of all tiers get
     * "hourly", because no period ends before the hourly one. The snapshot is therefore already old
     * enough for that tag's lifecycle rule, which applies as soon as the tag is set.
     */
    public String expiryTag() {
      return (snapshotName().isManual() ? RetentionTier.MANUAL : RetentionTier.HOURLY).tagValue();
    }

    public boolean isExpiryTag(Optional<String> tag) {
      return tag.equals(Optional.of(expiryTag()));
    }
  }

  /** Returns each snapshot's retention period, given all snapshots of the cluster. */
  public static List<RetentionPeriod> periodsOf(
      Collection<ListedSnapshot> snapshots, RetentionDays days) {
    return computePeriods(snapshots, days, NEWEST_KEPT_COUNT);
  }

  /** Returns the shortest period that each snapshot gets, even once it isn't among the newest. */
  public static List<RetentionPeriod> minimumPeriodsOf(
      Collection<ListedSnapshot> snapshots, RetentionDays days) {
    return computePeriods(snapshots, days, 0);
  }

  private static List<RetentionPeriod> computePeriods(
      Collection<ListedSnapshot> snapshots, RetentionDays days, int newestCount) {
    List<RetentionPeriod> periods = new ArrayList<>();
    for (boolean isManual : List.of(false, true)) {
      List<ListedSnapshot> oldestFirst =
          snapshots.stream()
              .filter(listed -> listed.name().isManual() == isManual)
              .sorted(Comparator.comparing(ListedSnapshot::name, SnapshotName.OLDEST_FIRST))
              .toList();
      for (int i = 0; i < oldestFirst.size(); i++) {
        ListedSnapshot snapshot = oldestFirst.get(i);
        if (i >= oldestFirst.size() - newestCount) {
          periods.add(new RetentionPeriod(snapshot, Optional.empty(), Instant.MAX, false));
        } else if (isManual) {
          RetentionPeriod period =
              RetentionPeriod.startingAt(snapshot, RetentionTier.MANUAL, snapshot.storedAt(), days);
          // Keep a pre-restore backup for the longest period, because it is the only copy of the
          // data that the restore replaced.
          periods.add(
              snapshot.name().isPreRestoreBackup() ? period.extendedToLongestTier(days) : period);
        } else {
          LocalDate previousSnapshotDay =
              i == 0 ? LocalDate.MIN : scheduledDay(oldestFirst.get(i - 1), /* hoursEarlier= */ 0);
          ListedSnapshot next = oldestFirst.get(Math.min(i + 1, oldestFirst.size() - 1));
          periods.add(periodOfScheduled(previousSnapshotDay, snapshot, next, days));
        }
      }
    }
    return periods;
  }

  /** Returns the longest period among the tiers that a scheduled snapshot qualifies for. */
  private static RetentionPeriod periodOfScheduled(
      LocalDate previousSnapshotDay,
      ListedSnapshot snapshot,
      ListedSnapshot next,
      RetentionDays days) {
    // Count the hourly tier's period from when the next snapshot was stored, because until then
    // this snapshot was the latest backup.
    RetentionPeriod hourly =
        RetentionPeriod.startingAt(snapshot, RetentionTier.HOURLY, next.storedAt(), days);
    List<RetentionPeriod> longTerm =
        Stream.of(RetentionTier.DAILY, RetentionTier.WEEKLY, RetentionTier.MONTHLY)
            .flatMap(tier ->
                retentionStartIn(tier, previousSnapshotDay, snapshot, next).stream()
                    .map(start -> RetentionPeriod.startingAt(snapshot, tier, start, days)))
            .toList();
    RetentionPeriod longest =
        longTerm.stream()
            .reduce(hourly, (one, other) -> other.end().isBefore(one.end()) ? one : other);
    return new RetentionPeriod(snapshot, longest.tier(), longest.end(), !longTerm.isEmpty());
  }

  /**
   * Returns when a snapshot's retention period in the daily, weekly or monthly tier starts, or
   * nothing if the snapshot doesn't qualify for the tier. If the snapshot is retained as a
   * substitute for later days, weeks or months that began without a snapshot, the period starts
   * with the last of them.
   */
  private static Optional<Instant> retentionStartIn(
      RetentionTier tier,
      LocalDate previousSnapshotDay,
      ListedSnapshot snapshot,
      ListedSnapshot next) {
    LocalDate day = scheduledDay(snapshot, /* hoursEarlier= */ 0);
    // Go back a day from the next snapshot, to find the last unit that began before its day. If
    // that unit began after this snapshot's day, then its first day had no snapshot.
    // Go back only 23 hours for the daily tier. When daylight saving time begins, two daily backups
    // can be 23 hours apart, on the same UTC day, and the second must count as the next day's.
    LocalDate lastUnitStartBeforeNext =
        tier.firstCalendarDay(scheduledDay(next, tier == RetentionTier.DAILY ? 23 : 24));
    if (lastUnitStartBeforeNext.isAfter(day)) {
      return Optional.of(lastUnitStartBeforeNext.atStartOfDay().toInstant(ZoneOffset.UTC));
    }
    return previousSnapshotDay.isBefore(tier.firstCalendarDay(day))
        ? Optional.of(snapshot.storedAt())
        : Optional.empty();
  }

  private static LocalDate scheduledDay(ListedSnapshot snapshot, int hoursEarlier) {
    Instant time = snapshot.name().timestamp().minus(Duration.ofHours(hoursEarlier));
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }
}
