package vaultsnapshot.recovery.tasks;

import java.io.IOException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultClient;

/**
 * Runs calls on a small thread pool. This speeds up requests, which spend most of their time
 * waiting for the server.
 */
public final class ParallelCalls {
  /** The default number of concurrent calls, most of which are requests to Vault. */
  public static final int DEFAULT_THREADS = VaultClient.DEFAULT_PARALLELISM;

  private final ExecutorService threads;
  private final CompletionService<Boolean> results;

  /**
   * The number of unfinished calls above which adding a call blocks. This limits the memory of
   * queued calls.
   */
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
   * @throws IOException if a call failed. The remaining calls are then interrupted
   */
  public static void run(Receiver<ParallelCalls> source) throws IOException, InterruptedException {
    run(DEFAULT_THREADS, source);
  }

  /**
   * Runs the calls that {@code source} adds, at most {@code threads} at a time, and waits for all
   * of them.
   */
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
   * Waits until at most {@code others} calls are unfinished. Also checks every call that has
   * already finished, so that a failure is thrown before many more calls start.
   */
  private void awaitAllBut(int others) throws IOException, InterruptedException {
    Future<Boolean> done;
    while ((done = pending > others ? results.take() : results.poll()) != null) {
      pending--;
      Task.await(done);
    }
  }
}
