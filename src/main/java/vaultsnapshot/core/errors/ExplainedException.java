package vaultsnapshot.core.errors;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A failure that isn't a bug. The message says what failed, why, and what to do. It contains no
 * secret.
 */
public class ExplainedException extends IOException {
  private static final int MAX_LENGTH = 8_000;

  private final boolean canRetry;

  /** Creates a failure that another attempt can't fix. */
  public ExplainedException(String message) {
    this(message, /* canRetry= */ false, null);
  }

  /** Creates a failure that another attempt can't fix. */
  public ExplainedException(String message, Throwable cause) {
    this(message, /* canRetry= */ false, cause);
  }

  protected ExplainedException(String message, boolean canRetry, @Nullable Throwable cause) {
    super(shorten(message), cause);
    this.canRetry = canRetry;
  }

  /** Cuts out the middle of an overlong message, because its end says what to do. */
  private static String shorten(String message) {
    return message.length() <= MAX_LENGTH
        ? message
        : message.substring(0, MAX_LENGTH / 2)
            + " ... "
            + message.substring(message.length() - MAX_LENGTH / 2);
  }

  /** Returns whether another attempt can succeed, for example after a broken connection. */
  public final boolean canRetry() {
    return canRetry;
  }

  @Override
  public final String getMessage() {
    return Objects.requireNonNull(super.getMessage());
  }
}
