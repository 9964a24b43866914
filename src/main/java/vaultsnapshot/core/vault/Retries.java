package vaultsnapshot.core.vault;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Sleeper;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.vault.http.VaultException;

/** Retries a task after transient failures, with backoff. */
public final class Retries {
  /**
   * The delays between requests for a snapshot. Each request can make Vault read its whole
   * database, so a run sends at most four.
   */
  public static final List<Duration> FOR_SNAPSHOTS =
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

  /** Runs {@code task} until it succeeds, fails permanently, or no attempt or time is left. */
  public <T> T run(Task<T> task) throws IOException, InterruptedException {
    for (Duration pauseLength : delays) {
      Instant start = clock.instant();
      try {
        return task.run();
      } catch (ExplainedException failure) {
        Duration wait = waitAfter(failure, pauseLength);
        if (!failure.canRetry() || !hasTimeForAnother(start, wait)) {
          throw failure;
        }
        log.warn(
            "Attempt failed, retrying",
            failure,
            field("attempt", attempts),
            field("pauseMs", wait.toMillis()));
        attempts++;
        sleeper.sleep(wait);
      }
    }
    return task.run();
  }

  /**
   * Returns the delay before the next attempt: {@code pauseLength} with jitter, or Vault's
   * Retry-After if that is longer.
   */
  private static Duration waitAfter(Exception failure, Duration pauseLength) {
    // Add jitter, so that Lambda functions that failed at the same time don't all retry together.
    long percent = ThreadLocalRandom.current().nextLong(75, 126);
    Duration withJitter = pauseLength.multipliedBy(percent).dividedBy(100);
    Duration requested = failure instanceof VaultException busy ? busy.retryAfter() : Duration.ZERO;
    return requested.compareTo(withJitter) > 0 ? requested : withJitter;
  }

  /** Returns whether an attempt as long as the last one would end before the deadline. */
  private boolean hasTimeForAnother(Instant start, Duration wait) {
    Instant now = clock.instant();
    return now.plus(wait).plus(Duration.between(start, now)).isBefore(deadline);
  }
}
