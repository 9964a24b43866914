package vaultsnapshot.core.tasks;

import java.io.IOException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Sends a few requests at a time, because most of their time is waiting for the server. */
public final class ParallelCalls {
  private static final int THREADS = 8;

  /** Limits the memory for calls that wait for a thread. */
  private static final int MAX_PENDING = 3 * THREADS;

  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final CompletionService<Boolean> results = new ExecutorCompletionService<>(threads);
  private int pending;

  private ParallelCalls() {}

  /**
   * Runs the calls that {@code source} adds, and waits for all of them.
   *
   * @throws IOException if one of them failed. The others are then interrupted
   */
  public static void run(Receiver<ParallelCalls> source) throws IOException, InterruptedException {
    ParallelCalls calls = new ParallelCalls();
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
  public void add(Step call) throws IOException, InterruptedException {
    awaitAllBut(MAX_PENDING);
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
    }
  }
}
