package vaultsnapshot.recovery.tasks;

import java.io.IOException;

/** Computes a result for a value. Unlike a {@code Function}, it can block and fail. */
@FunctionalInterface
public interface IoFunction<T, R> {
  R apply(T value) throws IOException, InterruptedException;
}
