package vaultsnapshot.core.catalog;

import java.time.Instant;
import vaultsnapshot.core.event.EventReader;
import vaultsnapshot.core.s3.BucketObject;

/**
 * A snapshot in a listing of the bucket.
 *
 * @param storedAt when S3 began to store the object; lifecycle rules count their days from then
 */
public record ListedSnapshot(
    SnapshotName name, Instant storedAt, long sizeBytes, String storageClass, boolean hasReceipt) {

  /** An archived snapshot, such as one in Glacier, is readable while a restored copy exists. */
  public boolean isArchived() {
    return BucketObject.ARCHIVE_STORAGE_CLASSES.contains(storageClass);
  }

  /** Returns true if the listing alone proves that the snapshot was taken before {@code time}. */
  public boolean wasCertainlyTakenBefore(Instant time) {
    return storedAt.plus(EventReader.FUTURE_TOLERANCE).isBefore(time)
        || name.timestamp().plus(EventReader.MAX_EVENT_AGE).isBefore(time);
  }

  /**
   * Returns whether the time in the snapshot's name is later than the time when S3 stored it. That
   * never happens in a normal backup, but a wrong clock or a manual copy can cause it.
   */
  public boolean isMisdated() {
    return name.timestamp().isAfter(storedAt.plus(EventReader.FUTURE_TOLERANCE));
  }
}
