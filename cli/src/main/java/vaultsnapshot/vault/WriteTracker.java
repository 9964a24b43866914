package vaultsnapshot.vault;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * Tracks what became of the writes of a task that sends several. If such a task fails, its
 * exception describes only the last request, and doesn't show whether earlier requests changed
 * anything.
 */
public final class WriteTracker {
  private static final ThreadLocal<WriteTracker> WATCHING = new ThreadLocal<>();

  private boolean anyAccepted;
  private boolean anyUnknown;
  private boolean anyInFlight;
  private boolean anyCasConflict;

  /**
   * Runs the task, and records the outcome of each {@link DataApi} write or delete on the current
   * thread meanwhile.
   */
  public void watch(IoRunnable task) throws IOException, InterruptedException {
    WATCHING.set(this);
    try {
      task.run();
    } finally {
      WATCHING.remove();
    }
  }

  public boolean anyAccepted() {
    return anyAccepted;
  }

  /** Returns whether a write failed in a way that leaves open whether Vault processed it. */
  public boolean anyUnknown() {
    return anyUnknown;
  }

  /**
   * Returns whether there are unknown writes, and a gateway has rejected each with a 4xx status. It
   * may have blocked only Vault's response, so a read must confirm that nothing changed.
   */
  public boolean wasRefusedByGateway() {
    return anyUnknown && !anyInFlight;
  }

  /** Returns whether a write may still be on its way, for example after a gateway's timeout. */
  public boolean anyInFlight() {
    return anyInFlight;
  }

  /** Returns whether check-and-set has refused a write. */
  public boolean anyCasConflict() {
    return anyCasConflict;
  }

  static void addCasConflict() {
    WriteTracker watching = WATCHING.get();
    if (watching != null) {
      watching.anyCasConflict = true;
    }
  }

  static void addAccepted() {
    WriteTracker watching = WATCHING.get();
    if (watching != null) {
      watching.anyAccepted = true;
    }
  }

  static void addFailed(VaultException failure) {
    WriteTracker watching = WATCHING.get();
    if (watching != null && failure.outcome() == VaultException.Outcome.UNKNOWN) {
      watching.anyUnknown = true;
      watching.anyInFlight |= !failure.isClientError();
    }
  }
}
