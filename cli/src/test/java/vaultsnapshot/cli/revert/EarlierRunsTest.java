package vaultsnapshot.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.Seed;

final class EarlierRunsTest {
  private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
  private static final String COMMAND = "vault-snapshot undo before.snap after.snap --paths paths";
  private static final String FILE =
      "Cluster ID: ours\nStarted: 2026-11-22T12:10:00.250Z\nPlanned paths: kv/a\n\nTo revert this run:\n  "
          + COMMAND
          + "\n";

  @TempDir private Path runs;
  private UndoSelection selection = selecting(Set.of(), Set.of());

  private static UndoSelection selecting(Set<FullPath> paths, Set<FullPath> lines) {
    return new UndoSelection("", paths, lines, Set.of(), Set.of(), Set.of(), DroppedPaths.NOTHING);
  }

  private List<String> adviceFor(String text) throws IOException {
    return adviceFor(text, Optional.empty());
  }

  private List<String> adviceFor(String text, Optional<Path> from) throws IOException {
    Files.writeString(Files.createDirectories(runs.resolve("run")).resolve("revert.txt"), text);
    return EarlierRuns.reminders(
        runs,
        new EarlierRuns.UndoScope("ours", NOON, NOON.plusSeconds(3600), from, selection),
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

  @ParameterizedTest
  @CsvSource({
    // planned, value of --path, is shown
    "kv/a, kv/a, true",
    "kv/a, kv, true",
    "kv/a, kv/b, false",
    "kv/ab, kv/a, false",
    "kv/, kv/a, true",
    "team/kv/a, team/kv/, true",
    "team/kv/a, kv/, false",
    "sys/mounts/kv/tune, kv/, true",
    "team/sys/auth/ldap/tune, team/auth/ldap, true",
    "sys/mounts/kv/tune, kv/a, false"
  })
  void showsOnlyRunsAtTheSelectedPaths(String planned, String typed, boolean isShown)
      throws IOException {
    savePlanned("{\"paths\":[\"%s\"]}".formatted(planned));
    selection = selecting(Set.of(new FullPath(typed)), Set.of());

    assertThat(adviceFor(FILE)).hasSize(isShown ? 1 : 0);
  }

  @Test
  void lineOfADeletedMountSelectsTheRunsInIt() throws IOException {
    savePlanned("{\"paths\":[\"kv/a\"]}");
    selection = selecting(Set.of(), Set.of(new FullPath("kv/")));

    assertThat(adviceFor(FILE)).hasSize(1);
  }

  @Test
  void showsARunWhosePathsAreUnknown() throws IOException {
    selection = selecting(Set.of(new FullPath("other/")), Set.of());
    assertThat(adviceFor(FILE)).as("a run of an earlier version").hasSize(1);

    savePlanned("{\"paths\":[\"kv");
    assertThat(adviceFor(FILE)).hasSize(1);
  }

  private void savePlanned(String json) throws IOException {
    Files.writeString(Files.createDirectories(runs.resolve("run")).resolve("planned.json"), json);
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
