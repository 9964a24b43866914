package vaultsnapshot.programs.bench;

import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * Reads a secret again and again, as an application would, and notes how long it had to go without.
 */
final class ReadingClient implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 50;

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private long lastSuccessNanos = System.nanoTime();
  private long longestGapNanos;

  @SuppressWarnings("FutureReturnValueIgnored") // A read can't throw.
  ReadingClient(BaoApi api, String path) {
    thread.scheduleWithFixedDelay(
        () -> {
          if (api.statusOf(path).equals(Optional.of(200))) {
            noteSuccess();
          }
        },
        0,
        INTERVAL_MILLIS,
        TimeUnit.MILLISECONDS);
  }

  private synchronized void noteSuccess() {
    long now = System.nanoTime();
    longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
    lastSuccessNanos = now;
  }

  /** Returns the longest time without a successful read, which may still go on. */
  synchronized double longestGapSeconds() {
    return Math.max(longestGapNanos, System.nanoTime() - lastSuccessNanos) / 1e9;
  }

  @Override
  public void close() {
    thread.close();
  }
}
