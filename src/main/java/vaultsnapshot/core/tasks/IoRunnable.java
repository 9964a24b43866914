package vaultsnapshot.core.tasks;

import java.io.IOException;

/** A {@link IoSupplier} without a result. */
@FunctionalInterface
public interface IoRunnable {
  void run() throws IOException, InterruptedException;
}
