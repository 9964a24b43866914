package vaultsnapshot.recovery.listing;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.core.catalog.DeletionFinder;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.DeletedObject;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/**
 * Finds snapshots that were deleted before they expired, without knowing the stack's settings.
 *
 * <p>An attacker can set tags, and can upload snapshots with any metadata, even to the replica
 * bucket. But nobody can change the metadata of a stored object version. So tags are ignored, and
 * the settings in a later snapshot's metadata can't shorten the retention period that a deleted
 * snapshot was stored with. Only the environment variable RETENTION_DAYS can shorten it.
 */
public record EarlyDeletionSearch(SnapshotCatalog catalog) {
  /** For snapshots with unknown settings: the shortest default that RetentionDays has had. */
  private static final RetentionDays DEFAULT_RETENTION = new RetentionDays(2, 14, 60, 400);

  /** Returns the S3 keys of the snapshots that were deleted early, oldest first. */
  public List<String> find() throws IOException, InterruptedException {
    Map<SnapshotName, DeletedObject> deleted = new DeletionFinder(catalog).listDeleted();
    if (deleted.isEmpty()) {
      return List.of();
    }
    SnapshotListing listing = catalog.readListing();
    return selectDeletedEarly(deleted, deleted, listing);
  }

  /**
   * Like {@link #find}, but only for matching snapshots that are still missing. Leaves out misdated
   * ones, whose names have a future time, because the audit tells users to delete those.
   */
  public List<String> findStillDeleted(Predicate<SnapshotName> filter)
      throws IOException, InterruptedException {
    Map<SnapshotName, DeletedObject> deleted =
        new DeletionFinder(catalog).listDeletedExceptMisdated();
    Map<SnapshotName, DeletedObject> missing = new HashMap<>(deleted);
    missing.keySet().removeIf(filter.negate());
    if (missing.isEmpty()) {
      return List.of();
    }
    SnapshotListing listing = catalog.readListing();
    listing.snapshots().forEach(listed -> missing.remove(listed.name()));
    return selectDeletedEarly(missing, deleted, listing);
  }

  private List<String> selectDeletedEarly(
      Map<SnapshotName, DeletedObject> candidates,
      Map<SnapshotName, DeletedObject> deleted,
      SnapshotListing listing)
      throws IOException, InterruptedException {
    Optional<RetentionDays> configured = catalog.bucket().settings().retentionDays();
    Map<SnapshotName, RetentionDays> retentions = new HashMap<>();
    if (configured.isPresent()) {
      candidates.keySet().forEach(name -> retentions.put(name, configured.get()));
    } else {
      retentions.putAll(applyIncreases(readStoredRetentions(candidates), deleted, listing));
    }
    return DeletionFinder.selectDeletedEarly(deleted, listing, retentions);
  }

  /** Reads each deleted snapshot's own metadata, because any other snapshot could be forged. */
  private Map<SnapshotName, RetentionDays> readStoredRetentions(
      Map<SnapshotName, DeletedObject> candidates) throws IOException, InterruptedException {
    Map<SnapshotName, RetentionDays> retentions = new ConcurrentHashMap<>();
    ParallelCalls.run(calls -> {
      for (Map.Entry<SnapshotName, DeletedObject> each : candidates.entrySet()) {
        calls.add(() ->
            retentions.put(
                each.getKey(), readStoredRetention(each.getValue()).orElse(DEFAULT_RETENTION)));
      }
    });
    return retentions;
  }

  /**
   * Lengthens the periods that had not ended when RetentionDays was raised. A backup has tagged the
   * other snapshots under their stored settings, and S3 deletes them despite the increase.
   */
  private Map<SnapshotName, RetentionDays> applyIncreases(
      Map<SnapshotName, RetentionDays> stored,
      Map<SnapshotName, DeletedObject> deleted,
      SnapshotListing listing)
      throws IOException, InterruptedException {
    Optional<RetentionDays> newest = new MetadataReader(catalog).readNewestRetentionDays(listing);
    if (newest.isEmpty()) {
      return stored;
    }
    Map<SnapshotName, RetentionDays> shorter = new HashMap<>(stored);
    shorter.values().removeIf(days -> days.isAtLeast(newest.get()));
    List<RetentionPeriod> periods = DeletionFinder.periodsOf(deleted, listing, shorter);

    // A mass deletion also removes the backups that show the increase, so theirs count too.
    NavigableMap<Instant, RetentionDays> deletedSettings = new TreeMap<>();
    stored.forEach((name, days) -> {
      if (!name.isManual()) {
        deletedSettings.put(name.timestamp(), days);
      }
    });

    Map<SnapshotName, RetentionDays> retentions = new ConcurrentHashMap<>(stored);
    ParallelCalls.run(calls -> {
      for (RetentionPeriod period : periods) {
        Optional<RetentionDays> ofDeleted =
            Optional.ofNullable(deletedSettings.floorEntry(period.end())).map(Map.Entry::getValue);
        calls.add(() ->
            Stream.concat(readRetentionAt(period.end(), listing).stream(), ofDeleted.stream())
                // An increase that was taken back since then protects nothing.
                .map(newest.get()::minPerTier)
                .forEach(days ->
                    retentions.merge(period.snapshotName(), days, RetentionDays::maxPerTier)));
      }
    });
    return retentions;
  }

  /** Returns the setting of the last remaining backup up to this time, if it can be read. */
  private Optional<RetentionDays> readRetentionAt(Instant time, SnapshotListing listing)
      throws IOException, InterruptedException {
    Optional<ListedSnapshot> last =
        listing.scheduledOrAllIfNone().stream()
            .filter(listed -> !listed.storedAt().isAfter(time))
            .findFirst();
    if (last.isEmpty()) {
      return Optional.empty();
    }
    return IoSupplier.emptyOnPermanentFailure(() -> catalog.head(last.get().name()))
        .flatMap(found -> found)
        .flatMap(ObjectMetadata::retentionDays);
  }

  /** The request needs s3:GetObjectVersion, which read-only credentials can lack. */
  private Optional<RetentionDays> readStoredRetention(DeletedObject object)
      throws IOException, InterruptedException {
    return IoSupplier.emptyOnPermanentFailure(
            () -> catalog.bucket().deletedVersions().headOriginal(object))
        .flatMap(found -> found)
        .flatMap(ObjectMetadata::retentionDays);
  }
}
