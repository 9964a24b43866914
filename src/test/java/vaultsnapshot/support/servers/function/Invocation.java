package vaultsnapshot.support.servers.function;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import vaultsnapshot.core.text.Json;

/**
 * A Lambda invocation.
 *
 * @param requestId the request ID, which Lambda reuses when it retries an event
 * @param event the payload
 * @param deadline when the function times out
 * @param result completes when the function has answered, failed or timed out
 */
record Invocation(
    String requestId, String event, Instant deadline, CompletableFuture<InvocationResult> result) {
  static Invocation of(String requestId, String event, Instant deadline) {
    return new Invocation(requestId, event, deadline, new CompletableFuture<>());
  }

  void succeed(String body) {
    result.complete(new InvocationResult.Success(body));
  }

  /** Fails with an error document from the runtime client. */
  void failWith(String errorDocument) {
    JsonObject error = Json.parseObject(errorDocument).orElseGet(JsonObject::new);
    result.complete(
        new InvocationResult.Failure(
            Json.text(error, "errorType").orElse(""),
            Json.text(error, "errorMessage").orElse(""),
            errorDocument));
  }

  /** Fails with an error document in the format that Lambda itself uses. */
  void failAs(String type, String message) {
    JsonObject error = new JsonObject();
    error.addProperty("errorType", type);
    error.addProperty("errorMessage", "RequestId: " + requestId + " Error: " + message);
    failWith(error.toString());
  }
}
