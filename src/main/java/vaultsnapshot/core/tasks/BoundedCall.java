package vaultsnapshot.core.tasks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * Ends network calls and transfers at a deadline. Socket timeouts don't suffice: they restart with
 * every byte, and name resolution has none.
 */
public final class BoundedCall {
  /** How long to wait for an aborted call. It returns immediately unless it is in a DNS lookup. */
  private static final Duration MAX_ABORT_TIME = Duration.ofSeconds(5);

  private BoundedCall() {}

  /**
   * Runs {@code call} on another thread and waits for its result.
   *
   * @param abort closes the connection, so that the blocked call ends
   * @throws ExplainedException if the deadline passes before the call ends
   */
  public static <T> T run(Callable<T> call, Instant deadline, Runnable abort)
      throws IOException, InterruptedException {
    Duration left = Duration.between(Instant.now(), deadline);
    if (!left.isPositive()) {
      throw tooLate();
    }
    FutureTask<T> task = new FutureTask<>(call);
    // A platform thread, because hashing never blocks. On a single core, a virtual thread would
    // starve all others, such as the uploads.
    Thread thread = Thread.ofPlatform().daemon().name("bounded-call").start(task);
    boolean ended = false;
    try {
      ended = thread.join(left);
    } finally {
      if (!ended) {
        abort.run();
        thread.interrupt();
        thread.join(MAX_ABORT_TIME);
      }
    }
    if (!ended) {
      throw tooLate();
    }
    return Task.await(task);
  }

  private static ExplainedException tooLate() {
    return new ExplainedException(
        "the run timed out. If the snapshot is large, give the function more memory, which also makes it faster");
  }
}
