package vaultsnapshot.core.s3;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import vaultsnapshot.core.errors.ExplainedException;

/** A failed request to S3. */
public class BucketException extends ExplainedException {
  /** Creates a failure that another attempt can't fix. */
  BucketException(String message) {
    this(message, false, null);
  }

  BucketException(String message, boolean canRetry, @Nullable Throwable cause) {
    super(message, canRetry, cause);
  }

  /**
   * Returns a transient failure that outlasted the SDK's own retries. Retrying an upload then means
   * sending all parts again.
   */
  static BucketException temporary(String message) {
    return new BucketException(message, true, null);
  }

  /** Returns a transient failure. */
  static BucketException temporary(String message, Throwable cause) {
    return new BucketException(message, true, cause);
  }

  /** Returns the HTTP status of S3's response, or 0 if there was none. */
  public int status() {
    return getCause() instanceof AwsServiceException answer ? answer.statusCode() : 0;
  }

  /** Returns whether an S3-compatible store lacks the feature. */
  public boolean isUnsupported() {
    return status() == 501;
  }
}
