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
import java.util.stream.Stream;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketObject;

/**
 * Reads earlier values of RetentionDays from the snapshots' metadata, so that a decrease applies
 * only after a delay in which users can correct a mistake.
 *
 * <p>For example, if the daily period is lowered from 14 to 7 days, and Monday's noon backup is the
 * first with the new setting, backups use 14 days until Thursday noon.
 *
 * <p>To limit the requests, it samples one snapshot for each day of the delay. It can therefore
 * miss a value that was deployed for less than a day.
 */
public final class RetentionHistory {
  static final int DELAY_DAYS = 3;

  private static final Duration DELAY = Duration.ofDays(DELAY_DAYS);

  /**
   * The shortest periods that apply while a decrease is pending. Only the snapshots just before and
   * after the change show when the delay began, so they must not expire until it is over.
   */
  private static final RetentionDays MIN_RETENTION_DURING_DELAY =
      new RetentionDays(DELAY_DAYS, 1, 1, 1);

  /** How many snapshots in a row are searched for a setting. Those of the CLI record none. */
  private static final int MAX_SEARCHED = 5;

  private final SnapshotCatalog catalog;
  private final SnapshotListing listing;
  private final Optional<RetentionDays> current;
  private final List<ListedSnapshot> oldestFirst;

  /** A cache of the metadata that was read from S3. */
  private final Map<SnapshotName, BucketObject> objects = new HashMap<>();

  public RetentionHistory(SnapshotCatalog catalog, SnapshotListing listing) {
    this.catalog = catalog;
    this.listing = listing;
    this.current = catalog.bucket().settings().retentionDays();
    this.oldestFirst =
        listing.snapshots().stream()
            .sorted(Comparator.comparing(ListedSnapshot::storedAt).reversed())
            .toList()
            .reversed();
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

    // Yesterday's setting always counts, so a decrease that the sampling misses still waits a day.
    Optional<ListedSnapshot> dayOld = lastStoredBy(time.minus(Duration.ofDays(1)));
    if (dayOld.isEmpty()) {
      return Optional.empty();
    }
    Optional<RetentionDays> yesterday = readSettingAsOf(dayOld.get(), /* maxSearched= */ 1);
    if (yesterday.isEmpty()) {
      return Optional.empty();
    }

    RetentionDays longest = current.get().maxPerTier(yesterday.get());
    for (RetentionDecrease decrease : pendingAt(time, current.get())) {
      longest = longest.maxPerTier(decrease.from()).maxPerTier(MIN_RETENTION_DURING_DELAY);
    }
    return Optional.of(longest);
  }

  /**
   * Returns, for each tier, the shortest of {@code days} and the settings that snapshots have
   * recorded between these times. The last day is skipped, because no decrease applies that soon.
   */
  public RetentionDays shortestBetween(Instant start, Instant end, RetentionDays days)
      throws IOException, InterruptedException {
    if (oldestFirst.isEmpty()) {
      return days;
    }
    RetentionDays shortest = days;
    Duration day = Duration.ofDays(1);
    for (Instant time = start; !time.plus(day).isAfter(end); time = time.plus(day)) {
      shortest = shortest.minPerTier(readSettingAsOf(sampleAt(time)).orElse(days));
    }
    return shortest;
  }

  /** Returns the decreases that the last backup didn't apply yet, newest first. */
  public List<RetentionDecrease> findPendingDecreases() throws IOException, InterruptedException {
    return current.isEmpty() || oldestFirst.isEmpty()
        ? List.of()
        : pendingAt(listing.newestTime(), current.get());
  }

  /**
   * Returns the decreases to {@code to} whose delay isn't over at this time. It goes back one day
   * at a time. A day whose setting has a longer period than all later days shows a decrease.
   */
  private List<RetentionDecrease> pendingAt(Instant time, RetentionDays to)
      throws IOException, InterruptedException {
    List<RetentionDecrease> pending = new ArrayList<>();
    RetentionDays longestOfLaterDays = to;
    for (int daysAgo = 1; daysAgo <= DELAY_DAYS; daysAgo++) {
      ListedSnapshot sample = sampleAt(time.minus(Duration.ofDays(daysAgo)));
      RetentionDays from = readSettingAsOf(sample).orElse(to);
      if (longestOfLaterDays.covers(from)) {
        continue;
      }
      longestOfLaterDays = longestOfLaterDays.maxPerTier(from);

      Optional<ListedSnapshot> firstAfter = findFirstAfterDecrease(sample, from, to);
      if (firstAfter.isEmpty() || !isDelayOver(firstAfter.get(), time, to)) {
        Optional<Instant> appliesAt = firstAfter.map(first -> first.storedAt().plus(DELAY));
        pending.add(new RetentionDecrease(from, to, appliesAt));
      }
    }
    return pending;
  }

  /**
   * Finds the first snapshot after {@code sample} that shows the decrease, by binary search.
   * Returns nothing if no backup has run with the new setting yet.
   */
  private Optional<ListedSnapshot> findFirstAfterDecrease(
      ListedSnapshot sample, RetentionDays from, RetentionDays to)
      throws IOException, InterruptedException {
    Optional<ListedSnapshot> first = Optional.empty();
    int low = oldestFirst.indexOf(sample) + 1;
    int high = oldestFirst.size();
    while (low < high) {
      int middle = (low + high) / 2;
      if (showsDecrease(oldestFirst.get(middle), from, to)) {
        first = Optional.of(oldestFirst.get(middle));
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return first;
  }

  /**
   * Returns whether a snapshot's setting has a shorter period than {@code from}, in a tier that is
   * shorter in {@code to} too. A period that was lowered and then raised again doesn't count.
   */
  private boolean showsDecrease(ListedSnapshot snapshot, RetentionDays from, RetentionDays to)
      throws IOException, InterruptedException {
    Optional<RetentionDays> setting = readSettingAsOf(snapshot);
    return setting.isPresent() && !setting.get().maxPerTier(to).covers(from);
  }

  /**
   * Returns whether a decrease has waited long enough.
   *
   * @param firstAfter the oldest snapshot in the bucket that has the new setting
   */
  private boolean isDelayOver(ListedSnapshot firstAfter, Instant time, RetentionDays to)
      throws IOException, InterruptedException {
    if (hasAge(firstAfter, DELAY_DAYS, time)) {
      return true;
    }
    // After the delay, the snapshots around the change expire, so a recent one can seem to be the
    // first with the new setting. A gap before it shows that the real first one has expired.
    ListedSnapshot lastBefore = oldestFirst.get(oldestFirst.indexOf(firstAfter) - 1);
    return hasAge(lastBefore, DELAY_DAYS, time)
        && hasAge(firstAfter, to.hourly(), time)
        && followsGap(firstAfter);
  }

  /** Returns whether the snapshot that this one's metadata names as the previous one is gone. */
  private boolean followsGap(ListedSnapshot snapshot) throws IOException, InterruptedException {
    Optional<String> previousKey =
        find(snapshot).flatMap(stored -> ObjectMetadata.text(stored, ObjectMetadata.PREVIOUS_KEY));
    return previousKey.isPresent()
        && oldestFirst.stream().noneMatch(each -> each.name().key().equals(previousKey.get()));
  }

  private static boolean hasAge(ListedSnapshot snapshot, int days, Instant time) {
    return !snapshot.storedAt().plus(Duration.ofDays(days)).isAfter(time);
  }

  /** Returns the last snapshot that was stored by this time, or else the oldest of all. */
  private ListedSnapshot sampleAt(Instant time) {
    return lastStoredBy(time).orElseGet(oldestFirst::getFirst);
  }

  private Optional<ListedSnapshot> lastStoredBy(Instant time) {
    return oldestFirst.reversed().stream()
        .filter(each -> !each.storedAt().isAfter(time))
        .findFirst();
  }

  /** Returns the value of RetentionDays that this snapshot, or one shortly before it, records. */
  private Optional<RetentionDays> readSettingAsOf(ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    return readSettingAsOf(snapshot, MAX_SEARCHED);
  }

  /**
   * Returns the newest setting in {@code maxSearched} snapshots, from this one back in time. Falls
   * back to the last scheduled snapshot, which isn't tried first because the schedule may have
   * stopped long ago.
   */
  private Optional<RetentionDays> readSettingAsOf(ListedSnapshot snapshot, int maxSearched)
      throws IOException, InterruptedException {
    List<ListedSnapshot> backInTime =
        oldestFirst.subList(0, oldestFirst.indexOf(snapshot) + 1).reversed();
    Stream<ListedSnapshot> nearest = backInTime.stream().limit(maxSearched);
    Stream<ListedSnapshot> lastScheduled =
        backInTime.stream().filter(each -> !each.name().isManual()).limit(1);

    for (ListedSnapshot each : Stream.concat(nearest, lastScheduled).toList()) {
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
