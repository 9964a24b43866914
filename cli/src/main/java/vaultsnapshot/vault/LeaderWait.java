package vaultsnapshot.vault;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.tasks.Sleeper;
import vaultsnapshot.core.vault.http.VaultException;

/** Repeats a command's search for the cluster's leader for as long as an election takes. */
public record LeaderWait(InstantSource clock, Sleeper sleeper) {
  public static final LeaderWait REAL_TIME = new LeaderWait(InstantSource.system(), Thread::sleep);

  /** The time after which a command starts no further search. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Duration DELAY = Duration.ofSeconds(1);

  /**
   * Retries only if the first search finds a cluster without a leader, so that the user hears of a
   * mistyped address or a sealed cluster at once. {@code onWait} runs once, when the wait begins.
   */
  public <T> T search(IoSupplier<T> search, Runnable onWait)
      throws IOException, InterruptedException {
    Instant deadline = clock.instant().plus(TIMEOUT);
    try {
      return search.get();
    } catch (VaultException.NoLeader noLeader) {
      onWait.run();
    }
    while (true) {
      sleeper.sleep(DELAY);
      try {
        return search.get();
      } catch (VaultException failure) {
        if (!failure.canRetry() || !clock.instant().isBefore(deadline)) {
          throw failure;
        }
      }
    }
  }
}
