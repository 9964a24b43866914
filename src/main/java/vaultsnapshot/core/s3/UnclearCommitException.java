package vaultsnapshot.core.s3;

/**
 * Thrown if it is unknown whether S3 completed a multipart upload. Either S3 didn't respond, or the
 * request failed and so did the check whether the object exists. The snapshot may be stored, so the
 * upload isn't aborted.
 */
public final class UnclearCommitException extends BucketException {
  UnclearCommitException(BucketException commit) {
    super(commit.getMessage(), true, commit);
  }

  UnclearCommitException(BucketException commit, BucketException lookup) {
    super(
        "It is unclear whether the snapshot was stored, because two S3 requests failed. (1) Finishing the upload: %s. (2) Checking whether the snapshot exists: %s"
            .formatted(commit.getMessage(), lookup.getMessage()),
        true,
        commit);
    addSuppressed(lookup);
  }
}
