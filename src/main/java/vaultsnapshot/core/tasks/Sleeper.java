package vaultsnapshot.core.tasks;

import java.time.Duration;

/** Sleeps between two attempts. Tests substitute an implementation that returns at once. */
@FunctionalInterface
public interface Sleeper {
  void sleep(Duration duration) throws InterruptedException;
}
