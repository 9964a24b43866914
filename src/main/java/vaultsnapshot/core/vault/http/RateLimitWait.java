package vaultsnapshot.core.vault.http;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * How long requests wait for a rate limit quota. Vault hasn't processed a request that it answers
 * with 429, so each can be repeated.
 */
public final class RateLimitWait {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

  /** The last try needs time for its answer. */
  private static final Duration LAST_TRY = LONGEST_PAUSE.plusSeconds(2);

  private final Duration limit;
  private final Runnable onFirstWait;
  private final AtomicBoolean hasWaited = new AtomicBoolean();

  /** After one request has waited in vain, thousands of others needn't. */
  private volatile boolean wasInVain;

  public RateLimitWait(Duration limit, Runnable onFirstWait) {
    this.limit = limit;
    this.onFirstWait = onFirstWait;
  }

  public static RateLimitWait none() {
    return upTo(Duration.ZERO);
  }

  public static RateLimitWait upTo(Duration limit) {
    return new RateLimitWait(limit, () -> {});
  }

  /** Returns whether to repeat a request that has just got the answer 429. */
  boolean repeats(Instant firstTry, Instant deadline) {
    Instant now = Instant.now();
    if (!now.isBefore(firstTry.plus(limit))) {
      wasInVain = true;
    }
    return !wasInVain && now.plus(LAST_TRY).isBefore(deadline);
  }

  /** The server logs each refused request, so the pauses grow. */
  void pause(Instant firstTry) throws InterruptedException {
    if (!hasWaited.getAndSet(true)) {
      onFirstWait.run();
    }
    long waited = Duration.between(firstTry, Instant.now()).toMillis();
    Thread.sleep(Math.clamp(waited / 4, FIRST_PAUSE.toMillis(), LONGEST_PAUSE.toMillis()));
  }
}
