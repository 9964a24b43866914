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
   * Keeps hourly snapshots for the whole delay, because only those around the change show when it
   * began. The other tiers need no minimum, so they get the lowest valid value.
   */
  private static final RetentionDays MIN_DURING_DELAY = new RetentionDays(DELAY_DAYS, 1, 1, 1);

  /** How many snapshots in a row are searched for a setting. Those of the CLI record none. */
  private static final int MAX_SNAPSHOTS_SEARCHED = 5;

  private final SnapshotCatalog catalog;
  private final SnapshotListing listing;
  private final Optional<RetentionDays> currentSetting;
  private final List<ListedSnapshot> oldestFirst;

  private final Map<SnapshotName, BucketObject> objectCache = new HashMap<>();

  public RetentionHistory(SnapshotCatalog catalog, SnapshotListing listing) {
    this.catalog = catalog;
    this.listing = listing;
    this.currentSetting = catalog.bucket().settings().retentionDays();
    // The listing is newest first, so reverse after sorting to put ties oldest first too.
    this.oldestFirst =
        listing.snapshots().stream()
            .sorted(Comparator.comparing(ListedSnapshot::storedAt).reversed())
            .toList()
            .reversed();
  }

  /**
   * Returns the periods for a backup at this time: for each tier, the longest of the current
   * setting and the recent ones. Returns nothing if the current setting or yesterday's is unknown.
   */
  public Optional<RetentionDays> readEffectiveRetentionAt(Instant time)
      throws IOException, InterruptedException {
    if (currentSetting.isEmpty()) {
      return Optional.empty();
    }

    // Yesterday's setting always counts, so a decrease that the sampling misses still waits a day.
    // It comes from the day-old snapshot itself, or else from the last scheduled one before that.
    Optional<ListedSnapshot> dayOld = lastStoredBy(time.minus(Duration.ofDays(1)));
    if (dayOld.isEmpty()) {
      return Optional.empty();
    }
    Optional<RetentionDays> yesterdaysSetting = readSettingAsOf(dayOld.get(), /* maxSearched= */ 1);
    if (yesterdaysSetting.isEmpty()) {
      return Optional.empty();
    }

    RetentionDays longest = currentSetting.get().maxPerTier(yesterdaysSetting.get());
    for (RetentionDecrease decrease : findPendingAt(time, currentSetting.get())) {
      longest = longest.maxPerTier(decrease.oldSetting()).maxPerTier(MIN_DURING_DELAY);
    }
    return Optional.of(longest);
  }

  /**
   * Returns the shortest periods that a backup may have applied between these times: for each tier,
   * the minimum of {@code setting} and the recorded ones. The last day is skipped, because no
   * decrease applies that soon.
   */
  public RetentionDays readShortestRetention(Instant start, Instant end, RetentionDays setting)
      throws IOException, InterruptedException {
    if (oldestFirst.isEmpty()) {
      return setting;
    }
    RetentionDays shortest = setting;
    Duration oneDay = Duration.ofDays(1);
    for (Instant time = start; !time.plus(oneDay).isAfter(end); time = time.plus(oneDay)) {
      shortest = shortest.minPerTier(readSettingAsOf(sampleAt(time)).orElse(setting));
    }
    return shortest;
  }

  /** Returns the decreases that the last backup didn't apply yet, newest first. */
  public List<RetentionDecrease> findPendingDecreases() throws IOException, InterruptedException {
    return currentSetting.isEmpty() || oldestFirst.isEmpty()
        ? List.of()
        : findPendingAt(listing.lastStoredAt(), currentSetting.get());
  }

  /**
   * Returns the decreases to {@code newSetting} whose delay isn't over at this time. It goes back
   * day by day. A day whose setting has a longer period than all later days shows a decrease.
   */
  private List<RetentionDecrease> findPendingAt(Instant time, RetentionDays newSetting)
      throws IOException, InterruptedException {
    List<RetentionDecrease> pending = new ArrayList<>();
    RetentionDays longestOfLaterDays = newSetting;
    for (int daysAgo = 1; daysAgo <= DELAY_DAYS; daysAgo++) {
      ListedSnapshot sample = sampleAt(time.minus(Duration.ofDays(daysAgo)));
      RetentionDays oldSetting = readSettingAsOf(sample).orElse(newSetting);
      if (longestOfLaterDays.isAtLeast(oldSetting)) {
        continue;
      }
      longestOfLaterDays = longestOfLaterDays.maxPerTier(oldSetting);

      Optional<ListedSnapshot> firstLowered = findFirstLowered(sample, oldSetting, newSetting);
      if (firstLowered.isEmpty() || !isDelayOver(firstLowered.get(), time, newSetting)) {
        Optional<Instant> appliesAt = firstLowered.map(first -> first.storedAt().plus(DELAY));
        pending.add(new RetentionDecrease(oldSetting, newSetting, appliesAt));
      }
    }
    return pending;
  }

  /**
   * Finds the first snapshot after {@code sample} that shows the decrease, or nothing if no backup
   * has run with the new setting yet. The binary search assumes that all later snapshots show it
   * too. One whose setting is unknown can only make the result later.
   */
  private Optional<ListedSnapshot> findFirstLowered(
      ListedSnapshot sample, RetentionDays oldSetting, RetentionDays newSetting)
      throws IOException, InterruptedException {
    Optional<ListedSnapshot> first = Optional.empty();
    int low = oldestFirst.indexOf(sample) + 1;
    int high = oldestFirst.size();
    while (low < high) {
      int middle = (low + high) / 2;
      if (showsDecrease(oldestFirst.get(middle), oldSetting, newSetting)) {
        first = Optional.of(oldestFirst.get(middle));
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return first;
  }

  /**
   * Returns whether a snapshot's setting is shorter than {@code oldSetting} in a tier that is
   * shorter in {@code newSetting} too. A period that was lowered and raised again doesn't count.
   */
  private boolean showsDecrease(
      ListedSnapshot snapshot, RetentionDays oldSetting, RetentionDays newSetting)
      throws IOException, InterruptedException {
    Optional<RetentionDays> setting = readSettingAsOf(snapshot);
    if (setting.isEmpty()) {
      return false;
    }
    RetentionDays longerOfThenAndNow = setting.get().maxPerTier(newSetting);
    return !longerOfThenAndNow.isAtLeast(oldSetting);
  }

  /** {@code firstLowered} is the oldest remaining snapshot that has the new setting. */
  private boolean isDelayOver(ListedSnapshot firstLowered, Instant time, RetentionDays newSetting)
      throws IOException, InterruptedException {
    if (isAtLeastDaysOld(firstLowered, DELAY_DAYS, time)) {
      return true;
    }
    // After the delay, the snapshots around the change expire, so a recent one can seem to be the
    // first with the new setting. Assume that the real first one has expired if this one's
    // predecessor is gone, and was old enough to expire under the new hourly period.
    ListedSnapshot lastBeforeDecrease = oldestFirst.get(oldestFirst.indexOf(firstLowered) - 1);
    return isAtLeastDaysOld(lastBeforeDecrease, DELAY_DAYS, time)
        && isAtLeastDaysOld(firstLowered, newSetting.hourly(), time)
        && isPredecessorGone(firstLowered);
  }

  /** Returns whether the snapshot that this one's metadata names as the previous one is gone. */
  private boolean isPredecessorGone(ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    Optional<String> previousKey =
        findObject(snapshot)
            .flatMap(object -> ObjectMetadata.text(object, ObjectMetadata.PREVIOUS_KEY));
    return previousKey.isPresent()
        && oldestFirst.stream().noneMatch(each -> each.name().key().equals(previousKey.get()));
  }

  private static boolean isAtLeastDaysOld(ListedSnapshot snapshot, int days, Instant time) {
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
    return readSettingAsOf(snapshot, MAX_SNAPSHOTS_SEARCHED);
  }

  /**
   * Returns the newest setting in {@code maxSearched} snapshots, from this one back in time. Falls
   * back to the last scheduled snapshot, which isn't tried first because the schedule may have
   * stopped long ago.
   */
  private Optional<RetentionDays> readSettingAsOf(ListedSnapshot snapshot, int maxSearched)
      throws IOException, InterruptedException {
    List<ListedSnapshot> newestFirst =
        oldestFirst.subList(0, oldestFirst.indexOf(snapshot) + 1).reversed();
    Stream<ListedSnapshot> nearestSnapshots = newestFirst.stream().limit(maxSearched);
    Stream<ListedSnapshot> lastScheduled =
        newestFirst.stream().filter(each -> !each.name().isManual()).limit(1);

    for (ListedSnapshot each : Stream.concat(nearestSnapshots, lastScheduled).toList()) {
      Optional<RetentionDays> setting = findObject(each).flatMap(ObjectMetadata::retentionDays);
      if (setting.isPresent()) {
        return setting;
      }
    }
    return Optional.empty();
  }

  private Optional<BucketObject> findObject(ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    if (!objectCache.containsKey(snapshot.name())) {
      catalog.head(snapshot.name()).ifPresent(object -> objectCache.put(snapshot.name(), object));
    }
    return Optional.ofNullable(objectCache.get(snapshot.name()));
  }
}
