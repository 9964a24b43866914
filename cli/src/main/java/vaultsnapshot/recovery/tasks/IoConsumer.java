package vaultsnapshot.recovery.tasks;

import java.io.IOException;

/** Receives values, one at a time. Unlike a {@code Consumer}, it can block and fail. */
@FunctionalInterface
public interface IoConsumer<T> {
  void accept(T value) throws IOException, InterruptedException;
}
