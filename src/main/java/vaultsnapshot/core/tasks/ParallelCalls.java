package vaultsnapshot.core.tasks;

import java.io.IOException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Sends a few requests at a time, because most of their time is waiting for the server. */
public final class ParallelCalls {
  private static final int THREADS = 8;

  /** Limits the memory for calls that wait for a thread. */
  private static final int MAX_QUEUED = 2 * THREADS;

  private final IntSupplier maxThreads;
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(THREADS, THREADS, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
  private final CompletionService<Boolean> results = new ExecutorCompletionService<>(threads);
  private int pending;

  private ParallelCalls(IntSupplier maxThreads) {
    this.maxThreads = maxThreads;
  }

  /**
   * Runs the calls that {@code source} adds, and waits for all of them.
   *
   * @throws IOException if one of them failed. The others are then interrupted
   */
  public static void run(Receiver<ParallelCalls> source) throws IOException, InterruptedException {
    run(() -> THREADS, source);
  }

  /**
   * Like {@link #run(Receiver)}, but adds a thread for each finished call while {@code maxThreads}
   * allows it.
   */
  public static void run(IntSupplier maxThreads, Receiver<ParallelCalls> source)
      throws IOException, InterruptedException {
    ParallelCalls calls = new ParallelCalls(maxThreads);
    try {
      source.accept(calls);
      calls.awaitAllBut(0);
    } finally {
      calls.threads.shutdownNow();
      // Otherwise a write could still happen after the caller has reported the result.
      calls.threads.close();
    }
  }

  /**
   * Runs a call soon.
   *
   * @throws IOException if an earlier call failed
   */
  public void add(IoRunnable call) throws IOException, InterruptedException {
    awaitAllBut(Math.min(threads.getCorePoolSize(), maxThreads.getAsInt()) + MAX_QUEUED);
    pending++;
    results.submit(() -> {
      call.run();
      return true;
    });
  }

  /** Also takes the results that are ready, so that no call begins long after a failure. */
  private void awaitAllBut(int others) throws IOException, InterruptedException {
    Future<Boolean> done;
    while ((done = pending > others ? results.take() : results.poll()) != null) {
      pending--;
      Task.await(done);
      if (threads.getCorePoolSize() < maxThreads.getAsInt()) {
        threads.setMaximumPoolSize(threads.getCorePoolSize() + 1);
        threads.setCorePoolSize(threads.getMaximumPoolSize());
      }
    }
  }
}
