package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class InvocationDeadlinesTest {
  private static final Instant NOW = Instant.parse("2026-11-23T02:00:00Z");

  @Test
  void longRunKeepsThirtySecondsForCleanUp() {
    InvocationDeadlines deadline = InvocationDeadlines.of(NOW, Duration.ofMinutes(15));
    assertThat(deadline.workDeadline()).isEqualTo(NOW.plusSeconds(870));
    assertThat(deadline.cleanUpDeadline()).isEqualTo(NOW.plusMillis(892_500));
  }

  @Test
  void shortRunKeepsAQuarterForCleanUp() {
    InvocationDeadlines deadline = InvocationDeadlines.of(NOW, Duration.ofMinutes(1));
    assertThat(deadline.workDeadline()).isEqualTo(NOW.plusSeconds(45));
    assertThat(deadline.cleanUpDeadline()).isEqualTo(NOW.plusMillis(56_250));
  }
}
