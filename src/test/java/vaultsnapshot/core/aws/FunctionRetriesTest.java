package vaultsnapshot.core.aws;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.retries.api.AcquireInitialTokenRequest;
import software.amazon.awssdk.retries.api.RefreshRetryTokenRequest;
import software.amazon.awssdk.retries.api.RefreshRetryTokenResponse;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.retries.api.RetryToken;
import software.amazon.awssdk.retries.api.TokenAcquisitionFailedException;

/** {@code FaultsIT} shows that the packaged function uses this strategy. */
final class FunctionRetriesTest {
  private final RetryStrategy strategy = FunctionRetries.strategy();

  @ParameterizedTest
  @CsvSource({"500, InternalError", "503, SlowDown"})
  void requestIsRetriedForTenSecondsHoweverManyFailedBefore(int status, String code) {
    AwsServiceException error =
        AwsServiceException.builder()
            .statusCode(status)
            .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).build())
            .build();

    for (int request = 0; request < 200; request++) {
      assertThat(sumOfDelays(error))
          .as("request %d", request)
          .isBetween(Duration.ofSeconds(10), Duration.ofSeconds(15));
    }
  }

  /** Asks the strategy as a client does whose attempts all fail, but without waiting. */
  private Duration sumOfDelays(Exception error) {
    RetryToken token =
        strategy.acquireInitialToken(AcquireInitialTokenRequest.create("client")).token();
    Duration sum = Duration.ZERO;
    try {
      while (true) {
        RefreshRetryTokenResponse retry =
            strategy.refreshRetryToken(
                RefreshRetryTokenRequest.builder().token(token).failure(error).build());
        token = retry.token();
        sum = sum.plus(retry.delay());
      }
    } catch (TokenAcquisitionFailedException noMoreRetries) {
      return sum;
    }
  }
}
