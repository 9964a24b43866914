package vaultsnapshot.core.catalog;

import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.config.EventReader;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;

/**
 * A snapshot in a listing of the bucket.
 *
 * @param storedAt when S3 began to store the object; lifecycle rules count their days from then
 * @param storageClass the object's storage class, such as {@code STANDARD}
 * @param hasReceipt whether the bucket contains the snapshot's receipt
 */
public record ListedSnapshot(
    SnapshotName name, Instant storedAt, long sizeBytes, String storageClass, boolean hasReceipt) {

  /**
   * Says why the snapshot can't be read now. Sends a request only if objects of its storage class
   * can be archived.
   */
  public Optional<String> whyNotReadable(SnapshotCatalog catalog)
      throws BucketException, InterruptedException {
    if (!BucketObject.mayBeArchived(storageClass)) {
      return Optional.empty();
    }
    return catalog.find(name).flatMap(found -> found.whyNotReadable(catalog.bucket().settings()));
  }

  /**
   * Returns whether the snapshot has an archive storage class. It can still be readable: see {@link
   * #whyNotReadable}.
   */
  public boolean isArchived() {
    return BucketObject.ARCHIVES.contains(storageClass);
  }

  /**
   * Whether the name contains a later time than the one at which the object was stored. A normal
   * backup never does that, but a machine with a wrong clock or a manual copy can.
   */
  public boolean isMisdated() {
    return name.scheduledAt().isAfter(storedAt.plus(EventReader.FUTURE_TOLERANCE));
  }
}
