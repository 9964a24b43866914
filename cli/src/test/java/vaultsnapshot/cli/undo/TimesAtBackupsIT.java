package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;

/**
 * Types times that are close to a backup. Each backup runs ten seconds after the time in its name,
 * and one policy is deleted between each two of them. No test changes the cluster.
 */
@Tag("both-products-weekly")
final class TimesAtBackupsIT {
  private static final String DAY = "2025-12-24T";

  @AutoClose private static OperatedCluster vault;
  private static Map<String, String> variables;

  @BeforeAll
  static void haveIncidents() {
    vault = new OperatedCluster(1);
    variables = new HashMap<>(Buckets.newBucket("prod"));
    variables.putAll(vault.variables());
    List.of("a", "b", "c").forEach(name -> vault.putPolicy(name, "#"));
    vault.enable("kv", "kv1");
    vault.enable("secret", "kv2");
    vault.write("kv/db", "{'password':'retired'}");
    vault.putSecret("purged", "retired");

    backUp("13:00");
    vault.delete("sys/policies/acl/a");
    backUp("13:45");
    vault.delete("sys/policies/acl/b");
    backUp("14:00");
    vault.delete("sys/policies/acl/c");
    backUp("15:00");
    vault.write("kv/db", "{'password':'rotated'}");
    vault.delete("secret/metadata/purged");
  }

  private static void backUp(String minute) {
    String key = "prod/20251224T%s00Z.snap".formatted(minute.replace(":", ""));
    Map<String, String> metadata = Map.of("taken-at", DAY + minute + ":10.5Z");
    LocalAws.shared()
        .s3()
        .putObject(
            put -> put.bucket(variables.get("SNAPSHOT_BUCKET")).key(key).metadata(metadata),
            Path.of(vault.snapshot()));
  }

  private static String[] words(String command) {
    return command.replaceAll("(?<= )\\d\\d(:\\d\\d)+", DAY + "$0Z").split(" ");
  }

  private static Result script(String command) {
    return new CommandRunner(variables).answer(vault.keys(), words(command));
  }

  /** Returns the names of the policies that a plan for a person's review recreates. */
  private static String recreatedBy(String command) {
    Result result = script(command + " --json --out " + vault.file("plan.json"));
    List<String> paths = JsonPlan.of(result, 0).changes().keySet().stream().sorted().toList();
    return String.join(" ", paths).replace("sys/policies/acl/", "");
  }

  private static List<String> commandsIn(String output) {
    return PrintedCommand.allIn(output).stream()
        .map(command -> String.join(" ", command.arguments()))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "13:40 13:45, a b",
    "13:40 13:45:30, a b",
    "13:40 13:45:09, a",
    "13:40 13:45:00, a",
    "13:40 13:45:10, a",
    "13:40 13:44, a",
    "13:45:10 13:45, b"
  })
  void secondSnapshotIsTheFirstAfterTheEndUnlessATimeNamesIt(String times, String policies) {
    assertThat(recreatedBy("undo " + times)).isEqualTo(policies);
  }

  @Test
  void scriptNeedsNoReviewWithTheTimesThatListPrints() {
    assertThat(script("list").out()).contains(DAY + "13:00:10Z", DAY + "13:45:10Z");

    script("undo 13:00:10 13:45:10 --dry-run").assertExitCode(0);
    script("undo 13:00:10 13:45:00 --dry-run").assertExitCode(2);
    script("undo 13:00:10 13:45 --dry-run").assertExitCode(2);
  }

  @Test
  void startBeforeItsSnapshotIsRefusedWithBothChoicesAndWithoutKeys() {
    Result refusal = new CommandRunner(variables).onTerminal(List.of(), words("undo 14:00 14:05"));

    assertThat(refusal.assertExitCode(2).output()).doesNotContain("unseal key");
    List<String> commands = commandsIn(refusal.err());
    assertThat(commands)
        .containsExactly(
            "undo %s14:00:10Z %s14:05Z".formatted(DAY, DAY),
            "undo %s13:59:59Z %s14:05Z".formatted(DAY, DAY));
    assertThat(commands.stream().map(TimesAtBackupsIT::recreatedBy)).containsExactly("c", "b c");
  }

  @ParameterizedTest
  @CsvSource({"13:00 13:30, 13:00:10Z", "14:00 14:00:05, 13:59:59Z"})
  void refusalOmitsAChoiceThatWouldFail(String times, String start) {
    assertThat(commandsIn(script("undo " + times + " --dry-run").assertExitCode(2).err()))
        .singleElement()
        .asString()
        .startsWith("undo " + DAY + start);
  }

  @Test
  void otherCommandsStillSelectASnapshotByTheTimeInItsName() {
    assertThat(script("diff 13:45 14:00").assertExitCode(0).out())
        .isEqualTo("- sys/policies/acl/b\n");
  }

  @ParameterizedTest
  @CsvSource({"kv/db", "secret/purged"})
  void scriptDoesNotRevertAnUndatedChangeThatMayPrecedeItsStart(String path) {
    Result refusal = script("undo 15:30 --confirm 127.0.0.1 --path " + path).assertExitCode(2);

    assertThat(refusal.err()).contains("your start time", path, "--out plan.json");
    assertThat(vault.read("kv/db", "password")).isEqualTo("rotated");
    assertThat(vault.has("secret/data/purged")).isFalse();
    script("undo 15:00:10 --dry-run --path " + path).assertExitCode(0);
  }
}
