package vaultsnapshot.support;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Runs I/O where a checked exception can't be thrown, such as in a lambda or an initializer. */
public final class Unchecked {
  private Unchecked() {}

  @FunctionalInterface
  public interface Computation<T> {
    T compute() throws IOException;
  }

  @FunctionalInterface
  public interface Action {
    void run() throws IOException;
  }

  public static <T> T get(Computation<T> computation) {
    try {
      return computation.compute();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  public static void run(Action action) {
    try {
      action.run();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
