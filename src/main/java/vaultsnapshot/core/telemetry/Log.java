package vaultsnapshot.core.telemetry;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;

/**
 * Writes log lines as JSON objects. Use it instead of Lambda's own logger, which would wrap each
 * object into a string.
 *
 * @param isPlainText whether to write only warnings and errors, as plain sentences instead of JSON
 */
public record Log(
    PrintStream out, InstantSource clock, List<LogField> context, boolean isPlainText) {
  enum Level {
    INFO,
    WARN,
    ERROR
  }

  /** The timestamp format of Lambda's own log lines. */
  private static final DateTimeFormatter TIMESTAMP_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

  /** Returns a log that writes to {@code out} and never closes it. */
  public static Log to(PrintStream out, InstantSource clock) {
    return new Log(out, clock, List.of(), /* isPlainText= */ false);
  }

  public static Log toTerminal(PrintStream out, InstantSource clock) {
    return new Log(out, clock, List.of(), /* isPlainText= */ true);
  }

  public Log withFields(LogField... fields) {
    return new Log(
        out, clock, Stream.concat(context.stream(), Stream.of(fields)).toList(), isPlainText);
  }

  public void info(String message, LogField... fields) {
    write(line(Level.INFO, message, fields));
  }

  /** Logs a problem that doesn't stop the run. */
  public void warn(String message, LogField... fields) {
    write(line(Level.WARN, message, fields));
  }

  public void warn(String message, Throwable failure, LogField... fields) {
    write(failureLine(Level.WARN, message, failure, fields));
  }

  /** Logs a failure that ends the run. Its message explains it, so the stack trace is omitted. */
  public void error(String message, Throwable failure, LogField... fields) {
    write(failureLine(Level.ERROR, message, failure, fields));
  }

  /** Logs a failure that may be a bug, with its stack trace. */
  public void errorWithStackTrace(String message, Throwable failure, LogField... fields) {
    JsonObject line = failureLine(Level.ERROR, message, failure, fields);
    line.addProperty("stack", FailureText.formatStackTrace(failure));
    write(line);
  }

  /**
   * Logs an exception with its stack trace if it indicates a bug, which is any exception but an
   * IOException. Use this where the caller already reports the exception's message in another way.
   */
  public void errorIfBug(String message, Exception failure) {
    if (!(failure instanceof IOException)) {
      errorWithStackTrace(message, failure);
    }
  }

  private JsonObject failureLine(
      Level level, String message, Throwable failure, LogField... fields) {
    JsonObject line = line(level, message, fields);
    line.addProperty(
        "error", isPlainText ? Failures.message(failure) : FailureText.formatCauseChain(failure));
    return line;
  }

  private JsonObject line(Level level, String message, LogField... fields) {
    JsonObject line = startLine(level);
    line.addProperty("message", message);
    Stream.concat(context.stream(), Stream.of(fields))
        .forEach(field -> line.add(field.name(), field.value()));
    return line;
  }

  JsonObject startLine(Level level) {
    return Json.of("timestamp", TIMESTAMP_FORMAT.format(clock.instant()), "level", level.name());
  }

  /**
   * Writes a log line with a single call to the stream, because Lambda turns each call into a
   * separate log event. This also keeps the lines of several threads from interleaving.
   */
  void write(JsonObject line) {
    if (isPlainText && Json.text(line, "level").orElse("").equals(Level.INFO.name())) {
      return;
    }
    String text = isPlainText ? toWarningSentence(line) : line.toString();
    out.writeBytes((TerminalText.escapeLine(text) + "\n").getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  /**
   * Formats a warning or an error for a terminal. An explanation replaces the message, and is
   * followed by the fields in which callers give details.
   */
  private static String toWarningSentence(JsonObject line) {
    return Stream.of(
            line.has(LogField.EXPLANATION) ? LogField.EXPLANATION : "message",
            "error",
            "reason",
            "unknownContent")
        .flatMap(name -> Json.text(line, name).stream())
        .map(text -> text.replaceFirst("\\.$", ""))
        .collect(Collectors.joining(": ", "Warning: ", "."));
  }
}
