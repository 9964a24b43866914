package vaultsnapshot.core.telemetry;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
    return Failures.chain(failure).stream()
        .map(FailureText::withSuppressed)
        .collect(Collectors.joining("; caused by "));
  }

  /** Returns the stack trace, shortened if it is too long for a log event. */
  static String stack(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.getBuffer().length() <= MAX_STACK_CHARACTERS
        ? text.toString()
        : text.getBuffer().substring(0, MAX_STACK_CHARACTERS) + "... (shortened)";
  }

  private static String withSuppressed(Throwable failure) {
    StringBuilder text = new StringBuilder(typeAndMessage(failure));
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
