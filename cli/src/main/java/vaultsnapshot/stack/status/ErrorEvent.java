package vaultsnapshot.stack.status;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;

/**
 * A log event, in Lambda's JSON log format, that reports a failure.
 *
 * @param logStream the name of the log stream, which belongs to one instance of a function
 * @param message the error as one printable line
 */
record ErrorEvent(Instant time, String logStream, Source source, String message) {
  /** Who logged an event, from the least to the most informative. */
  enum Source {
    PLATFORM,
    RUNTIME,
    FUNCTION
  }

  /** The CloudWatch Logs filter pattern for the events that {@link #parse} accepts. */
  static final String FILTER_PATTERN =
      "{ $.level = \"ERROR\" || $.level = \"FATAL\" || $.record.status = \"timeout\" || $.record.status = \"error\" || $.record.status = \"failure\" }";

  /** The length at which a message is cut, because the runtime logs whole stack traces. */
  private static final int MAX_CHARACTERS = 4_000;

  /**
   * How far apart the events about one failure can be. The request ID can't group them, because
   * Lambda's retries, which are at least a minute apart, have the same ID.
   */
  private static final Duration SAME_FAILURE_WINDOW = Duration.ofSeconds(10);

  /** Parses a log event. Returns nothing if it reports no failure. */
  static Optional<ErrorEvent> parse(Instant time, String logStream, String text) {
    JsonObject line = Json.parseObject(text).orElseGet(JsonObject::new);
    // Only the invocation's report counts, not platform.initReport: after a failed start, Lambda
    // starts the function again within the invocation.
    if (Json.text(line, "type").orElse("").equals("platform.report")) {
      return describeReport(Json.objectOrEmpty(line, "record"))
          .map(message -> of(time, logStream, Source.PLATFORM, message));
    }
    if (!Json.text(line, "level").orElse("").matches("ERROR|FATAL")) {
      return Optional.empty();
    }
    Optional<String> functionError = Json.text(line, "error");
    if (functionError.isEmpty()) {
      return Optional.of(
          of(time, logStream, Source.RUNTIME, Json.text(line, "message").orElse(text)));
    }
    // The function logs its exception's class name first, which users don't need.
    String message =
        functionError.get().replaceFirst("^(Backup|Bucket|Explained|InvalidInput)Exception: ", "");
    return Optional.of(of(time, logStream, Source.FUNCTION, message));
  }

  private static Optional<String> describeReport(JsonObject report) {
    return switch (Json.text(report, "status").orElse("")) {
      case "timeout" -> Optional.of("Lambda stopped the function at its timeout.");
      case "error", "failure" ->
          Optional.of(
              "Lambda reported that the function failed%s."
                  .formatted(Json.text(report, "errorType").map(" with "::concat).orElse("")));
      default -> Optional.empty();
    };
  }

  private static ErrorEvent of(Instant time, String logStream, Source source, String text) {
    String line = TerminalText.escapeLine(text.strip().replaceAll("\\s+", " "));
    if (line.length() > MAX_CHARACTERS) {
      line = line.substring(0, MAX_CHARACTERS) + "... (shortened)";
    }
    return new ErrorEvent(time, logStream, source, line);
  }

  /**
   * Returns the event that best explains the newest failure. After the function has logged its
   * error, the Java runtime and Lambda report the same failure with less detail.
   */
  static Optional<ErrorEvent> explainNewestFailure(List<ErrorEvent> events) {
    return events.stream()
        .max(Comparator.comparing(ErrorEvent::time))
        .flatMap(lastEvent ->
            events.stream()
                .filter(event -> event.logStream().equals(lastEvent.logStream()))
                .filter(event -> event.time().plus(SAME_FAILURE_WINDOW).isAfter(lastEvent.time()))
                .max(Comparator.comparing(ErrorEvent::source).thenComparing(ErrorEvent::time)));
  }
}
