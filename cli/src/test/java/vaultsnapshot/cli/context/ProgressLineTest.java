package vaultsnapshot.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.commands.Contexts;

final class ProgressLineTest {
  private Instant now = Instant.parse("2026-12-01T00:00:00Z");

  @Test
  void logShowsHowManyOfHowManyTwiceAMinute() {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(log, true, UTF_8);
    ProgressLine progress =
        new ProgressLine(
            Contexts.of(Map.of(), InputStream.nullInputStream(), err, err, false, () -> now));

    for (int done = 1; done <= 5; done++) {
      progress.showEntryCount("Writing", done, Optional.of(5));
      now = now.plusSeconds(10);
    }

    assertThat(log.toString(UTF_8)).isEqualTo("Writing: 1 of 5 entries\nWriting: 4 of 5 entries\n");
  }
}
