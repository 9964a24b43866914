package vaultsnapshot.stack;

import com.google.gson.JsonObject;
import java.time.Duration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;

/** One of a stack's two Lambda functions. */
record DeployedFunction(AwsAccount account, String name) {
  /** Lambda ends a function after 15 minutes, and sends nothing until then. */
  private static final Duration TIMEOUT = Duration.ofMinutes(16);

  /**
   * What the function returned.
   *
   * @param failed whether the function threw an exception or timed out
   */
  record Answer(boolean failed, String text) {
    JsonObject json() {
      return Json.object(text).orElseGet(JsonObject::new);
    }

    String errorMessage() {
      return Json.text(json(), "errorMessage").orElse("Its answer gives no reason.");
    }
  }

  /**
   * Runs the function, and waits for it. The request is never repeated: after a lost answer, the
   * function may be running.
   */
  Answer invoke(JsonObject detail) throws ExplainedException {
    SdkBytes event = SdkBytes.fromUtf8String(Json.of("detail", detail).toString());
    InvokeResponse response =
        account.call(
            LambdaClient.builder()
                .overrideConfiguration(
                    settings -> settings.retryStrategy(AwsRetryStrategy.doNotRetry())),
            TIMEOUT,
            "lambda:InvokeFunction",
            lambda -> lambda.invoke(request -> request.functionName(name).payload(event)));
    return new Answer(response.functionError() != null, response.payload().asUtf8String());
  }
}
