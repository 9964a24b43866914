package vaultsnapshot.core.errors;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Formats the messages of failures. */
public final class Failures {
  private Failures() {}

  /** Returns the message, or the type if there is none, as in exceptions of the JDK's channels. */
  public static String message(Throwable failure) {
    String message = failure.getMessage();
    return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
  }

  /** Returns the message with a period at its end. */
  public static String sentence(Exception failure) {
    String message = message(failure);
    return message.endsWith(".") ? message : message + ".";
  }

  /**
   * Returns a failure, followed by its causes. These can form a loop, so their number is limited.
   */
  public static List<Throwable> chain(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(10).toList();
  }
}
