package vaultsnapshot.vault;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * Tracks what became of the writes of a task that sends several. If such a task fails, its
 * exception describes only the last request, and doesn't show whether earlier requests changed
 * anything.
 */
public final class AcceptedWrites {
  private static final ThreadLocal<AcceptedWrites> WATCHING = new ThreadLocal<>();

  private boolean any;
  private boolean anyUnknown;
  private boolean anyInFlight;
  private boolean anyOutdated;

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

  public boolean any() {
    return any;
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
  public boolean anyOutdated() {
    return anyOutdated;
  }

  static void addOutdated() {
    AcceptedWrites watching = WATCHING.get();
    if (watching != null) {
      watching.anyOutdated = true;
    }
  }

  static void add() {
    AcceptedWrites watching = WATCHING.get();
    if (watching != null) {
      watching.any = true;
    }
  }

  static void addFailed(VaultException failure) {
    AcceptedWrites watching = WATCHING.get();
    if (watching != null && failure.outcome() == VaultException.Outcome.UNKNOWN) {
      watching.anyUnknown = true;
      watching.anyInFlight |= !failure.isClientError();
    }
  }
}
