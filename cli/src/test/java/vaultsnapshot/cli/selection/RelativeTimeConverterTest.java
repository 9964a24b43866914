package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.Seed;

final class RelativeTimeConverterTest {
  private static final Instant NOW = Instant.parse("2026-11-24T19:00:00Z");
  private final RelativeTimeConverter converter = new RelativeTimeConverter(() -> NOW);

  @Test
  void anyAgeSelectsThatLongAgo() {
    Random random = Seed.random();
    for (int i = 0; i < 200; i++) {
      long count = random.nextInt(1_000_000);
      Map.of("m", 60, "h", 3600, "d", 86_400, "w", 604_800)
          .forEach((unit, seconds) ->
              assertThat(SnapshotSelector.parseAsOfTime(converter.convert(count + unit)))
                  .contains(NOW.minusSeconds(count * seconds)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"newest", "2h-before", "2", "h", "2026-11-22", "./2h"})
  void otherArgumentsAreUnchanged(String argument) {
    assertThat(converter.convert(argument)).isEqualTo(argument);
  }

  @Test
  void existingFileWins() throws IOException {
    // Only a file in the working directory can be mistaken for an age.
    Path file = Files.write(Path.of("000002h"), new byte[0]);
    try {
      assertThat(converter.convert("000002h")).isEqualTo("000002h");
    } finally {
      Files.delete(file);
    }
  }
}
