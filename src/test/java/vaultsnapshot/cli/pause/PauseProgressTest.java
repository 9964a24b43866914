package vaultsnapshot.cli.pause;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.terminal.CommandContext;

final class PauseProgressTest {
  @Test
  void lengthOfThePauseIsShownEveryTenSeconds() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream screen = new PrintStream(out, true, UTF_8);
    PauseProgress progress =
        new PauseProgress(
            new CommandContext(
                Map.of(),
                InputStream.nullInputStream(),
                screen,
                screen,
                false,
                InstantSource.system()));

    IntStream.range(0, 30).mapToObj(Duration::ofSeconds).forEach(progress::pausedFor);

    assertThat(out.toString(UTF_8).lines())
        .containsExactly(
            "Client requests have been paused for 10 s so far.",
            "Client requests have been paused for 20 s so far.");
  }
}
