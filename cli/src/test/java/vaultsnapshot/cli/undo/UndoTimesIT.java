package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Terminal;

/**
 * Types the times of an incident, and not those of snapshots. These are from 12:23, 13:23, 14:23
 * and 15:23. Good work was done at 13:00, and the incident happened at 13:41.
 */
final class UndoTimesIT {
  private static final String DAY = "2025-12-24T";
  private static final InstantSource AT_15_40 =
      InstantSource.fixed(Instant.parse(DAY + "15:40:00Z"));

  @AutoClose private static OperatedCluster vault;
  private static Map<String, String> variables;

  @BeforeAll
  static void haveAnIncident() {
    vault = new OperatedCluster(1);
    variables = new HashMap<>(Buckets.newBucket("prod"));
    vault.enable("kv", "kv1");
    vault.write("kv/good", "{'a':'old'}");
    vault.write("kv/db", "{'a':'old'}");
    vault.write("sys/policies/acl/payments", "{'policy':'#'}");
    store("110000Z-before-upgrade");
    store("120000Z-before-upgrade");
    store("122300Z");
    vault.write("kv/good", "{'a':'new'}");
    store("132300Z");
    vault.delete("kv/db");
    store("135000Z-before-restore");
    store("142300Z");
    store("152300Z");
    variables.putAll(vault.variables());
  }

  @BeforeEach
  void repeatTheIncident() {
    vault.delete("kv/db", "kv/later");
  }

  private static void store(String name) {
    Buckets.put(variables, "prod/20251224T" + name + ".snap", Path.of(vault.snapshot()));
  }

  private static Result run(String command) {
    return run(command, InstantSource.system());
  }

  private static Result run(String command, InstantSource clock) {
    return run(new CommandRunner(variables, clock), command);
  }

  private static Result run(CommandRunner cli, String command) {
    return cli.answer(
        vault.keys(), command.replaceAll("(?<= )\\d\\d(:\\d\\d)+", DAY + "$0Z").split(" "));
  }

  @Test
  void scriptGetsTheCommandThatWorks(@TempDir Path folder) {
    String output = run("undo 13:23 13:45 --confirm 127.0.0.1").assertExitCode(2).output();

    assertThat(vault.has("kv/db")).isFalse();
    assertThat(output)
        .contains("the next snapshot is from 2025-12-24T14:23:00Z", "kv/db")
        .doesNotContain("before-restore");

    String file = folder.resolve("plan.json").toString();
    String printed = String.join(" ", PrintedCommand.allIn(output).getFirst().arguments());
    assertThat(printed).contains("13:23Z", "13:45Z");
    assertThat(run(printed.replace("plan.json", file)).assertExitCode(0).output())
        .contains("covers more time", "that no snapshot captured");
    run("undo --confirm 127.0.0.1 --plan " + file).assertExitCode(0);
    assertThat(vault.has("kv/db")).isTrue();
  }

  @Test
  void scriptsDryRunShowsThePlanThatOverrunsItsEndTime() {
    assertThat(run("undo 13:23 13:45 --dry-run").assertExitCode(2).output())
        .contains("+ kv/db", "No snapshot matches your end time");

    JsonPlan plan = JsonPlan.of(run("undo 13:23 13:45 --dry-run --json"), 2);
    assertThat(plan.changes()).containsEntry("kv/db", "create");
    assertThat(plan.json().get("error").toString())
        .contains("No snapshot matches your end time", "vault-snapshot undo " + DAY + "13:23Z");
    assertThat(Json.text(plan.result(), "status")).hasValue("not-started");
  }

  @Test
  void fullHoursDoNotTakeBackTheGoodWorkBefore() {
    assertThat(run("undo 13:00 14:00 --confirm 127.0.0.1").assertExitCode(2).output())
        .contains("kv/good", "--out plan.json");
    assertThat(vault.read("kv/good", "a")).isEqualTo("new");
  }

  @Test
  void terminalPlansUpToTheNextSnapshot() throws IOException, InterruptedException {
    Map<String, String> environment = new HashMap<>(LocalAws.shared().environment());
    environment.putAll(variables);
    Iterator<String> keys = vault.keys().iterator();

    String output =
        new Terminal(vault.file(""), environment)
            .run(
                "stty cols 200; %s undo %s13:40Z %s13:45Z"
                    .formatted(CommandLineProcess.inShell(LocalAws.shared()), DAY, DAY),
                screen -> {
                  return screen.endsWith("(127.0.0.1): ")
                      ? "127.0.0.1"
                      : screen.endsWith("(hidden): ") ? keys.next() : "";
                });

    assertThat(output)
        .containsSubsequence(
            "13:23:00 UTC",
            "to 2025-12-24 14:23:00 UTC",
            "+ kv/db",
            "covers more time",
            "Undone. Reverted 1 item");
    assertThat(vault.has("kv/db")).isTrue();
  }

  @Test
  void scriptDoesNotRevertAnOffboardingBeforeItsStart(@TempDir Path folder) {
    Map<String, String> other = new HashMap<>(vault.variables());
    other.putAll(Buckets.newBucket("prod"));
    vault.enable("auth/staff", "userpass");
    vault.write("auth/staff/users/leaver", "{'password':'p'}");
    Buckets.put(other, "prod/20251224T100000Z.snap", Path.of(vault.snapshot()));
    vault.delete("auth/staff/users/leaver");
    CommandRunner cli = new CommandRunner(other);
    String file = folder.resolve("plan.json").toString();

    for (String command : List.of("undo 10:30 --confirm 127.0.0.1", "undo 10:30 10:45 --dry-run")) {
      String refusal = run(cli, command).assertExitCode(2).err();
      assertThat(refusal).contains("your start time", "auth/staff/users/leaver");
      assertThat(PrintedCommand.allIn(refusal)).hasSize(1);
      String printed = String.join(" ", PrintedCommand.allIn(refusal).getFirst().arguments());
      run(cli, printed.replace("plan.json", file)).assertExitCode(0);
      assertThat(vault.has("auth/staff/users/leaver")).isFalse();
    }
    run(cli, "undo 10:00 --dry-run").assertExitCode(0);
    cli.onTerminal(vault.keys(), "undo", DAY + "10:30Z", "--dry-run").assertExitCode(0);
    run(cli, "undo --confirm 127.0.0.1 --plan " + file).assertExitCode(0);
    assertThat(vault.has("auth/staff/users/leaver")).isTrue();
    vault.delete("sys/auth/staff");
  }

  @Test
  void runningClusterIsOfferedWithAWarning() {
    vault.write("kv/later", "{'a':'b'}");

    assertThat(run("undo 13:23 15:45 --dry-run").assertExitCode(2).output())
        .contains("so the plan reaches up to now", "undo 2025-12-24T13:23Z 2025-12-24T15:45Z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"14:45", "14:23", "14:23:00", "2025-12-24"})
  void endThatLeavesNoDoubtGoesOn(String end) {
    assertThat(JsonPlan.of(run("undo 13:23 " + end + " --dry-run --json"), 0).changes())
        .containsEntry("kv/db", "create");
  }

  @Test
  void emptyPlanSaysThatTheSnapshotsInBetweenWereNotCompared() {
    Map<String, String> other = new HashMap<>(vault.variables());
    other.putAll(Buckets.newBucket("prod"));
    Buckets.put(other, "prod/20251224T100000Z.snap", Path.of(vault.snapshot()));
    vault.write("kv/brief", "{'a':'b'}");
    Buckets.put(other, "prod/20251224T110000Z.snap", Path.of(vault.snapshot()));
    vault.delete("kv/brief");
    Buckets.put(other, "prod/20251224T120000Z.snap", Path.of(vault.snapshot()));
    CommandRunner cli = new CommandRunner(other, InstantSource.system());

    assertThat(run(cli, "undo 10:00 12:00:00 --dry-run").assertExitCode(0).output())
        .containsOnlyOnce("1 snapshot between")
        .contains("'undo' without times");
    assertThat(run(cli, "undo 10:00 --dry-run").assertExitCode(0).output())
        .contains("2 snapshots between");
    assertThat(run(cli, "undo 10:00 12:00:00 --path kv/brief --dry-run").assertExitCode(2).output())
        .contains("nothing has changed", "1 snapshot between");
    assertThat(run(cli, "undo 10:00 11:00:00 --dry-run").assertExitCode(0).output())
        .doesNotContain("without times");
  }

  @Test
  void copiesOfASnapshotAreNotCountedAsSnapshotsInBetween(@TempDir Path history) throws Exception {
    for (String name : List.of("from", "between", "to")) {
      Path snapshot = Path.of(vault.snapshot());
      Files.copy(snapshot, history.resolve(name + "-1.snap"));
      Files.copy(snapshot, history.resolve(name + "-2.snap"));
      vault.write("kv/brief", "{'a':'b'}");
      vault.delete("kv/brief");
      // An archive's time has only whole seconds.
      Thread.sleep(1_100);
    }
    CommandRunner cli = new CommandRunner(vault.variables(), InstantSource.system());

    for (int copy = 1; copy <= 2; copy++) {
      String command =
          "undo %1$s/from-%2$d.snap %1$s/to-%2$d.snap --history %1$s --dry-run"
              .formatted(history, copy);
      assertThat(run(cli, command).assertExitCode(0).output()).contains("the 1 snapshot between");
    }
  }

  @Test
  void planWithChangesDoesNotMentionTheSnapshotsInBetween() {
    assertThat(run("undo 12:23 15:23:00 --dry-run").assertExitCode(0).output())
        .doesNotContain("without times");
  }

  @Test
  void oneSnapshotForBothEndsIsAWrongArgument() {
    assertThat(run("undo 13:23:00 13:23:00 --dry-run").assertExitCode(2).output())
        .contains("select the same snapshot");
  }

  @Test
  void diffNamesTheTimeThatItDoesNotCover() {
    String output = run("diff 13:40 13:45").assertExitCode(0).output();

    assertThat(output)
        .contains("between 2025-12-24T13:23:00Z and 2025-12-24T13:45:00Z aren't shown");
    assertThat(run(output.replaceFirst("(?s).*run:\n  vault-snapshot ([^\n]*).*", "$1")).out())
        .isEqualTo("- kv/db\n");
  }

  @Test
  void recoverSuggestsThePathOfAnItemWithThatName() {
    assertThat(run("recover policy/payments --dry-run").assertExitCode(3).output())
        .contains("Did you mean sys/policies/acl/payments?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "diff @",
        "diff 12:23 @",
        "kv list --snapshot @",
        "usage @",
        "list --limit 1 --from @"
      })
  void ageOrLabelSelectsASnapshot(String command) {
    assertThat(run(command.replace("@", "120m"), AT_15_40).assertExitCode(0).output())
        .contains("T132300Z.snap");
    assertThat(run(command.replace("@", "before-upgrade")).assertExitCode(0).output())
        .contains("2 snapshots have the label", "T120000Z-before-upgrade.snap");
    assertThat(run(command.replace("@", "2025-12-24-upgrade")).assertExitCode(2).output())
        .contains("Unknown snapshot");
  }

  @Test
  void suggestedCommandHasNoAgeThatWouldDrift() {
    assertThat(run("undo 120m 115m --dry-run", AT_15_40).assertExitCode(2).output())
        .containsPattern("undo 2025-12-24T13:4\\S+ 2025-12-24T13:4\\S+ --dry-run");
  }
}
