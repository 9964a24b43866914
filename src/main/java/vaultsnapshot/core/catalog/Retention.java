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
 * Calculates how long each snapshot is retained. The first snapshot of a day, week or month is kept
 * as that period's snapshot. If the period's first day has none, the last earlier snapshot is kept
 * instead, so a gap in the backups needs no special rule.
 */
public final class Retention {
  /** The number of scheduled snapshots, and of manual ones, that never expire. */
  private static final int NEWEST_COUNT = 3;

  private Retention() {}

  /**
   * The retention period of one snapshot.
   *
   * @param tier the retention tier that determines the period; empty for the newest ones
   * @param end when the period expires; {@link Instant#MAX} for the newest ones
   */
  public record Stay(ListedSnapshot snapshot, Optional<Tier> tier, Instant end) {
    static Stay forDays(ListedSnapshot snapshot, Tier tier, Instant start, RetentionDays days) {
      // Lambda can deliver an event hours late.
      Instant first = start.isAfter(snapshot.storedAt()) ? start : snapshot.storedAt();
      return new Stay(snapshot, Optional.of(tier), first.plus(Duration.ofDays(tier.days(days))));
    }

    public SnapshotName name() {
      return snapshot.name();
    }

    /**
     * Extends the retention to the longest tier's period, for a snapshot whose data no later
     * snapshot contains.
     */
    Stay atLeastLongest(RetentionDays days) {
      return atLeast(snapshot.storedAt().plus(Duration.ofDays(days.longest())));
    }

    Stay atLeast(Instant other) {
      return other.isAfter(end) ? new Stay(snapshot, tier, other) : this;
    }

    /**
     * Returns the tag that lets the snapshot expire. The tag's lifecycle rule is already due when
     * the tag is set, because no snapshot is retained for less than that rule's days.
     */
    public String expiryTag() {
      return (name().manual() ? Tier.MANUAL : Tier.HOURLY).tagValue();
    }

    /** Returns whether S3 deletes the snapshot with this tag. */
    public boolean expiresWith(Optional<String> tag) {
      return tag.equals(Optional.of(expiryTag()));
    }
  }

  /**
   * Returns each snapshot's retention period.
   *
   * @param snapshots all snapshots of the cluster
   */
  public static List<Stay> of(Collection<ListedSnapshot> snapshots, RetentionDays days) {
    List<Stay> stays = new ArrayList<>();
    for (boolean manual : List.of(false, true)) {
      List<ListedSnapshot> oldestFirst =
          snapshots.stream()
              .filter(listed -> listed.name().manual() == manual)
              .sorted(Comparator.comparing(ListedSnapshot::name, SnapshotName.OLDEST_FIRST))
              .toList();
      for (int i = 0; i < oldestFirst.size(); i++) {
        ListedSnapshot snapshot = oldestFirst.get(i);
        if (i >= oldestFirst.size() - NEWEST_COUNT) {
          stays.add(new Stay(snapshot, Optional.empty(), Instant.MAX));
        } else if (manual) {
          Stay stay = Stay.forDays(snapshot, Tier.MANUAL, snapshot.storedAt(), days);
          // A restore replaces the cluster's data. Only the backup before it contains the last
          // state.
          stays.add(snapshot.name().beforeRestore() ? stay.atLeastLongest(days) : stay);
        } else {
          LocalDate dayBefore = i == 0 ? LocalDate.MIN : day(oldestFirst.get(i - 1), 0);
          stays.add(scheduled(dayBefore, snapshot, oldestFirst.get(i + 1), days));
        }
      }
    }
    return stays;
  }

  /**
   * @param dayBefore the day of the snapshot before this one
   */
  private static Stay scheduled(
      LocalDate dayBefore, ListedSnapshot snapshot, ListedSnapshot next, RetentionDays days) {
    // The hourly period starts at the next snapshot, because until then this one is the latest
    // backup.
    Stay hourly = Stay.forDays(snapshot, Tier.HOURLY, next.storedAt(), days);
    return Stream.of(Tier.DAILY, Tier.WEEKLY, Tier.MONTHLY)
        .flatMap(tier ->
            represented(tier, dayBefore, snapshot, next).stream()
                .map(start -> Stay.forDays(snapshot, tier, start, days)))
        .reduce(hourly, (longest, other) -> other.end().isBefore(longest.end()) ? longest : other);
  }

  /** Returns the start of the last day, week or month that a snapshot represents. */
  private static Optional<Instant> represented(
      Tier tier, LocalDate dayBefore, ListedSnapshot snapshot, ListedSnapshot next) {
    LocalDate day = day(snapshot, 0);
    // When daylight saving time begins, two daily backups can be 23 hours apart, on the same day in
    // UTC.
    LocalDate missing = tier.periodStart(day(next, tier == Tier.DAILY ? 23 : 24));
    if (missing.isAfter(day)) {
      return Optional.of(missing.atStartOfDay().toInstant(ZoneOffset.UTC));
    }
    return dayBefore.isBefore(tier.periodStart(day))
        ? Optional.of(snapshot.storedAt())
        : Optional.empty();
  }

  private static LocalDate day(ListedSnapshot snapshot, int hoursEarlier) {
    Instant time = snapshot.name().scheduledAt().minus(Duration.ofHours(hoursEarlier));
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }
}
