package vaultsnapshot.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.Seed;

final class EarlierRunsTest {
  private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
  private static final String COMMAND = "vault-snapshot undo before.snap after.snap --paths paths";
  private static final String FILE =
      "Cluster ID: ours\nStarted: 2026-11-22T12:10:00.250Z\nPlanned paths: kv/a\n\nTo revert this run:\n  "
          + COMMAND
          + "\n";

  @TempDir private Path runs;

  private List<String> adviceFor(String text) throws IOException {
    return adviceFor(text, Optional.empty());
  }

  private List<String> adviceFor(String text, Optional<Path> from) throws IOException {
    Files.writeString(Files.createDirectories(runs.resolve("run")).resolve("revert.txt"), text);
    return EarlierRuns.between(
        runs,
        new EarlierRuns.Period("ours", NOON, NOON.plusSeconds(3600), from),
        /* withCommands= */ true);
  }

  @Test
  void quotesTheCommandHoweverTheFileWasSaved() throws IOException {
    for (String text : List.of(FILE, "\uFEFF" + FILE.replace("\n", " \r\n"))) {
      assertThat(adviceFor(text))
          .singleElement()
          .asString()
          .startsWith("If your run at 2026-11-22T12:10:00Z for kv/a was the mistake")
          .endsWith(":\n  " + COMMAND);
    }
  }

  @ParameterizedTest
  @CsvSource({"ours, theirs", "T12:10, T11:59", "T12:10, T13:01", "T12:10, noon"})
  void ignoresOtherClustersAndTimes(String part, String replacement) throws IOException {
    assertThat(adviceFor(FILE.replace(part, replacement))).isEmpty();
  }

  @Test
  void neverQuotesATruncatedCommand() throws IOException {
    for (int length = 0; length < FILE.length(); length++) {
      assertThat(adviceFor(FILE.substring(0, length)))
          .noneMatch(advice -> advice.contains("snapshot undo"));
    }
  }

  @Test
  void insertedCharactersStayText() throws IOException {
    Random random = Seed.random();
    for (int i = 0; i < 500; i++) {
      String text =
          new StringBuilder(FILE)
              .insert(random.nextInt(FILE.length()), (char) random.nextInt(0xa0))
              .toString();
      assertThat(adviceFor(text)).allMatch(advice -> advice.matches("\\P{Cc}*(\n  \\P{Cc}*)?"));
    }
  }

  @Test
  void ignoresTheRunWhoseBackupIsFrom() throws IOException {
    String text = FILE.replace("before.snap", "'/my runs/a/before.snap'");

    assertThat(adviceFor(text, Optional.of(Path.of("/my runs/b/../a/before.snap")))).isEmpty();
    assertThat(adviceFor(text, Optional.of(Path.of("/my runs/b/before.snap")))).hasSize(1);
  }
}
