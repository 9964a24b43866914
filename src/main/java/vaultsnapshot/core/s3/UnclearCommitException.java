package vaultsnapshot.core.s3;

/**
 * Thrown if it is unknown whether S3 completed a multipart upload. Either S3 didn't respond, or the
 * request failed and so did the check whether the object exists. The snapshot may be stored, so the
 * upload isn't aborted.
 */
public final class UnclearCommitException extends BucketException {
  UnclearCommitException(BucketException commitFailure) {
    super(commitFailure.getMessage(), /* canRetry= */ true, commitFailure);
  }

  UnclearCommitException(BucketException commitFailure, BucketException lookupFailure) {
    super(
        "It is unclear whether the snapshot was stored, because two S3 requests failed. (1) Finishing the upload: %s. (2) Checking whether the snapshot exists: %s"
            .formatted(commitFailure.getMessage(), lookupFailure.getMessage()),
        /* canRetry= */ true,
        commitFailure);
    addSuppressed(lookupFailure);
  }
}
