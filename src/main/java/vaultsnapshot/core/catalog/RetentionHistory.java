package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketObject;

/**
 * Reads earlier values of RetentionDays from the snapshots' metadata, so that a decrease applies
 * only after a delay in which users can correct a mistake.
 *
 * <p>To limit the requests, it samples one snapshot for each day of the delay. It can therefore
 * miss a value that was deployed for less than a day.
 */
public final class RetentionHistory {
  static final int DELAY_DAYS = 3;

  private static final Duration DELAY = Duration.ofDays(DELAY_DAYS);

  /**
   * The shortest periods during the delay. They keep the snapshots on both sides of the change,
   * which show when the delay began.
   */
  private static final RetentionDays MIN_RETENTION_DURING_DELAY =
      new RetentionDays(DELAY_DAYS, 1, 1, 1);

  /** How many snapshots in a row are searched for a setting. Those of the CLI record none. */
  private static final int MAX_SEARCHED = 5;

  private final SnapshotCatalog catalog;
  private final SnapshotListing listing;
  private final Optional<RetentionDays> current;
  private final List<ListedSnapshot> newestFirst;
  private final Map<SnapshotName, BucketObject> objects = new HashMap<>();

  public RetentionHistory(SnapshotCatalog catalog, SnapshotListing listing) {
    this.catalog = catalog;
    this.listing = listing;
    this.current = catalog.bucket().settings().retentionDays();
    this.newestFirst =
        listing.snapshots().stream()
            .sorted(Comparator.comparing(ListedSnapshot::storedAt).reversed())
            .toList();
  }

  /**
   * Returns the periods for a backup at this time: for each tier, the longest of the current
   * setting and the recent ones.
   *
   * @return the periods, or empty if the current setting or that of a day earlier is unknown
   */
  public Optional<RetentionDays> periodsAt(Instant time) throws IOException, InterruptedException {
    if (current.isEmpty()) {
      return Optional.empty();
    }
    Optional<Integer> dayOld = indexAt(time.minus(Duration.ofDays(1)));
    Optional<RetentionDays> yesterday =
        dayOld.isEmpty() ? Optional.empty() : findRecordedRetention(dayOld.get(), 1);
    if (yesterday.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        pendingAt(time, current.get()).stream()
            .map(decrease -> decrease.from().maxPerTier(MIN_RETENTION_DURING_DELAY))
            .reduce(current.get().maxPerTier(yesterday.get()), RetentionDays::maxPerTier));
  }

  /**
   * Returns, for each tier, the shortest of {@code days} and the settings of the remaining
   * snapshots between these times. The last day is skipped, because no decrease applies that soon.
   */
  public RetentionDays shortestBetween(Instant start, Instant end, RetentionDays days)
      throws IOException, InterruptedException {
    RetentionDays shortest = days;
    Duration day = Duration.ofDays(1);
    for (Instant time = start; !time.plus(day).isAfter(end); time = time.plus(day)) {
      int sample = indexAt(time).orElse(Math.max(0, newestFirst.size() - 1));
      shortest = shortest.minPerTier(findRecordedRetention(sample, MAX_SEARCHED).orElse(days));
    }
    return shortest;
  }

  /** Returns the decreases that the last backup didn't apply yet, newest first. */
  public List<RetentionDecrease> findPendingDecreases() throws IOException, InterruptedException {
    return current.isEmpty() || newestFirst.isEmpty()
        ? List.of()
        : pendingAt(listing.newestTime(), current.get());
  }

  /**
   * Returns the decreases to {@code to} whose delay isn't over at this time. It samples the setting
   * once for each day of the delay.
   */
  private List<RetentionDecrease> pendingAt(Instant time, RetentionDays to)
      throws IOException, InterruptedException {
    List<RetentionDecrease> pending = new ArrayList<>();
    RetentionDays longest = to;
    for (int age = 1; age <= DELAY_DAYS; age++) {
      int sample = indexAt(time.minus(Duration.ofDays(age))).orElse(newestFirst.size() - 1);
      RetentionDays from = findRecordedRetention(sample, MAX_SEARCHED).orElse(to);
      if (longest.covers(from)) {
        continue;
      }
      longest = longest.maxPerTier(from);
      int first = firstAfterDecrease(sample, from, to);
      if (first < 0) {
        pending.add(new RetentionDecrease(from, to, Optional.empty()));
      } else if (!isDelayOver(first, time, to)) {
        Instant end = newestFirst.get(first).storedAt().plus(DELAY);
        pending.add(new RetentionDecrease(from, to, Optional.of(end)));
      }
    }
    return pending;
  }

  /**
   * Finds the first snapshot with shorter periods after {@code sample} by binary search. Returns
   * its index, or -1 if there is none yet.
   */
  private int firstAfterDecrease(int sample, RetentionDays from, RetentionDays to)
      throws IOException, InterruptedException {
    int before = sample;
    int after = -1;
    while (before - after > 1) {
      int middle = (before + after) / 2;
      if (findRecordedRetention(middle, MAX_SEARCHED).orElse(from).maxPerTier(to).covers(from)) {
        before = middle;
      } else {
        after = middle;
      }
    }
    return after;
  }

  /**
   * Returns whether a decrease has waited long enough, given the index of the first snapshot with
   * the new setting.
   */
  private boolean isDelayOver(int first, Instant time, RetentionDays to)
      throws IOException, InterruptedException {
    if (hasAge(first, DELAY_DAYS, time)) {
      return true;
    }
    // After the delay, the snapshots around the change expire, so a recent one can seem to be the
    // first with the new setting. Unlike the real first one, it has lost its predecessor.
    return hasAge(first + 1, DELAY_DAYS, time)
        && hasAge(first, to.hourly(), time)
        && find(newestFirst.get(first))
            .flatMap(stored -> ObjectMetadata.text(stored, ObjectMetadata.PREVIOUS_KEY))
            .filter(key -> newestFirst.stream().noneMatch(each -> each.name().key().equals(key)))
            .isPresent();
  }

  private boolean hasAge(int index, int days, Instant time) {
    return !newestFirst.get(index).storedAt().plus(Duration.ofDays(days)).isAfter(time);
  }

  /** Returns the index of the last snapshot that was stored by this time. */
  private Optional<Integer> indexAt(Instant time) {
    return IntStream.range(0, newestFirst.size())
        .filter(index -> !newestFirst.get(index).storedAt().isAfter(time))
        .boxed()
        .findFirst();
  }

  /**
   * Returns the newest setting in {@code count} snapshots, from {@code index} back in time. Falls
   * back to the last scheduled snapshot, which isn't tried first because the schedule may have
   * stopped long ago.
   */
  private Optional<RetentionDays> findRecordedRetention(int index, int count)
      throws IOException, InterruptedException {
    List<ListedSnapshot> older = newestFirst.subList(index, newestFirst.size());
    Stream<ListedSnapshot> scheduled = older.stream().filter(each -> !each.name().isManual());
    for (ListedSnapshot each :
        Stream.concat(older.stream().limit(count), scheduled.limit(1)).toList()) {
      Optional<RetentionDays> days = find(each).flatMap(ObjectMetadata::retentionDays);
      if (days.isPresent()) {
        return days;
      }
    }
    return Optional.empty();
  }

  private Optional<BucketObject> find(ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    if (!objects.containsKey(snapshot.name())) {
      catalog.find(snapshot.name()).ifPresent(stored -> objects.put(snapshot.name(), stored));
    }
    return Optional.ofNullable(objects.get(snapshot.name()));
  }
}
