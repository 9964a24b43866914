package vaultsnapshot.recovery.tasks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.vault.ConcurrencyLimit;

/** Runs calls on a small thread pool, because requests mostly wait for the server. */
public final class ParallelCalls {
  /** The default number of concurrent calls, most of which are requests to Vault. */
  public static final int DEFAULT_THREADS = ConcurrencyLimit.DEFAULT_PARALLELISM;

  private final ExecutorService executor;
  private final CompletionService<Boolean> completionService;

  /** Adding a call blocks above this number, which limits the memory of queued calls. */
  private final int maxPending;

  private int pendingCount;

  private ParallelCalls(int threadCount) {
    this.executor = Executors.newFixedThreadPool(threadCount);
    this.completionService = new ExecutorCompletionService<>(executor);
    this.maxPending = threadCount + 2 * DEFAULT_THREADS; // Running calls, plus a fixed-size queue.
  }

  /** Runs the producer and awaits its calls. If one fails, interrupts the others and throws. */
  public static void run(IoConsumer<ParallelCalls> producer)
      throws IOException, InterruptedException {
    run(DEFAULT_THREADS, producer);
  }

  public static void run(int threadCount, IoConsumer<ParallelCalls> producer)
      throws IOException, InterruptedException {
    ParallelCalls calls = new ParallelCalls(threadCount);
    try {
      producer.accept(calls);
      calls.awaitAll();
    } finally {
      calls.executor.shutdownNow();
      // Wait for running calls, so that nothing is written after the caller reports its result.
      calls.executor.close();
    }
  }

  /** Returns each input's result. See {@link #forEachInOrder}. */
  public static <T, R> List<R> map(int threadCount, Collection<T> inputs, IoFunction<T, R> call)
      throws IOException, InterruptedException {
    List<R> results = new ArrayList<>();
    forEachInOrder(threadCount, inputs, call, results::add);
    return results;
  }

  /** Returns the inputs that pass a test. See {@link #forEachInOrder}. */
  public static <T> List<T> filter(
      int threadCount, Collection<T> inputs, IoFunction<T, Boolean> test)
      throws IOException, InterruptedException {
    List<T> passed = new ArrayList<>();
    forEachInOrder(
        threadCount,
        inputs,
        input -> test.apply(input) ? List.of(input) : List.<T>of(),
        passed::addAll);
    return passed;
  }

  /**
   * Runs a call for each input, and passes the results to {@code receiver} on this thread, in the
   * order of the inputs. Like a loop, it throws the failure of the first input that has one. Later
   * calls may have run by then, so use it only for reads.
   */
  public static <T, R> void forEachInOrder(
      int threadCount, Collection<T> inputs, IoFunction<T, R> call, IoConsumer<R> receiver)
      throws IOException, InterruptedException {
    run(
        threadCount,
        calls -> {
          List<Future<R>> results = new ArrayList<>();
          inputs.forEach(input -> results.add(calls.executor.submit(() -> call.apply(input))));
          for (Future<R> result : results) {
            receiver.accept(IoSupplier.await(result));
          }
        });
  }

  /**
   * Blocks while too many calls are pending, and throws if an earlier one failed. Only the
   * producer's thread may add calls.
   */
  public void add(IoRunnable call) throws IOException, InterruptedException {
    awaitPendingAtMost(maxPending);
    pendingCount++;
    completionService.submit(() -> {
      call.run();
      return true;
    });
  }

  /** Waits for the calls that were added so far, and throws if one has failed. */
  public void awaitAll() throws IOException, InterruptedException {
    awaitPendingAtMost(0);
  }

  /** Also checks all finished calls, so that a failure is thrown before many more calls start. */
  private void awaitPendingAtMost(int allowedPending) throws IOException, InterruptedException {
    Future<Boolean> finishedCall;
    while ((finishedCall =
            pendingCount > allowedPending ? completionService.take() : completionService.poll())
        != null) {
      pendingCount--;
      IoSupplier.await(finishedCall);
    }
    // poll() ignores Ctrl-C, and so does take() if a call ends at the same moment.
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
