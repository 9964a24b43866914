package vaultsnapshot.cli.backups;

import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.s3.BucketException;

/** What a receipt says about a snapshot that is gone. */
enum ReceiptState {
  /** The snapshot has expired: both objects get the tag, but S3 deletes each separately. */
  TAGGED_TO_EXPIRE,
  /** The receipt lacks the tag, so somebody has deleted the snapshot. */
  UNTAGGED,
  /** The receipt is gone too. */
  GONE;

  /** Reads the state of a snapshot's receipt, which needs s3:GetObjectTagging. */
  static ReceiptState read(SnapshotCatalog catalog, SnapshotName name)
      throws BucketException, InterruptedException {
    String tag =
        catalog.bucket().readTags(name.receiptKey()).getOrDefault(RetentionTier.TAG_KEY, "");
    if (RetentionTier.isTierTagValue(tag)) {
      return TAGGED_TO_EXPIRE;
    }
    return catalog.isStillListed(name.receiptKey()) ? UNTAGGED : GONE;
  }
}
