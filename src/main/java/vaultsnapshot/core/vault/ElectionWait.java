package vaultsnapshot.core.vault;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import vaultsnapshot.core.tasks.Sleeper;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * Repeats a search for the cluster's leader for as long as an election takes. Callers with a loop
 * or deadline of their own use {@link VaultClient#findActiveNode()} instead, so that waits don't
 * nest.
 */
public record ElectionWait(InstantSource clock, Sleeper sleeper) {
  private static final List<Duration> BACKUP_DELAYS =
      List.of(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(4),
          Duration.ofSeconds(8));

  /** Finds the active node. Retries every transient failure, because a backup runs unattended. */
  public ActiveNode findForBackup(VaultClient vault, Log log, Instant deadline)
      throws IOException, InterruptedException {
    try {
      return new Retries(BACKUP_DELAYS, clock, sleeper, log, deadline)
          .run(vault::findActiveNodeOrDiagnose);
    } catch (VaultException failure) {
      // Make the failure non-retryable, so that the transfer's retries don't repeat the wait.
      throw new VaultException(failure.getMessage(), failure);
    }
  }
}
