package vaultsnapshot.core.vault;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.tasks.Sleeper;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.vault.http.VaultException;

/** Retries a task after transient failures, with backoff. */
public final class Retries {
  /** Each snapshot request can make Vault read its whole database, so a run sends at most four. */
  public static final List<Duration> SNAPSHOT_DELAYS =
      List.of(Duration.ofSeconds(5), Duration.ofSeconds(15), Duration.ofSeconds(45));

  private final List<Duration> delays;
  private final InstantSource clock;
  private final Sleeper sleeper;
  private final Log log;
  private final Instant deadline;

  private int attempts = 1;

  public Retries(
      List<Duration> delays, InstantSource clock, Sleeper sleeper, Log log, Instant deadline) {
    this.delays = delays;
    this.clock = clock;
    this.sleeper = sleeper;
    this.log = log;
    this.deadline = deadline;
  }

  /** Returns the number of attempts so far, including the current one. */
  public int attempts() {
    return attempts;
  }

  /** Runs {@code supplier} until it succeeds, fails permanently, or no attempt or time is left. */
  public <T> T run(IoSupplier<T> supplier) throws IOException, InterruptedException {
    for (Duration baseDelay : delays) {
      Instant attemptStart = clock.instant();
      try {
        return supplier.get();
      } catch (ExplainedException failure) {
        Duration delay = delayAfter(failure, baseDelay);
        if (!failure.canRetry() || !hasTimeForRetry(attemptStart, delay)) {
          throw failure;
        }
        log.warn(
            "Attempt failed, retrying",
            failure,
            field("attempt", attempts),
            field("pauseMs", delay.toMillis()));
        attempts++;
        sleeper.sleep(delay);
      }
    }
    return supplier.get();
  }

  private static Duration delayAfter(Exception failure, Duration baseDelay) {
    // Add jitter, so that Lambda functions that failed at the same time don't all retry together.
    long percent = ThreadLocalRandom.current().nextLong(75, 126);
    Duration jittered = baseDelay.multipliedBy(percent).dividedBy(100);
    Duration retryAfter =
        failure instanceof VaultException vaultFailure ? vaultFailure.retryAfter() : Duration.ZERO;
    return retryAfter.compareTo(jittered) > 0 ? retryAfter : jittered;
  }

  /** Returns whether an attempt as long as the last one would end before the deadline. */
  private boolean hasTimeForRetry(Instant attemptStart, Duration delay) {
    Instant now = clock.instant();
    return now.plus(delay).plus(Duration.between(attemptStart, now)).isBefore(deadline);
  }
}
