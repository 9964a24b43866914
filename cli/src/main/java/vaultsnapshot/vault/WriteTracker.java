package vaultsnapshot.vault;

import java.io.IOException;
import java.util.concurrent.FutureTask;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * Tracks what became of the writes of a task that sends several. If such a task fails, its
 * exception describes only the last request, and doesn't show whether earlier requests changed
 * anything.
 */
public final class WriteTracker {
  private static final ScopedValue<WriteTracker> CURRENT_TRACKER = ScopedValue.newInstance();

  private boolean hasAcceptedWrite;
  private boolean hasUnknownOutcome;
  private boolean mayHaveWriteInFlight;
  private boolean hasCasConflict;

  /** Tracks the task's {@link LogicalApi} writes and deletes on this thread. */
  public void runTracked(IoRunnable task) throws IOException, InterruptedException {
    // The future carries both checked exceptions out of the scope, whose call declares only one.
    FutureTask<Boolean> call =
        new FutureTask<>(() -> {
          task.run();
          return true;
        });
    ScopedValue.where(CURRENT_TRACKER, this).run(call);
    IoSupplier.await(call);
  }

  /** Outside {@link #runTracked}, a write gets a tracker that nobody reads. */
  private static WriteTracker current() {
    return CURRENT_TRACKER.orElse(new WriteTracker());
  }

  public boolean hasAcceptedWrite() {
    return hasAcceptedWrite;
  }

  /** Returns whether a write failed in a way that leaves open whether Vault processed it. */
  public boolean hasUnknownOutcome() {
    return hasUnknownOutcome;
  }

  /**
   * Returns whether the outcome is unknown only because of a gateway's 4xx. The gateway may have
   * blocked Vault's response instead of the request, so a read must confirm that nothing changed.
   */
  public boolean wasRefusedByGateway() {
    return hasUnknownOutcome && !mayHaveWriteInFlight;
  }

  /** Returns whether a write may still be on its way, for example after a gateway's timeout. */
  public boolean mayHaveWriteInFlight() {
    return mayHaveWriteInFlight;
  }

  public boolean hasCasConflict() {
    return hasCasConflict;
  }

  static void recordCasConflict() {
    current().hasCasConflict = true;
  }

  static void recordAcceptedWrite() {
    current().hasAcceptedWrite = true;
  }

  static void recordFailedWrite(VaultException failure) {
    WriteTracker tracker = current();
    if (failure.outcome() == VaultException.Outcome.UNKNOWN) {
      tracker.hasUnknownOutcome = true;
      tracker.mayHaveWriteInFlight |= !failure.isClientError(); // A 4xx ends the request.
    }
  }
}
