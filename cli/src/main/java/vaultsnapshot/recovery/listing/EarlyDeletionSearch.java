package vaultsnapshot.recovery.listing;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import vaultsnapshot.core.catalog.DeletionFinder;
import vaultsnapshot.core.catalog.ObjectMetadata;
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
  /** The default of the stack parameter RetentionDays, for snapshots with unknown settings. */
  private static final RetentionDays DEFAULT_RETENTION = new RetentionDays(2, 14, 60, 400);

  /** Returns the S3 keys of the snapshots that were deleted early, oldest first. */
  public List<String> find() throws IOException, InterruptedException {
    Map<SnapshotName, DeletedObject> deleted = new DeletionFinder(catalog).listDeleted();
    if (deleted.isEmpty()) {
      return List.of();
    }
    SnapshotListing listing = catalog.readListing();
    return DeletionFinder.selectDeletedEarly(deleted, listing, readRetentions(deleted, listing));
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
    return DeletionFinder.selectDeletedEarly(deleted, listing, readRetentions(missing, listing));
  }

  private Map<SnapshotName, RetentionDays> readRetentions(
      Map<SnapshotName, DeletedObject> deleted, SnapshotListing listing)
      throws IOException, InterruptedException {
    Map<SnapshotName, RetentionDays> retentions = new ConcurrentHashMap<>();
    Optional<RetentionDays> configured = catalog.bucket().settings().retentionDays();
    if (configured.isPresent()) {
      for (SnapshotName name : deleted.keySet()) {
        retentions.put(name, configured.get());
      }
      return retentions;
    }
    Optional<RetentionDays> newest = new MetadataReader(catalog).readNewestRetentionDays(listing);
    // Read the retention settings from each deleted snapshot's own metadata, because any other
    // snapshot could be forged. The newest snapshot's settings can only lengthen the periods.
    ParallelCalls.run(calls -> {
      for (Map.Entry<SnapshotName, DeletedObject> each : deleted.entrySet()) {
        calls.add(() -> {
          RetentionDays stored = readStoredRetention(each.getValue()).orElse(DEFAULT_RETENTION);
          retentions.put(each.getKey(), newest.map(stored::maxPerTier).orElse(stored));
        });
      }
    });
    return retentions;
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
