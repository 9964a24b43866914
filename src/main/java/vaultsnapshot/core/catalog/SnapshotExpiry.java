package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Calculates when snapshots expire. {@link RetentionTagger} then sets their retention tag to the
 * <em>expiry tag</em>, the value that lets S3 delete them at the next midnight. A snapshot expires
 * at the end of its retention period, or later if its existing tag says so, or if it is next to a
 * change of the cluster, such as a rebuild.
 */
public final class SnapshotExpiry {
  /**
   * How long a snapshot can normally remain in the bucket after its retention period has expired.
   * S3 can take two extra days to apply a lifecycle rule.
   */
  public static final Duration MAX_DELETION_LAG = Duration.ofDays(3);

  private final SnapshotCatalog catalog;
  private final SnapshotListing listing;
  private final RetentionDays days;
  private final Map<SnapshotName, RetentionPeriod> periods = new LinkedHashMap<>();

  /**
   * The metadata that was read. Each snapshot's is also needed for its two neighbors, which other
   * threads may be reading.
   */
  private final Map<SnapshotName, BucketObject> headCache = new ConcurrentHashMap<>();

  public SnapshotExpiry(SnapshotCatalog catalog, SnapshotListing listing, RetentionDays days) {
    this.catalog = catalog;
    this.listing = listing;
    this.days = days;
    Retention.periodsOf(listing.snapshots(), days)
        .forEach(period -> periods.put(period.snapshotName(), period));
  }

  public RetentionDays days() {
    return days;
  }

  public RetentionPeriod periodOf(SnapshotName name) {
    return Objects.requireNonNull(periods.get(name));
  }

  /** Returns the retention periods that have ended by this time, most recently ended first. */
  public List<RetentionPeriod> periodsEndedBy(Instant time) {
    return periods.values().stream()
        .filter(period -> !period.end().isAfter(time))
        .sorted(Comparator.comparing(RetentionPeriod::end).reversed())
        .toList();
  }

  /**
   * Returns whether a listed snapshot is tagged to expire, or is gone since the listing. S3 deletes
   * each object separately, so such a snapshot may already have lost its receipt. False if the tag
   * can't be read.
   */
  public boolean isTaggedToExpire(SnapshotName name) throws InterruptedException {
    try {
      return periodOf(name).isExpiryTag(catalog.readRetentionTag(name))
          || !catalog.isStillListed(name);
    } catch (BucketException unreadableTag) {
      return false;
    }
  }

  /** Returns whether the last backup may have tagged a listed snapshot to expire. */
  public boolean mayHaveBeenTagged(SnapshotName name) {
    RetentionPeriod period = periods.get(name);
    if (period == null) {
      return false;
    }
    Instant lastBackupTime = listing.lastStoredAt();
    Instant deletableAt =
        RetentionTag.keptUntil(period.expiryTag(), period.snapshot().storedAt(), days);
    boolean isOldEnoughForLifecycleRule = !deletableAt.isAfter(lastBackupTime);

    // Allow an extra day. If S3 has deleted a neighbor since the tagging, the period can now seem
    // longer: it counts from a later snapshot, or the snapshot has become the first of its day.
    boolean mayHavePeriodEnded = period.end().isBefore(lastBackupTime.plus(Duration.ofDays(1)));
    return isOldEnoughForLifecycleRule && mayHavePeriodEnded;
  }

  /** Assumes the longest tier's end if a read fails, because that must never shorten retention. */
  public Instant readEffectiveEndOrLatest(RetentionPeriod period, Optional<String> existingTag)
      throws IOException, InterruptedException {
    return readEffectiveEnd(period, existingTag).orElse(period.extendedToLongestTier(days).end());
  }

  /**
   * Returns when a backup may set the expiry tag, or nothing if that depends on a snapshot that
   * can't be read. The latest of these wins: the period's end, the existing tag's end, and, next to
   * a change of the cluster, the longest tier's end. Costs up to three S3 requests.
   */
  public Optional<Instant> readEffectiveEnd(RetentionPeriod period, Optional<String> existingTag)
      throws IOException, InterruptedException {
    RetentionPeriod periodWithTag = extendByTag(period, existingTag);
    Instant normalEnd = periodWithTag.end();
    Instant longestEnd = periodWithTag.extendedToLongestTier(days).end();
    if (!longestEnd.isAfter(normalEnd)) {
      return Optional.of(normalEnd);
    }
    return readWithNeighbors(period.snapshot())
        .map(objects -> hasClusterChange(objects) ? longestEnd : normalEnd);
  }

  RetentionPeriod extendByTag(RetentionPeriod period, Optional<String> tag) {
    Instant storedAt = period.snapshot().storedAt();
    return tag.map(value -> period.extendedTo(RetentionTag.keptUntil(value, storedAt, days)))
        .orElse(period);
  }

  /**
   * Returns the metadata of the older neighbor, the snapshot and the newer neighbor, in that order
   * and as far as they are listed, or nothing if one is gone or can't be read.
   */
  private Optional<List<BucketObject>> readWithNeighbors(ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    List<ListedSnapshot> newestFirst = listing.snapshots();
    int index = newestFirst.indexOf(snapshot);
    int olderIndex = Math.min(index + 1, newestFirst.size() - 1);
    int newerIndex = Math.max(index - 1, 0);
    List<BucketObject> oldestFirst = new ArrayList<>();
    for (int i = olderIndex; i >= newerIndex; i--) {
      Optional<BucketObject> object = head(newestFirst.get(i).name());
      if (object.isEmpty()) {
        return Optional.empty();
      }
      oldestFirst.add(object.get());
    }
    return Optional.of(oldestFirst);
  }

  private static boolean hasClusterChange(List<BucketObject> oldestFirst) {
    // A mark means that the cluster changed before the marked snapshot. So only the last two count:
    // the older neighbor's mark is about an earlier change.
    if (oldestFirst.reversed().stream().limit(2).anyMatch(ObjectMetadata::hasClusterChangeMark)) {
      return true;
    }
    return IntStream.range(1, oldestFirst.size())
        .anyMatch(
            i -> ObjectMetadata.clusterChangedBetween(oldestFirst.get(i - 1), oldestFirst.get(i)));
  }

  private Optional<BucketObject> head(SnapshotName name) throws IOException, InterruptedException {
    if (!headCache.containsKey(name)) {
      // Treat a refused request like a missing snapshot.
      IoSupplier.emptyOnPermanentFailure(() -> catalog.head(name))
          .flatMap(found -> found)
          .ifPresent(object -> headCache.put(name, object));
    }
    return Optional.ofNullable(headCache.get(name));
  }
}
