package vaultsnapshot.core.vault;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoRunnable;

/**
 * Tracks whether Vault accepted at least one write of a task that sends several. If such a task
 * fails, its exception describes only the last request, and doesn't show whether earlier requests
 * changed anything.
 */
public final class AcceptedWrites {
  private static final ThreadLocal<AcceptedWrites> WATCHING = new ThreadLocal<>();

  private boolean any;

  /**
   * Runs the task, and records whether any {@link DataApi} write or delete succeeds on the current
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

  static void add() {
    AcceptedWrites watching = WATCHING.get();
    if (watching != null) {
      watching.any = true;
    }
  }
}
