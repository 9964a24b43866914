package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.tasks.Sleeper;
import vaultsnapshot.core.vault.http.VaultException;

/** A clock and a sleeper to poll with. Tests substitute both, so that they don't have to wait. */
public record PollTimer(InstantSource clock, Sleeper sleeper) {
  public static final PollTimer REAL_TIME = new PollTimer(InstantSource.system(), Thread::sleep);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /**
   * Returns whether the condition became true in time. A {@code VaultException} counts as "not
   * yet", because servers refuse requests while they start, elect a leader or apply a snapshot.
   */
  public boolean pollUntil(Duration timeout, IoSupplier<Boolean> condition)
      throws IOException, InterruptedException {
    Instant deadline = clock.instant().plus(timeout);
    while (clock.instant().isBefore(deadline)) {
      try {
        if (condition.get()) {
          return true;
        }
      } catch (VaultException notReady) {
        // Not ready yet, so keep polling.
      }
      sleeper.sleep(INTERVAL);
    }
    return false;
  }
}
