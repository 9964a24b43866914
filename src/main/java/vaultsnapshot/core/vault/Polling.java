package vaultsnapshot.core.vault;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import vaultsnapshot.core.tasks.Sleeper;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * Waits until a server is ready. Tests replace the clock and the sleeper, so that they don't wait.
 */
public record Polling(InstantSource clock, Sleeper sleeper) {
  public static final Polling REAL_TIME = new Polling(InstantSource.system(), Thread::sleep);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /**
   * Returns whether the condition became true within the limit. Vault's errors mean "not yet",
   * because servers refuse requests while they start, elect a leader or apply a snapshot.
   */
  public boolean until(Duration limit, Task<Boolean> condition)
      throws IOException, InterruptedException {
    Instant deadline = clock.instant().plus(limit);
    while (clock.instant().isBefore(deadline)) {
      try {
        if (condition.run()) {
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
