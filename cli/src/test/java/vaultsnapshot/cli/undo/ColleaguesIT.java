package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Terminal;

/** Colleagues write secrets before and after an incident, between the same two backups. */
@Tag("both-products-weekly")
final class ColleaguesIT {
  private static final String HOST = "127.0.0.1";
  private static final List<String> FOLDERS = List.of("overrun", "again", "minute");

  @AutoClose private static OperatedCluster vault;
  private static Map<String, String> variables;
  private static CommandRunner runner;
  private static Instant start;
  private static Instant end;

  private static Path firstSnapshot;

  @BeforeAll
  static void haveAnIncident() throws InterruptedException {
    vault = new OperatedCluster(1);
    variables = new HashMap<>(Buckets.newBucket("prod"));
    vault.enable("secret", "kv2");
    FOLDERS.forEach(folder ->
        Stream.of("/db", "/other").forEach(name -> vault.putSecret(folder + name, "right")));
    vault.putSecret("overrun/purged", "right");
    vault.putSecret("expiring/db", "right");
    vault.write("secret/metadata/expiring/db", "{'delete_version_after':'2s'}");
    Stream.of("fields/once", "app/db")
        .forEach(name ->
            vault.write("secret/data/" + name, "{'data':{'username':'web','password':'old'}}"));
    firstSnapshot = Path.of(vault.snapshot());
    nextSecond();
    backUp();
    nextSecond();
    start = nextSecond();
    FOLDERS.forEach(folder -> vault.putSecret(folder + "/db", "wrong"));
    Stream.of("fields/once", "app/db")
        .forEach(name -> vault.write("secret/data/" + name, "{'data':{'password':'old'}}"));
    vault.putSecret("expiring/db", "wrong");
    vault.delete("secret/metadata/overrun/purged");
    end = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    nextSecond();
    Stream.of("overrun/other", "again/db", "again/other")
        .forEach(name -> vault.putSecret(name, "later"));
    vault.write("secret/data/app/db", "{'data':{'password':'rotated'}}");
    nextSecond();
    backUp();
    variables.putAll(LocalAws.shared().environment());
    variables.putAll(vault.variables());
    runner = new CommandRunner(variables);
  }

  /** Typed times and the names of snapshots have whole seconds. */
  private static Instant nextSecond() throws InterruptedException {
    Thread.sleep(1_100);
    return Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }

  private static void backUp() {
    String key =
        new SnapshotName("prod", Instant.now().truncatedTo(ChronoUnit.SECONDS), Optional.empty())
            .key();
    Buckets.put(variables, key, Path.of(vault.snapshot()), vault.clusterId());
  }

  private static List<String> valuesIn(String folder) {
    return Stream.of("/db", "/other").map(name -> vault.getSecret(folder + name)).toList();
  }

  private static Result script(String command) {
    return runner.answer(vault.keys(), command.replaceFirst("^vault-snapshot ", "").split(" "));
  }

  private static Result atPrompt(String command, String... answers) {
    return vault.run(TestCommandLine.onTerminal(variables), List.of(answers), command.split(" "));
  }

  @Test
  void rowCountsTheWritesThatRecoverReverts() {
    JsonPlan plan =
        JsonPlan.of(
            script("recover secret/app/db secret/fields/once --dry-run --json --snapshot " + start),
            0);

    assertThat(plan.notes("secret/app/db"))
        .filteredOn(note -> note.is(SideEffect.REVERTS_WRITES))
        .singleElement()
        .satisfies(note ->
            assertThat(note.values()).hasSize(1 + (int) note.numberAt(0)).hasSizeGreaterThan(2));
    assertThat(plan.codes("secret/fields/once")).doesNotContain(SideEffect.REVERTS_WRITES);
    assertThat(
            script("recover secret/app/ --dry-run --snapshot " + start).assertExitCode(0).output())
        .doesNotContain("writes are reverted");
  }

  @Test
  void shortcutWithoutKeysCountsThemToo() {
    for (TestCommandLine cli :
        List.of(TestCommandLine.onTerminal(variables), new TestCommandLine(variables))) {
      cli.run(List.of(), "recover", "secret/app/db", "--snapshot", start.toString());

      assertThat(cli.out() + cli.err())
          .containsPattern("written \\d times since the recovered version .* are reverted");
    }
  }

  @Test
  void manualGetsOneFieldBack() throws IOException, InterruptedException {
    String page = Files.readString(Repository.file("docs/recover/fields-and-versions.md"));
    String commands =
        page.replaceFirst("(?s).*## Fields.*?```sh\n(.*?)```.*", "$1")
            .replace("./vault-snapshot", CommandLineProcess.inShell(LocalAws.shared()) + " < keys")
            .replace("--snapshot 2h", "--yes --snapshot " + start);
    Files.write(vault.file("keys"), vault.keys());

    String screen = new Terminal(vault.file(""), variables).run(commands, _ -> "");

    assertThat(vault.read("secret/data/app/db").get("data"))
        .as(screen)
        .isEqualTo(json("{'username':'web','password':'rotated'}"));
  }

  @Test
  void expiryAfterTheEndIsNotAColleaguesWrite() {
    String command = "undo %s %s --path secret/expiring/ --dry-run --json".formatted(start, end);

    assertThat(JsonPlan.of(atPrompt(command), 0).changes()).containsOnlyKeys("secret/expiring/db");
  }

  @Test
  void rotationAfterTheEndSurvivesEvenIfTheIncidentWroteTheSecret() {
    Result result = atPrompt("undo %s %s --path secret/again/".formatted(start, end), HOST);

    assertThat(result.assertExitCode(3).output()).contains("1 conflict. Kept 1 secret");
    assertThat(valuesIn("again")).containsExactly("later", "later");

    script(advice(result.out(), 0) + " --confirm " + HOST).assertExitCode(0);
    assertThat(valuesIn("again")).containsExactly("right", "later");
  }

  @Test
  void endWithoutSecondsIncludesThatMinute() {
    String minute = end.truncatedTo(ChronoUnit.MINUTES).toString().replace(":00Z", "Z");
    Instant earlier = start.minus(1, ChronoUnit.HOURS);
    Map<String, String> other = new HashMap<>(variables);
    other.putAll(Buckets.newBucket("prod"));
    String key = new SnapshotName("prod", earlier, Optional.empty()).key();
    Buckets.put(other, key, firstSnapshot, vault.clusterId());

    vault
        .run(
            TestCommandLine.onTerminal(other),
            List.of(HOST),
            "undo",
            earlier.toString(),
            minute,
            "--path=secret/minute/")
        .assertExitCode(0);

    assertThat(valuesIn("minute")).containsExactly("right", "right");
  }

  @Test
  void refusalOfAnUndatedChangeKeepsBothTimes() {
    String command = "undo %s %s --path secret/overrun/ --confirm %s".formatted(start, end, HOST);
    String refusal = script(command).assertExitCode(2).err();
    assertThat(refusal).contains("an offboarding: secret/overrun/purged.");
    assertThat(valuesIn("overrun")).containsExactly("wrong", "later");

    Path file = vault.file("plan.json");
    script(advice(refusal, 0).replace("plan.json", file.toString())).assertExitCode(0);
    script("undo --plan %s --confirm %s".formatted(file, HOST)).assertExitCode(0);

    assertThat(valuesIn("overrun")).containsExactly("right", "later");
  }

  private static String advice(String refusal, int choice) {
    return String.join(" ", PrintedCommand.allIn(refusal).get(choice).arguments());
  }
}
