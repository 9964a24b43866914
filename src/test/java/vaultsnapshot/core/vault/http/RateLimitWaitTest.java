package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class RateLimitWaitTest {
  private final Instant now = Instant.now();
  private final Instant deadline = now.plus(Duration.ofDays(2));
  private final RateLimitWait wait = RateLimitWait.upTo(Duration.ofDays(1));

  @Test
  void noRequestWaitsAfterOneHasWaitedInVain() {
    assertThat(wait.repeats(now, deadline)).isTrue();
    assertThat(wait.repeats(now.minus(Duration.ofDays(1)), deadline)).isFalse();
    assertThat(wait.repeats(now, deadline)).isFalse();
  }

  @Test
  void waitEndsBeforeTheDeadlineSoThatTheErrorNamesTheQuota() {
    assertThat(wait.repeats(now, now.plusSeconds(1))).isFalse();
    assertThat(RateLimitWait.none().repeats(now, deadline)).isFalse();
  }
}
