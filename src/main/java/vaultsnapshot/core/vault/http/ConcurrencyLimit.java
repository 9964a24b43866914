package vaultsnapshot.core.vault.http;

import java.time.Duration;

/** Decides how many reads and writes of data are in flight at once. */
final class ConcurrencyLimit {
  /** Over a slow link, requests spend nearly all their time in transit. */
  static final int DISTANT = 32;

  /** Near the cluster, more requests would only queue in the server. */
  private static final int NEARBY = 8;

  private static final int LOWEST = 2;
  private static final Duration DISTANT_ROUND_TRIP = Duration.ofMillis(10);

  /** Larger bodies fill the link, so more of them would only cost memory and risk timeouts. */
  private static final long LARGE_BYTES = 32 << 10;

  private int limit = DISTANT;
  private int inFlight;

  synchronized int current() {
    return limit;
  }

  /** Waits for a free slot. Returns the limit under which the request starts. */
  synchronized int acquire(long bodyBytes) throws InterruptedException {
    transferred(bodyBytes);
    while (inFlight >= limit) {
      wait();
    }
    inFlight++;
    return limit;
  }

  synchronized void release() {
    inFlight--;
    notifyAll();
  }

  synchronized void transferred(long bodyBytes) {
    if (bodyBytes > LARGE_BYTES) {
      limit = Math.min(limit, NEARBY);
    }
  }

  /** One fast response is enough, because none can be faster than the link. */
  synchronized void respondedIn(Duration time) {
    if (time.compareTo(DISTANT_ROUND_TRIP) < 0) {
      limit = Math.min(limit, NEARBY);
    }
  }

  /**
   * Halves the limit for the rest of the run, because applications share the quota. Requests that
   * were rejected together count once.
   *
   * @param startedUnder what {@link #acquire} returned
   */
  synchronized void rateLimited(int startedUnder) {
    limit = Math.clamp(startedUnder / 2, LOWEST, limit);
  }
}
