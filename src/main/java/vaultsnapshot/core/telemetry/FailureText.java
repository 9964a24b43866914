package vaultsnapshot.core.telemetry;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.Failures;

/** Formats failures for log lines. */
final class FailureText {

  /** Stays well below CloudWatch's limit of 256 KB for a log event. */
  private static final int MAX_STACK_CHARACTERS = 32_000;

  private static final Pattern LINE_BREAKS = Pattern.compile("\\s*[\\r\\n]+\\s*");

  private FailureText() {}

  /** Joins a failure, its causes and suppressed exceptions in one line, skipping repeated text. */
  static String formatCauseChain(Throwable failure) {
    StringBuilder text = new StringBuilder();
    for (Throwable cause : Failures.causeChain(failure)) {
      appendIfNew(text, text.isEmpty() ? "%s" : "; caused by %s", cause);
      for (Throwable suppressed : cause.getSuppressed()) {
        appendIfNew(text, " (also %s)", suppressed);
      }
    }
    return LINE_BREAKS.matcher(text).replaceAll(" ");
  }

  static String formatStackTrace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.getBuffer().length() <= MAX_STACK_CHARACTERS
        ? text.toString()
        : text.getBuffer().substring(0, MAX_STACK_CHARACTERS) + "... (shortened)";
  }

  private static void appendIfNew(StringBuilder text, String format, Throwable failure) {
    if (text.indexOf(Failures.message(failure)) < 0) {
      String type = failure.getClass().getSimpleName();
      String message = failure.getMessage();
      text.append(format.formatted(message == null ? type : type + ": " + message));
    }
  }
}
