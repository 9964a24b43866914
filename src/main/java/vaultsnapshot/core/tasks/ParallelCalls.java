package vaultsnapshot.core.tasks;

import java.io.IOException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Sends a few requests at a time, because most of their time is waiting for the server. */
public final class ParallelCalls {
  /** More requests at once can trip a quota's block_interval, or exceed a gateway's connections. */
  public static final int DEFAULT_THREADS = 8;

  private final ExecutorService threads;
  private final CompletionService<Boolean> results;

  /** Limits the memory for calls that wait for a thread. */
  private final int maxPending;

  private int pending;

  private ParallelCalls(int count) {
    this.threads = Executors.newFixedThreadPool(count);
    this.results = new ExecutorCompletionService<>(threads);
    this.maxPending = count + 2 * DEFAULT_THREADS;
  }

  /**
   * Runs the calls that {@code source} adds, and waits for all of them.
   *
   * @throws IOException if one of them failed. The others are then interrupted
   */
  public static void run(Receiver<ParallelCalls> source) throws IOException, InterruptedException {
    run(DEFAULT_THREADS, source);
  }

  /** Like {@link #run(Receiver)}, with another number of calls at a time. */
  public static void run(int threads, Receiver<ParallelCalls> source)
      throws IOException, InterruptedException {
    ParallelCalls calls = new ParallelCalls(threads);
    try {
      source.accept(calls);
      calls.awaitAllBut(0);
    } finally {
      calls.threads.shutdownNow();
      // Wait for running calls, so that nothing is written after the caller reports its result.
      calls.threads.close();
    }
  }

  /**
   * Submits a call, and blocks while too many are pending.
   *
   * @throws IOException if an earlier call failed
   */
  public void add(IoRunnable call) throws IOException, InterruptedException {
    awaitAllBut(maxPending);
    pending++;
    results.submit(() -> {
      call.run();
      return true;
    });
  }

  /**
   * Waits until at most {@code others} calls are pending. Collects all finished results too, so
   * that no call begins long after a failure.
   */
  private void awaitAllBut(int others) throws IOException, InterruptedException {
    Future<Boolean> done;
    while ((done = pending > others ? results.take() : results.poll()) != null) {
      pending--;
      Task.await(done);
    }
  }
}
