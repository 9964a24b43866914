package vaultsnapshot.core.vault;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import vaultsnapshot.core.tasks.IoSupplier;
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
  public static final ElectionWait REAL_TIME =
      new ElectionWait(InstantSource.system(), Thread::sleep);

  /** The time after which a command starts no further search. */
  public static final Duration CLI_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration CLI_DELAY = Duration.ofSeconds(1);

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

  /**
   * Retries only if the first search finds a cluster without a leader, so that the user hears of a
   * mistyped address or a sealed cluster at once. {@code onWait} runs once, when the wait begins.
   */
  public <T> T searchFromCli(IoSupplier<T> search, Runnable onWait)
      throws IOException, InterruptedException {
    Instant deadline = clock.instant().plus(CLI_TIMEOUT);
    try {
      return search.get();
    } catch (VaultException.NoLeader noLeader) {
      onWait.run();
    }
    while (true) {
      sleeper.sleep(CLI_DELAY);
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
