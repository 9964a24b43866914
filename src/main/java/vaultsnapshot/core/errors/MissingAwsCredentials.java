package vaultsnapshot.core.errors;

import java.util.Optional;

/** Explains errors about missing AWS credentials. */
public final class MissingAwsCredentials {
  private MissingAwsCredentials() {}

  /**
   * Returns what to do if {@code failure} means that the AWS SDK found no credentials. The SDK has
   * no separate exception for this.
   */
  public static Optional<String> explainIfMissing(Exception failure) {
    return Optional.ofNullable(failure.getMessage())
        .filter(message -> message.contains("Unable to load credentials"))
        .map(_ ->
            "there are no AWS credentials. Set AWS_PROFILE, or both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (in Lambda, check the function's role instead)");
  }
}
