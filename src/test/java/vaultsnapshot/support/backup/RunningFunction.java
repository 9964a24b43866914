package vaultsnapshot.support.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.servers.function.FunctionProcess;
import vaultsnapshot.support.servers.function.InvocationResult;

/** A process that runs the function. */
public final class RunningFunction implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final String ERROR_TYPE = "vaultsnapshot.lambda.InvocationFailedException";

  private static final Duration OUTPUT_LIMIT = Duration.ofSeconds(30);

  private final FunctionProcess process;
  private int calls;

  RunningFunction(FunctionProcess process) {
    this.process = process;
  }

  public static RunningFunction start(FunctionOptions options) {
    return new RunningFunction(FunctionProcess.start(options));
  }

  /** Invokes the function, which must succeed. */
  public JsonObject answer(String event) {
    return json(invoke(event).successBody());
  }

  /** Invokes the function, which must fail, and returns the message. */
  public String failure(String event) {
    InvocationResult result = invoke(event);
    assertThat(result).isInstanceOf(InvocationResult.Failure.class);
    InvocationResult.Failure failure = (InvocationResult.Failure) result;
    assertThat(failure.type()).isEqualTo(ERROR_TYPE);
    assertThat(failure.message()).isNotBlank();
    return failure.message();
  }

  /**
   * Returns the metrics of the last invocation. Only call this if all invocations write metrics.
   */
  public JsonObject metrics() {
    Waiting.until(
        "metrics of " + calls + " invocations", OUTPUT_LIMIT, () -> documents().size() == calls);
    return newestMetrics();
  }

  /** Returns the last metrics in the output. {@link LoggedInvocation} waits for that output. */
  public JsonObject newestMetrics() {
    return documents().getLast();
  }

  public FunctionProcess process() {
    return process;
  }

  @Override
  public void close() {
    process.close();
  }

  private List<JsonObject> documents() {
    return process.output().stream()
        .flatMap(line -> Json.parseObject(line.text()).stream())
        .filter(line -> line.has("_aws"))
        .toList();
  }

  private InvocationResult invoke(String event) {
    calls++;
    return process.invoke(event, TIMEOUT);
  }

  private static JsonObject json(String body) {
    return Json.parseObject(body).orElseThrow(() -> new AssertionError("not JSON: " + body));
  }
}
