package vaultsnapshot.support.servers;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions. */
public final class Waiting {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private Waiting() {}

  /**
   * Waits until a condition is true.
   *
   * @param what describes the condition in the error message
   * @throws TestServerException if the condition isn't true in time
   */
  public static void until(String what, Duration limit, BooleanSupplier condition) {
    forValue(
        what, limit, () -> condition.getAsBoolean() ? Optional.of(Boolean.TRUE) : Optional.empty());
  }

  /** Waits until a supplier returns a value, and returns this value. */
  public static <T> T forValue(String what, Duration limit, Supplier<Optional<T>> supplier) {
    Instant deadline = Instant.now().plus(limit);
    while (true) {
      Optional<T> value = supplier.get();
      if (value.isPresent()) {
        return value.get();
      }
      if (Instant.now().isAfter(deadline)) {
        throw new TestServerException(
            "Timed out after " + limit.toSeconds() + " s. Waited for: " + what);
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new TestServerException("Interrupted while waiting for: " + what);
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }
}
