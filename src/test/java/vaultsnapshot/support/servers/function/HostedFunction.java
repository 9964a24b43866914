package vaultsnapshot.support.servers.function;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Runs a function for LocalStack. It starts a new process if the previous one has ended. */
final class HostedFunction implements AutoCloseable {
  private final JsonObject function;
  private final UnaryOperator<FunctionOptions> connection;
  private Optional<FunctionProcess> process = Optional.empty();

  /**
   * Starts no process before the first invocation.
   *
   * @param function the function's settings, as {@code lambda_host.py} sends them
   * @param connection adds the options that connect the function to the local AWS
   */
  HostedFunction(JsonObject function, UnaryOperator<FunctionOptions> connection) {
    this.function = function;
    this.connection = connection;
  }

  /** Invokes the function and returns the result in the format that lambda_host.py reads. */
  synchronized JsonObject invoke(JsonObject request) {
    if (!process.map(FunctionProcess::isAlive).orElse(false)) {
      close();
      process = Optional.of(FunctionProcess.start(options()));
    }
    FunctionProcess running = process.orElseThrow();
    int earlierLines = running.output().size();
    InvocationResult result =
        running.invoke(
            request.get("event").getAsString(),
            Duration.ofSeconds(function.get("timeoutSeconds").getAsLong()),
            request.get("requestId").getAsString());
    List<OutputLine> lines = running.output();
    JsonObject answer = new JsonObject();
    answer.addProperty("failed", result instanceof InvocationResult.Failure);
    answer.addProperty("body", result.body());
    answer.addProperty(
        "log",
        lines.stream().skip(earlierLines).map(OutputLine::text).collect(Collectors.joining("\n")));
    return answer;
  }

  @Override
  public synchronized void close() {
    process.ifPresent(FunctionProcess::close);
    process = Optional.empty();
  }

  private FunctionOptions options() {
    return connection
        .apply(
            new FunctionOptions(
                Path.of(function.get("code").getAsString()),
                function.get("handler").getAsString(),
                variables("environment"),
                function.get("memoryMegabytes").getAsInt(),
                Optional.empty()))
        .withVariables(variables("ofLambda"));
  }

  private Map<String, String> variables(String name) {
    return function.getAsJsonObject(name).entrySet().stream()
        .collect(
            Collectors.toMap(Map.Entry::getKey, variable -> variable.getValue().getAsString()));
  }
}
