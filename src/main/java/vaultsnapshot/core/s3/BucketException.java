package vaultsnapshot.core.s3;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.ExplainedException;

/** A failed request to S3. */
public class BucketException extends ExplainedException {
  BucketException(String message) {
    this(message, /* canRetry= */ false, null);
  }

  BucketException(String message, boolean canRetry, @Nullable Throwable cause) {
    super(message, canRetry, cause);
  }

  /**
   * Returns a transient failure, after which the caller may retry the whole operation. The SDK's
   * own retries are already over, so retrying an upload means sending all its parts again.
   */
  static BucketException retryable(String message) {
    return new BucketException(message, /* canRetry= */ true, null);
  }

  static BucketException retryable(String message, Throwable cause) {
    return new BucketException(message, /* canRetry= */ true, cause);
  }

  /** Returns whether a policy may have rejected an upload for not naming a KMS key. */
  public boolean mayNeedKmsKey() {
    return getCause() instanceof AwsServiceException error
        && S3ErrorHints.isExplicitUploadDeny(new AwsErrorResponse(error));
  }

  /** Returns whether the object's KMS key can't be used, as when it is disabled or deleted. */
  public boolean hasUnusableKmsKey() {
    return getCause() instanceof AwsServiceException error
        && new AwsErrorResponse(error)
            .codeOrStatus()
            .matches("KMS\\.(Disabled|(KMS)?InvalidState|NotFound|AccessDenied)Exception");
  }

  /**
   * Returns whether S3 refused the request for good, as it does for an object that a policy denies,
   * or whose KMS key is unusable. Requests for other objects may still succeed.
   */
  public boolean isPermanentDenial() {
    return !canRetry()
        && (status() == 400 || status() == 403)
        && getCause() instanceof AwsServiceException error
        && !S3ErrorHints.rejectsCredentials(new AwsErrorResponse(error));
  }

  /** Returns whether another request for the same key was in progress. S3 then stores nothing. */
  boolean isConflict() {
    return status() == 409;
  }

  /** Returns the HTTP status of S3's response, or 0 if there was none. */
  public int status() {
    return getCause() instanceof AwsServiceException error ? error.statusCode() : 0;
  }

  /** An S3-compatible store responds with 501 if it doesn't implement a feature. */
  public boolean isUnsupported() {
    return status() == 501;
  }
}
