package vaultsnapshot.core.tasks;

import java.time.Duration;

/** Waits between two attempts. Tests replace it, so that they don't wait. */
@FunctionalInterface
public interface Sleeper {
  void sleep(Duration duration) throws InterruptedException;
}
