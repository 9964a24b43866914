package vaultsnapshot.core.vault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.telemetry.Log;

final class RetriesTest {
  private static final Instant START = Instant.parse("2026-11-23T02:00:00Z");

  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final List<Duration> pauses = new ArrayList<>();
  private Instant now = START;
  private int attempts;

  @Test
  void temporaryFailureIsRepeatedAndLogged() throws Exception {
    Retries retries = retries(Duration.ofMinutes(15));

    assertThat(retries.run(() -> failFirst(1))).isEqualTo("done");

    assertThat(retries.attempts()).isEqualTo(2);
    assertThat(log.toString(UTF_8)).contains("reset 1", "\"attempt\":1");
  }

  @Test
  void pausesGrowUntilTheFourthAttempt() {
    Retries retries = retries(Duration.ofMinutes(15));

    assertThatThrownBy(() -> retries.run(() -> failFirst(9))).hasMessageEndingWith("reset 4");

    assertThat(pauses).hasSize(3);
    assertThat(pauses.get(0)).isBetween(Duration.ofMillis(3_750), Duration.ofMillis(6_250));
    assertThat(pauses.get(1)).isBetween(Duration.ofMillis(11_250), Duration.ofMillis(18_750));
    assertThat(pauses.get(2)).isBetween(Duration.ofMillis(33_750), Duration.ofMillis(56_250));
  }

  @Test
  void permanentFailureIsNotRepeated() {
    Retries retries = retries(Duration.ofMinutes(15));

    assertThatThrownBy(() ->
            retries.run(() -> {
              attempts++;
              throw new ExplainedException("denied");
            }))
        .hasMessage("denied");

    assertThat(attempts).isEqualTo(1);
  }

  @Test
  void attemptThatWouldMissTheDeadlineIsNotStarted() {
    Retries retries = retries(Duration.ofMinutes(10));

    assertThatThrownBy(() ->
            retries.run(() -> {
              attempts++;
              now = now.plus(Duration.ofMinutes(6));
              throw new DamagedArchiveException("reset");
            }))
        .hasMessageEndingWith("reset");

    assertThat(attempts).isEqualTo(1);
  }

  private Retries retries(Duration time) {
    return new Retries(
        Retries.SNAPSHOT_DELAYS,
        () -> now,
        pauses::add,
        Log.to(new PrintStream(log), () -> now),
        START.plus(time));
  }

  private String failFirst(int failures) throws IOException {
    attempts++;
    if (attempts <= failures) {
      throw new DamagedArchiveException("reset " + attempts);
    }
    return "done";
  }
}
