package vaultsnapshot.core.errors;

import java.io.IOException;
import java.util.Optional;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;

/** Explains errors that the AWS SDK reports before it sends a request. */
public final class AwsSettingsError {
  private AwsSettingsError() {}

  /** Returns what to change if the settings caused {@code failure}, and not the network. */
  public static Optional<String> explain(SdkException failure) {
    if (failure.getCause() instanceof InvalidInputException explained) {
      return Optional.of(explained.problems().getFirst());
    }
    return MissingAwsCredentials.explainMissing(failure)
        .or(() ->
            Optional.of(failure)
                .filter(AwsSettingsError::nothingWasSent)
                .map(_ ->
                    "the AWS settings are wrong, so nothing was sent. %s Check AWS_REGION, the AWS profile, and the variables AWS_ENDPOINT_URL, AWS_USE_FIPS_ENDPOINT and AWS_USE_DUALSTACK_ENDPOINT"
                        .formatted(Failures.sentence(failure))));
  }

  /**
   * Returns whether the SDK failed before sending a request. Otherwise, it would have recorded an
   * attempt count. Timeouts and interruptions have their own exception classes.
   */
  private static boolean nothingWasSent(SdkException failure) {
    return failure.getClass() == SdkClientException.class
        && Failures.chain(failure).stream()
            .noneMatch(cause ->
                cause instanceof IOException
                    || (cause instanceof SdkException sdk && sdk.numAttempts() != null));
  }
}
