package vaultsnapshot.core.vault.http;

import java.time.Duration;
import java.time.Instant;

/**
 * How long requests wait for a rate limit quota. Vault hasn't processed a request that it answers
 * with 429, so each can be repeated.
 */
public final class RateLimitWait {
  static final Duration PAUSE = Duration.ofMillis(250);

  /** The last try needs time for its answer. */
  private static final Duration LAST_TRY = Duration.ofSeconds(2);

  private final Duration limit;

  /** After one request has waited in vain, thousands of others needn't. */
  private volatile boolean wasInVain;

  private RateLimitWait(Duration limit) {
    this.limit = limit;
  }

  public static RateLimitWait none() {
    return upTo(Duration.ZERO);
  }

  public static RateLimitWait upTo(Duration limit) {
    return new RateLimitWait(limit);
  }

  /** Returns whether to repeat a request that has just got the answer 429. */
  boolean repeats(Instant firstTry, Instant deadline) {
    Instant now = Instant.now();
    if (!now.isBefore(firstTry.plus(limit))) {
      wasInVain = true;
    }
    return !wasInVain && now.plus(LAST_TRY).isBefore(deadline);
  }
}
