package vaultsnapshot.core.vault.http;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Decides whether and when to retry a request that a rate limit quota has rejected. Vault doesn't
 * process a request that its quotas reject, so retrying is always safe.
 */
public final class RateLimitWait {
  private static final Duration MIN_DELAY = Duration.ofMillis(250);
  private static final Duration MAX_DELAY = Duration.ofSeconds(2);

  /** The time reserved before the deadline for the last attempt's response. */
  private static final Duration LAST_TRY_RESERVE = Duration.ofSeconds(1);

  private final Duration maxWait;
  private final Predicate<URI> rejectsAll;
  private final Runnable onFirstWait;
  private final AtomicBoolean hasEverWaited = new AtomicBoolean();

  /**
   * Whether a request has waited for the whole time limit without success. From then on, rejected
   * requests fail at once, so that thousands of them don't each wait as long.
   */
  private volatile boolean hasTimedOut;

  /**
   * Concurrent requests compete for a quota, so one may lose several times while it admits others.
   */
  private volatile Instant lastAdmission = Instant.EPOCH;

  private volatile boolean isPauseRuledOut;

  /**
   * Creates a retry policy that all requests of a client share.
   *
   * @param maxWait how long a request may keep retrying while no rejected request gets through
   * @param rejectsAll the check whether a node's quota lets no request through at all, as during a
   *     pause, so that waiting is pointless. It costs a request, so it is skipped after the first
   *     wait. A pause that begins later then delays a request for up to {@code maxWait}
   * @param onFirstWait runs once, before the first wait of any request
   */
  public RateLimitWait(Duration maxWait, Predicate<URI> rejectsAll, Runnable onFirstWait) {
    this.rejectsAll = rejectsAll;
    this.maxWait = maxWait;
    this.onFirstWait = onFirstWait;
  }

  public static RateLimitWait none() {
    return upTo(Duration.ZERO);
  }

  public static RateLimitWait upTo(Duration maxWait) {
    return new RateLimitWait(maxWait, _ -> false, () -> {});
  }

  /** Notes that the cluster's quotas were read, and that none belongs to a pause. */
  public void ruleOutPause() {
    isPauseRuledOut = true;
  }

  boolean isPauseRuledOut() {
    return isPauseRuledOut;
  }

  boolean hasEverWaited() {
    return hasEverWaited.get();
  }

  /** Returns whether to retry a request that has just been rejected. */
  boolean decideOnRetry(URI node, Instant firstTryStart, Instant deadline) {
    Instant now = Instant.now();
    if (!now.isBefore(firstTryStart.plus(maxWait)) && !now.isBefore(lastAdmission.plus(maxWait))) {
      hasTimedOut = true;
    }
    return !hasTimedOut
        && now.plus(nextDelay(firstTryStart)).plus(LAST_TRY_RESERVE).isBefore(deadline)
        && (hasEverWaited.get() || !detectsPause(node));
  }

  private boolean detectsPause(URI node) {
    boolean isPaused = rejectsAll.test(node);
    if (isPaused) {
      // Another run has begun a pause since the quotas were read.
      isPauseRuledOut = false;
    }
    return isPaused;
  }

  /** Notes that a request that had been rejected has got its response. */
  void recordAdmission() {
    lastAdmission = Instant.now();
  }

  void sleepBeforeRetry(Instant firstTryStart) throws InterruptedException {
    if (!hasEverWaited.getAndSet(true)) {
      onFirstWait.run();
    }
    Thread.sleep(nextDelay(firstTryStart));
  }

  /** The delay grows with the time already waited, because Vault logs every rejection. */
  private static Duration nextDelay(Instant firstTryStart) {
    long millis = Duration.between(firstTryStart, Instant.now()).toMillis();
    return Duration.ofMillis(Math.clamp(millis / 4, MIN_DELAY.toMillis(), MAX_DELAY.toMillis()));
  }
}
