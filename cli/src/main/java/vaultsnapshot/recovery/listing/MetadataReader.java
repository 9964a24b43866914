package vaultsnapshot.recovery.listing;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.event.EventReader;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/** Reads from snapshots' S3 metadata what a listing of the bucket doesn't show. */
public record MetadataReader(SnapshotCatalog catalog) {
  /**
   * Returns the retention settings in the newest scheduled snapshot's metadata, because the CLI
   * doesn't know the stack parameter RetentionDays.
   */
  public Optional<RetentionDays> readNewestRetentionDays(SnapshotListing listing)
      throws IOException, InterruptedException {
    return listing.snapshots().isEmpty()
        ? Optional.empty()
        : catalog
            .head(listing.scheduledOrAllIfNone().getFirst().name())
            .flatMap(ObjectMetadata::retentionDays);
  }

  /**
   * Returns the snapshots in {@code allSnapshots} that were taken at or after {@code time}. That
   * includes one whose metadata S3 refuses, unless the listing proves that it is older.
   */
  public List<ListedSnapshot> selectTakenSince(Instant time, List<ListedSnapshot> allSnapshots)
      throws IOException, InterruptedException {
    return ParallelCalls.filter(
        ParallelCalls.DEFAULT_THREADS, allSnapshots, listed -> wasTakenSince(listed, time));
  }

  private boolean wasTakenSince(ListedSnapshot listed, Instant time)
      throws BucketException, InterruptedException {
    Instant timeInName = listed.name().timestamp();
    // A snapshot is taken after the time in its name, and much later if its event was delayed.
    boolean mayBeSince = !timeInName.plus(EventReader.MAX_EVENT_AGE).isBefore(time);
    return !timeInName.isBefore(time) || (mayBeSince && !wasTakenBefore(listed, time));
  }

  private boolean wasTakenBefore(ListedSnapshot listed, Instant time)
      throws BucketException, InterruptedException {
    try {
      return catalog.readTakenAt(listed.name()).isBefore(time);
    } catch (BucketException failure) {
      if (!failure.isPermanentDenial()) {
        throw failure;
      }
      return listed.wasCertainlyTakenBefore(time);
    }
  }

  /** Returns empty if readable. Sends a request only if the storage class allows archiving. */
  public Optional<String> findUnreadableReason(ListedSnapshot listed)
      throws BucketException, InterruptedException {
    if (!BucketObject.mayBeArchived(listed.storageClass())) {
      return Optional.empty();
    }
    return catalog
        .head(listed.name())
        .flatMap(bucketObject -> bucketObject.archivedMessage(catalog.bucket().settings()));
  }
}
