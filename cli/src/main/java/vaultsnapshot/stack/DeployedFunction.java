package vaultsnapshot.stack;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.LambdaClientBuilder;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.ThrottleReason;
import software.amazon.awssdk.services.lambda.model.TooManyRequestsException;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;

/**
 * Invokes one of a stack's two Lambda functions: the backup function or the audit function.
 *
 * @param onProgress receives a message if Lambda must first reactivate the idle function
 */
public record DeployedFunction(BackupStack stack, String name, Consumer<String> onProgress) {
  /** Lambda sends nothing until the function ends, so the socket must wait longer than that. */
  private static final Duration RESPONSE_MARGIN = Duration.ofMinutes(1);

  private static final Duration REACTIVATION_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /**
   * The error codes that Lambda returns while it reactivates an idle function. Lambda reclaims an
   * idle function's network interfaces, and the next invocation fails but recreates them.
   * Meanwhile, the function is Pending, which causes a conflict error. An inactive function's code
   * must be reloaded too.
   */
  private static final Set<String> REACTIVATION_ERROR_CODES =
      Set.of(
          "ResourceNotReadyException",
          "ENINotReadyException",
          "ResourceConflictException",
          "CodeArtifactUserPendingException");

  /** The function's response. {@code failed} is true if the function threw or timed out. */
  public record Response(boolean failed, String text) {
    public JsonObject json() {
      return Json.parseObject(text).orElseGet(JsonObject::new);
    }

    String errorMessage() {
      return Json.text(json(), "errorMessage").orElse("The function returned no error message.");
    }
  }

  /**
   * Invokes the function, and waits for its result. The request is retried only while Lambda
   * reactivates the function. After other failures, such as a lost response, the function may
   * already be running.
   */
  public Response invoke(JsonObject detail) throws ExplainedException, InterruptedException {
    Instant deadline = Instant.now().plus(REACTIVATION_TIMEOUT);
    for (boolean isFirstAttempt = true; ; isFirstAttempt = false) {
      try {
        return invokeOnce(detail);
      } catch (ExplainedException failure) {
        if (!isReactivating(failure) || Instant.now().isAfter(deadline)) {
          throw withThrottlingHint(failure);
        }
      }
      if (isFirstAttempt) {
        onProgress.accept(
            "Lambda is reactivating the function, which can happen after a long idle period. Waiting for up to %d minutes."
                .formatted(REACTIVATION_TIMEOUT.toMinutes()));
      }
      Thread.sleep(RETRY_DELAY);
    }
  }

  /** Explains a limit on reserved concurrency, for which Lambda only says "Rate Exceeded". */
  private ExplainedException withThrottlingHint(ExplainedException failure) {
    if (failure.getCause() instanceof TooManyRequestsException error
        && (error.reason() == ThrottleReason.RESERVED_FUNCTION_CONCURRENT_INVOCATION_LIMIT_EXCEEDED
            || error.reason() == ThrottleReason.RESERVED_FUNCTION_INVOCATION_RATE_LIMIT_EXCEEDED)) {
      return new ExplainedException(
          "%s The function's reserved concurrency is used up, or is 0, as after Throttle in the Lambda console. Unless that limit is intended, remove it with 'aws lambda delete-function-concurrency %s --function-name %s'."
              .formatted(
                  failure.getMessage(), stack.aws().awsCliFlags(), TerminalText.shellQuote(name)),
          error);
    }
    return failure;
  }

  private static boolean isReactivating(ExplainedException failure) {
    return failure.getCause() instanceof AwsServiceException error
        && REACTIVATION_ERROR_CODES.contains(new AwsErrorResponse(error).codeOrStatus());
  }

  /** Returns whether a failure proves that the function didn't start. */
  static boolean neverStarted(ExplainedException failure) {
    if (!(failure.getCause() instanceof AwsServiceException error)) {
      return false;
    }
    // Lambda's own 502 errors, such as InvalidSubnetIDException, all mean that the function
    // couldn't start. A 502 from a proxy has no such error code, and proves nothing.
    return error.statusCode() < 500
        || (error.statusCode() == 502
            && new AwsErrorResponse(error).codeOrStatus().endsWith("Exception"));
  }

  private Response invokeOnce(JsonObject detail) throws ExplainedException {
    SdkBytes event = SdkBytes.fromUtf8String(Json.of("detail", detail).toString());
    LambdaClientBuilder builder =
        LambdaClient.builder()
            .overrideConfiguration(config -> config.retryStrategy(AwsRetryStrategy.doNotRetry()));
    Duration timeout = stack.functionTimeout().plus(RESPONSE_MARGIN);
    Function<LambdaClient, InvokeResponse> invoke =
        lambda -> lambda.invoke(request -> request.functionName(name).payload(event));
    InvokeResponse response = stack.aws().call(builder, timeout, "lambda:InvokeFunction", invoke);
    return new Response(response.functionError() != null, response.payload().asUtf8String());
  }
}
