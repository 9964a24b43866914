package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;

/** Recovers over a link that is slow enough for every possible request to be in flight. */
final class ParallelismIT {
  private static final List<String> SECRETS =
      IntStream.range(0, 40).mapToObj(i -> "kv/" + i).toList();

  @AutoClose private static OperatedCluster vault;
  private static String snapshot;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("kv", "kv1");
    SECRETS.forEach(path -> vault.write(path, "{'a':'b'}"));
    snapshot = vault.snapshot();
  }

  @ParameterizedTest
  @CsvSource({
    "recover kv/ --snapshot, '', 2, 8",
    "recover kv/ --snapshot, --parallelism=1, 1, 1",
    "undo, '', 2, 8",
    "undo, --parallelism=32, 9, 32"
  })
  void savedPlanIsAppliedWithTheLimit(String command, String option, int atLeast, int atMost) {
    vault.delete(SECRETS.toArray(String[]::new));
    String plan = vault.file("plan" + command.charAt(0) + atMost + ".json").toString();
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      vault
          .run(connection.cli(), List.of(), words(command, snapshot, "--out", plan))
          .assertExitCode(0);
      AtomicInteger most = connection.delay("kv/", atMost == 1 ? 10 : 300);

      vault
          .run(
              connection.cli(),
              List.of("yes"),
              words(command.split(" ", 2)[0], "--plan", plan, "--confirm", "127.0.0.1", option))
          .assertExitCode(0);

      assertThat(most).hasValueBetween(atLeast, atMost);
    }
    assertThat(SECRETS).allMatch(vault::has);
  }

  @Test
  void suggestedCommandsKeepTheLimit() {
    vault.write("kv/0", "{'a':'later'}");
    String plan = vault.file("limited.json").toString();

    assertThat(vault.undo(snapshot, "--out", plan, "--parallelism=2").assertExitCode(0).output())
        .containsPattern("undo --plan \\S+ --parallelism 2\n")
        .containsPattern("show \\S+\n");
    assertThat(vault.recover(snapshot, "kv/", "--parallelism=2").assertExitCode(0).output())
        .containsPattern("recover kv/ --overwrite .* --parallelism 2\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "65", "-1"})
  void numberOutsideTheRangeIsRefused(String number) {
    assertThat(vault.undo(snapshot, "--parallelism=" + number).assertExitCode(2).output())
        .contains("--parallelism must be from 1 to 64");
  }

  private static String[] words(String command, String... more) {
    return Stream.concat(Stream.of(command.split(" ")), Stream.of(more))
        .filter(word -> !word.isEmpty())
        .toArray(String[]::new);
  }
}
