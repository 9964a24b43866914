package vaultsnapshot.core.vault;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.http.VaultException;

/** Waits until a server is ready. */
public final class Polling {
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private Polling() {}

  /**
   * Returns whether the condition became true within the limit. Vault's errors mean "not yet",
   * because servers refuse requests while they start, elect a leader or apply a snapshot.
   */
  public static boolean until(Duration limit, Task<Boolean> condition)
      throws IOException, InterruptedException {
    Instant deadline = Instant.now().plus(limit);
    while (Instant.now().isBefore(deadline)) {
      try {
        if (condition.run()) {
          return true;
        }
      } catch (VaultException notReady) {
        // The next attempt asks again.
      }
      Thread.sleep(INTERVAL);
    }
    return false;
  }
}
