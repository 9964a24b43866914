package vaultsnapshot.core.vault;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoRunnable;

/**
 * Tracks whether Vault accepted any write of a task that sends several. If the task fails, its
 * exception describes only the last request.
 */
public final class AcceptedWrites {
  private static final ThreadLocal<AcceptedWrites> WATCHING = new ThreadLocal<>();

  private boolean any;

  /** Runs the task, and watches the {@link DataApi} writes on this thread. */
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
