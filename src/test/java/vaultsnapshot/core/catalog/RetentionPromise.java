package vaultsnapshot.core.catalog;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Stream;
import vaultsnapshot.core.config.RetentionDays;

/** The manual's retention rules, written apart from {@link Retention} so that they can judge it. */
final class RetentionPromise {
  private RetentionPromise() {}

  /** A snapshot that the bucket contains or contained. */
  record Stored(SnapshotName name, Instant at, int cluster) {
    LocalDate day() {
      return LocalDate.ofInstant(name.timestamp(), ZoneOffset.UTC);
    }
  }

  /** Follows the documented retention rules, given these snapshots. */
  static Instant promisedUntil(
      NavigableMap<String, Stored> known, String key, String retentionDays) {
    RetentionDays days = RetentionDays.parse(retentionDays).orElseThrow();
    Stored snapshot = known.get(key);
    boolean manual = snapshot.name().isManual();
    List<Stored> newer = ofKind(manual, known.tailMap(key, false));
    if (newer.size() < 3) {
      return Instant.MAX;
    }
    boolean atClusterChange =
        Stream.of(known.lowerEntry(key), known.higherEntry(key))
            .anyMatch(near -> near != null && near.getValue().cluster() != snapshot.cluster());
    int kept = Math.max(atClusterChange ? days.longestDays() : 0, manual ? 90 : days.hourly());
    Instant promised = snapshot.at().plus(Duration.ofDays(kept));
    if (manual) {
      return promised;
    }
    List<Stored> older = ofKind(false, known.headMap(key, false).descendingMap());
    for (RetentionTier tier :
        List.of(RetentionTier.DAILY, RetentionTier.WEEKLY, RetentionTier.MONTHLY)) {
      Duration duration = Duration.ofDays(tier.daysToKeep(days));
      LocalDate start = tier.firstCalendarDay(snapshot.day());
      if (older.isEmpty() || older.getFirst().day().isBefore(start)) {
        promised = later(promised, snapshot.at().plus(duration));
      }
      for (LocalDate day = snapshot.day().plusDays(1);
          day.isBefore(newer.getFirst().day());
          day = day.plusDays(1)) {
        if (tier.firstCalendarDay(day).equals(day)) {
          promised = later(promised, day.atStartOfDay().toInstant(ZoneOffset.UTC).plus(duration));
        }
      }
    }
    return promised;
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  /** Returns the first three manual or scheduled snapshots. */
  private static List<Stored> ofKind(boolean manual, Map<String, Stored> snapshots) {
    return snapshots.values().stream()
        .filter(each -> each.name().isManual() == manual)
        .limit(3)
        .toList();
  }

  /** Adds to the promise that the hourly period only starts with the next scheduled snapshot. */
  static Instant keptUntil(NavigableMap<String, Stored> known, String key, String retentionDays) {
    Duration hourly = Duration.ofDays(RetentionDays.parse(retentionDays).orElseThrow().hourly());
    return ofKind(false, known.tailMap(key, false)).stream()
        .limit(1)
        .map(next -> next.at().plus(hourly))
        .reduce(promisedUntil(known, key, retentionDays), RetentionPromise::later);
  }
}
