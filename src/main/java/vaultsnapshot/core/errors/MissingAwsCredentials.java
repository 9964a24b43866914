package vaultsnapshot.core.errors;

import java.util.Optional;

/** Explains errors about missing AWS credentials. */
public final class MissingAwsCredentials {
  private MissingAwsCredentials() {}

  /**
   * Returns what to do if {@code failure} means that the AWS SDK found no credentials. The SDK has
   * no separate exception for this.
   */
  public static Optional<String> explainMissing(Exception failure) {
    return Optional.ofNullable(failure.getMessage())
        .filter(message -> message.contains("Unable to load credentials"))
        .map(_ ->
            "there are no AWS credentials. A Lambda function gets them from its role. Elsewhere, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE");
  }
}
