package vaultsnapshot.support.backup;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.function.InvocationResult;

/**
 * The result of an invocation with its log.
 *
 * @param receipt absent if the invocation failed
 * @param problems the failure's message and the log's warnings
 */
public record LoggedInvocation(Optional<JsonObject> receipt, List<String> problems) {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  public static LoggedInvocation by(RunningFunction function, String event) {
    String id = UUID.randomUUID().toString();
    InvocationResult result = function.process().invoke(event, LIMIT, id);
    // The output can arrive later than the result.
    Waiting.until(
        "the end of the invocation's log",
        LIMIT,
        () -> lines(function, id).anyMatch(LoggedInvocation::isLast));
    List<String> warnings =
        lines(function, id)
            .filter(line -> line.get("level").getAsString().equals("WARN"))
            .map(LoggedInvocation::text)
            .toList();
    return switch (result) {
      case InvocationResult.Success success ->
          new LoggedInvocation(Json.parseObject(success.body()), warnings);
      case InvocationResult.Failure failure ->
          new LoggedInvocation(
              Optional.empty(),
              Stream.concat(Stream.of(failure.message()), warnings.stream()).toList());
    };
  }

  public String status() {
    return receipt.map(json -> json.get("status").getAsString()).orElse("failed");
  }

  private static Stream<JsonObject> lines(RunningFunction function, String id) {
    return function.process().output().stream()
        .flatMap(line -> Json.parseObject(line.text()).stream())
        .filter(line -> Json.text(line, "requestId").equals(Optional.of(id)));
  }

  private static String text(JsonObject line) {
    return line.entrySet().stream()
        .map(field -> field.getValue().getAsString())
        .collect(Collectors.joining(" "));
  }

  private static boolean isLast(JsonObject line) {
    return line.get("level").getAsString().equals("ERROR")
        || line.get("message").getAsString().equals("Finished");
  }
}
