package vaultsnapshot.core.tasks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * Aborts network calls and transfers at a deadline. Socket timeouts aren't enough, because they
 * restart with every byte, and don't cover DNS lookups.
 */
public final class DeadlineCall {
  /** An aborted call ends immediately, unless it is in a DNS lookup. */
  private static final Duration MAX_ABORT_TIME = Duration.ofSeconds(5);

  private DeadlineCall() {}

  /**
   * Runs {@code call} on another thread and waits for its result.
   *
   * @param abort the action that unblocks the call by closing its connection. It runs if the
   *     deadline passes or the waiting thread is interrupted
   * @throws TimedOut if the deadline passes before the call ends
   */
  public static <T> T run(Callable<T> call, Instant deadline, Runnable abort)
      throws IOException, InterruptedException {
    Duration timeLeft = Duration.between(Instant.now(), deadline);
    if (!timeLeft.isPositive()) {
      throw new TimedOut();
    }
    FutureTask<T> task = new FutureTask<>(call);
    // Use a platform thread, because the call may spend a long time hashing a snapshot without
    // blocking. On a single core, a virtual thread that does so would starve the other virtual
    // threads, such as those that upload to S3.
    Thread thread = Thread.ofPlatform().daemon().name("bounded-call").start(task);
    boolean hasEnded = false;
    try {
      hasEnded = thread.join(timeLeft);
    } finally {
      if (!hasEnded) {
        abort.run();
        thread.interrupt();
        thread.join(MAX_ABORT_TIME);
      }
    }
    if (!hasEnded) {
      throw new TimedOut();
    }
    return IoSupplier.await(task);
  }

  /** The message suits a snapshot's transfer. Other Vault requests replace it. */
  public static final class TimedOut extends ExplainedException {
    private TimedOut() {
      super(
          "the run timed out. If the snapshot is large, give the function more memory, which also makes it faster");
    }
  }
}
