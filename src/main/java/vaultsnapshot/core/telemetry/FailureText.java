package vaultsnapshot.core.telemetry;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.Failures;

/** Formats failures for log lines. */
final class FailureText {

  /** CloudWatch accepts log events of up to 256 KB. */
  private static final int MAX_STACK_CHARACTERS = 32_000;

  private static final Pattern LINE_BREAKS = Pattern.compile("\\s*[\\r\\n]+\\s*");

  private FailureText() {}

  /**
   * Returns types and messages of the failure and its causes on one line, each with its suppressed
   * failures in brackets.
   */
  static String chain(Throwable failure) {
    StringJoiner text = new StringJoiner("; caused by ");
    String outer = "";
    for (Throwable link : Failures.chain(failure)) {
      String message = Objects.requireNonNullElse(link.getMessage(), "");
      // A failure often quotes its cause, and one copy of a long message is enough.
      String description =
          outer.contains(message) ? link.getClass().getSimpleName() : typeAndMessage(link);
      text.add(withSuppressed(description, link));
      outer = message;
    }
    return text.toString();
  }

  /** Returns the stack trace, shortened if it is too long for a log event. */
  static String stack(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.getBuffer().length() <= MAX_STACK_CHARACTERS
        ? text.toString()
        : text.getBuffer().substring(0, MAX_STACK_CHARACTERS) + "... (shortened)";
  }

  private static String withSuppressed(String description, Throwable failure) {
    StringBuilder text = new StringBuilder(description);
    for (Throwable suppressed : failure.getSuppressed()) {
      text.append(" (also ").append(typeAndMessage(suppressed)).append(')');
    }
    return LINE_BREAKS.matcher(text).replaceAll(" ");
  }

  private static String typeAndMessage(Throwable failure) {
    String type = failure.getClass().getSimpleName();
    return failure.getMessage() == null ? type : type + ": " + failure.getMessage();
  }
}
