package vaultsnapshot.core.vault.http;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Decides whether and when to retry a request that a rate limit quota has rejected. Vault doesn't
 * process a request that it rejects with 429, so retrying is always safe.
 */
public final class RateLimitWait {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

  /** The time reserved before the deadline for the last attempt's response. */
  private static final Duration LAST_TRY = Duration.ofSeconds(1);

  private final Duration limit;
  private final Predicate<URI> isBlocked;
  private final Runnable onFirstWait;
  private final AtomicBoolean hasWaited = new AtomicBoolean();

  /**
   * Whether a request has waited for the whole time limit without success. From then on, rejected
   * requests fail at once, so that thousands of them don't each wait as long.
   */
  private volatile boolean hasTimedOut;

  /**
   * Creates a retry policy that all requests of a client share.
   *
   * @param limit how long one request may keep retrying
   * @param isBlocked the check whether a node's quota lets no request through at all, as during a
   *     pause, so that waiting is pointless. It is only called until a request has waited for the
   *     first time
   * @param onFirstWait runs once, before the first wait of any request
   */
  public RateLimitWait(Duration limit, Predicate<URI> isBlocked, Runnable onFirstWait) {
    this.isBlocked = isBlocked;
    this.limit = limit;
    this.onFirstWait = onFirstWait;
  }

  public static RateLimitWait none() {
    return upTo(Duration.ZERO);
  }

  public static RateLimitWait upTo(Duration limit) {
    return new RateLimitWait(limit, _ -> false, () -> {});
  }

  boolean hasWaited() {
    return hasWaited.get();
  }

  /** Returns whether to retry a request that has just received a 429. */
  boolean shouldRetry(URI node, Instant firstTry, Instant deadline) {
    Instant now = Instant.now();
    if (!now.isBefore(firstTry.plus(limit))) {
      hasTimedOut = true;
    }
    return !hasTimedOut
        && now.plus(nextDelay(firstTry)).plus(LAST_TRY).isBefore(deadline)
        && (hasWaited.get() || !isBlocked.test(node));
  }

  void sleepBeforeRetry(Instant firstTry) throws InterruptedException {
    if (!hasWaited.getAndSet(true)) {
      onFirstWait.run();
    }
    Thread.sleep(nextDelay(firstTry));
  }

  /**
   * Returns the delay before the next retry. It grows with the time already waited, because the
   * server logs every rejected request.
   */
  private static Duration nextDelay(Instant firstTry) {
    long waited = Duration.between(firstTry, Instant.now()).toMillis();
    return Duration.ofMillis(
        Math.clamp(waited / 4, FIRST_PAUSE.toMillis(), LONGEST_PAUSE.toMillis()));
  }
}
