package vaultsnapshot.core.tasks;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import vaultsnapshot.core.errors.ExplainedException;

/** Work that can block, and returns a result or fails. */
@FunctionalInterface
public interface IoSupplier<T> {
  T get() throws IOException, InterruptedException;

  /**
   * Returns empty if the supplier throws an {@code ExplainedException} that a retry can't fix, such
   * as a missing permission. All other failures are rethrown.
   */
  static <T> Optional<T> emptyOnPermanentFailure(IoSupplier<T> supplier)
      throws IOException, InterruptedException {
    try {
      return Optional.of(supplier.get());
    } catch (ExplainedException failure) {
      if (failure.canRetry()) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  /** Waits for work on another thread, and returns its result or rethrows its exception. */
  static <T> T await(Future<T> task) throws IOException, InterruptedException {
    try {
      return task.get();
    } catch (ExecutionException wrapper) {
      switch (wrapper.getCause()) {
        case IOException ioFailure -> throw ioFailure;
        case InterruptedException interrupted -> throw interrupted;
        case RuntimeException bug -> throw bug;
        case Error error -> throw error;
        case null, default -> throw new IllegalStateException(wrapper);
      }
    }
  }

  /**
   * Like {@link #await}, but reports an interrupt as a read of a file does, for code that can only
   * throw an {@code IOException}.
   */
  static <T> T awaitInStream(Future<T> task) throws IOException {
    try {
      return await(task);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ClosedByInterruptException();
    }
  }

  /**
   * Caches the first successful result. Concurrent calls share one run of the supplier, including
   * its failure, so that they don't each wait for the same timeout.
   */
  static <T> IoSupplier<T> memoize(IoSupplier<T> supplier) {
    AtomicReference<FutureTask<T>> current = new AtomicReference<>(new FutureTask<>(supplier::get));
    return () -> {
      FutureTask<T> attempt = current.get();
      attempt.run(); // Does nothing if any thread has already started it.
      if (attempt.state() == Future.State.FAILED) {
        current.compareAndSet(attempt, new FutureTask<>(supplier::get));
      }
      return await(attempt);
    };
  }
}
