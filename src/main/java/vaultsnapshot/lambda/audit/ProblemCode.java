package vaultsnapshot.lambda.audit;

/**
 * The kinds of problems that the backup audit reports. Audit records store these names, so after a
 * rename, a known problem would count as new and send another alert.
 */
enum ProblemCode {
  /** One of the audit's checks couldn't run. */
  CHECK_FAILED,
  /** The previous audit's record can't be read. */
  RECORD_UNREADABLE,
  /** A setting of the bucket doesn't protect the snapshots as it should. */
  BUCKET_SETTING,
  /** S3 replication to the replica bucket has stopped, is stuck or has failed. */
  REPLICATION,
  /** A multipart upload was neither completed nor aborted. */
  INCOMPLETE_UPLOAD,
  /** Several clusters store their snapshots under this prefix. */
  SHARED_PREFIX,

  /** The bucket has no snapshot of the cluster. */
  NO_SNAPSHOT,
  /** The time in a snapshot's name is later than its upload. */
  SNAPSHOT_MISDATED,
  /** A snapshot is in an archive storage class, so it can't be verified. */
  SNAPSHOT_ARCHIVED,
  /** A snapshot failed its verification. */
  SNAPSHOT_DAMAGED,
  /** A snapshot is intact, but its receipt has another S3 prefix. */
  SNAPSHOT_MOVED,
  /** S3 didn't deliver a snapshot. */
  SNAPSHOT_UNREADABLE,
  /** A snapshot can't be verified before the function's timeout. */
  SNAPSHOT_TOO_LARGE,
  /** S3 failed to replicate a snapshot. */
  SNAPSHOT_NOT_REPLICATED,
  /** The newest snapshot has content that this release doesn't recognize. */
  UNKNOWN_CONTENT,
  /** A snapshot has no receipt. */
  RECEIPT_MISSING,
  /** A snapshot's receipt can't be read. */
  RECEIPT_UNREADABLE,

  /** Snapshots were deleted before their retention period expired. */
  SNAPSHOTS_DELETED,
  /** The audit's records were deleted too, so it is unknown which snapshots are gone. */
  PREFIX_DELETED,
  /** A decrease of {@code RetentionDays} is about to expire long-term snapshots. */
  RETENTION_LOWERED,
  /** One of the newest snapshots, which must never expire, is tagged to expire. */
  NEWEST_TAGGED,
  /** A snapshot should have expired, but lacks the retention tag. */
  TAG_MISSING,

  /** A spare key is gone from the bucket. */
  SPARE_KEY_MISSING,
  /** A spare key was changed after it was stored. */
  SPARE_KEY_CHANGED,
  /** A spare key can't be read. */
  SPARE_KEY_UNREADABLE,
  /** A spare key has a retention tag, so S3 will delete it. */
  SPARE_KEY_TAGGED,
  /**
   * S3 failed to replicate a spare key, or has replicated none that matches the newest snapshot.
   */
  SPARE_KEY_NOT_REPLICATED,
  /** No spare key matches the cluster's current root key and KMS key. */
  ROOT_KEY_CHANGED,
  /** The cluster's recovery keys may have changed since its spare key was made. */
  RECOVERY_KEYS_CHANGED
}
