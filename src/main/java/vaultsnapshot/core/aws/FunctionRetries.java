package vaultsnapshot.core.aws;

import java.time.Duration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.retries.StandardRetryStrategy;
import software.amazon.awssdk.retries.api.BackoffStrategy;

/**
 * How the functions retry their requests to AWS. The SDK's default gives up within a second, which
 * suits a person at the CLI. But a function that gives up must repeat its download or its run.
 */
public final class FunctionRetries {
  /** This is low, because each attempt can take a whole timeout if the service is silent. */
  public static final int MAX_ATTEMPTS = 5;

  /** The delays add up to 11 seconds. With jitter, their sum could be close to zero. */
  private static final BackoffStrategy BACKOFF =
      BackoffStrategy.exponentialDelayWithoutJitter(Duration.ofMillis(750), Duration.ofSeconds(6));

  private FunctionRetries() {}

  public static StandardRetryStrategy strategy() {
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(MAX_ATTEMPTS)
        .backoffStrategy(BACKOFF)
        .throttlingBackoffStrategy(BACKOFF)
        // A client's budget of retries outlives a run, so a warm function could start without any.
        .circuitBreakerEnabled(false)
        .build();
  }
}
