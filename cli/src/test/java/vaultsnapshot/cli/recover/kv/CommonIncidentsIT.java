package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Terminal;

/** A deleted or overwritten KV v2 secret takes one command. Each test damages its own secrets. */
@Tag("both-products-weekly")
final class CommonIncidentsIT {
  @AutoClose private static OperatedCluster vault;
  private static Map<String, String> variables;
  private static CommandRunner cli;

  @BeforeAll
  static void takeASnapshot() throws InterruptedException {
    vault = new OperatedCluster(LocalCluster.builder().withRawStorage().start());
    vault.enable("broken", "kv2");
    vault.write("broken/data/db", "{'data':{'password':'right'}}");
    vault.enable("kv", "kv2");
    vault.write("kv/config", "{'cas_required':true, 'max_versions':3}");
    Stream.of(
            "deleted",
            "overwritten",
            "full",
            "line1",
            "line2",
            "it's",
            "limited",
            "held",
            "raced",
            "declined",
            "api",
            "data/real",
            "rotated/undeleted",
            "rotated/reverted",
            "rotated/plain",
            "asked/db",
            "spared/db",
            "spared/changed",
            "spared/plain",
            "listed/db",
            "listed/changed",
            "listed/plain",
            "offered",
            "passed",
            "overwrite",
            "saved",
            "destroyed",
            "shredded",
            "shredded-held")
        .forEach(name -> put(name, "old"));
    vault.write("kv/data/number", "{'options':{'cas':0}, 'data':{'a':12345678901234567891}}");
    // A snapshot's time is rounded, so a version within a second of it can't be chosen by date.
    Thread.sleep(1_100);
    variables = new HashMap<>(LocalAws.shared().environment());
    variables.putAll(Buckets.newBucket("prod"));
    variables.putAll(vault.variables());
    cli = new CommandRunner(variables);
    cli.run("snapshot", "--label", "Before_Upgrade").assertExitCode(0);
    Thread.sleep(1_100);
  }

  @Test
  void deletedSecretIsUndeleted() {
    vault.delete("kv/data/deleted");

    assertThat(recover(0, "kv/deleted --snapshot Before_Upgrade").written())
        .containsExactly("kv/deleted");
    assertThat(recover(0, "kv/deleted").changes()).isEmpty();
    assertThat(state("deleted")).isEqualTo("old, version 1");
  }

  @Test
  void scriptSkipsADeletedRotationAndPrintsBothCommands() throws IOException, InterruptedException {
    rotateAndDelete("rotated/undeleted");
    rotateAndDelete("rotated/reverted");
    vault.delete("kv/data/rotated/plain");

    Result prefix = cli.answer(vault.keys(), "recover", "kv/rotated/", "--yes");

    assertThat(vault.has("kv/data/rotated/undeleted")).isFalse();
    assertThat(vault.has("kv/data/rotated/reverted")).isFalse();
    assertThat(state("rotated/plain")).isEqualTo("old, version 2");

    pasteVaultCommand(prefix.assertExitCode(3).out(), "kv/rotated/undeleted");
    assertThat(state("rotated/undeleted")).isEqualTo("rotated, version 2");

    Result named = cli.answer(vault.keys(), "recover", "kv/rotated/reverted", "--yes");
    assertThat(paste(named.assertExitCode(3).out())).contains("still has the newer version 2");
    assertThat(state("rotated/reverted")).isEqualTo("old, version 3");
  }

  @Test
  void terminalAsksAboutADeletedRotationWithoutKeys() throws IOException, InterruptedException {
    rotateAndDelete("offered");
    rotateAndDelete("passed");

    assertThat(cli.run("recover", "kv/offered", "--yes").assertExitCode(3).output())
        .contains("kv undelete -versions=2")
        .doesNotContain("rollback");
    String skipped = atTerminal(variables, "recover kv/offered", "y").assertExitCode(3).output();
    assertThat(vault.has("kv/data/offered")).as("a yes by habit writes nothing").isFalse();
    pasteVaultCommand(skipped, "kv/offered");
    atTerminal(variables, "recover kv/passed", "n", "y").assertExitCode(0);

    assertThat(state("offered")).isEqualTo("rotated, version 2");
    assertThat(state("passed")).isEqualTo("old, version 3");
  }

  @Test
  void commandForAnotherItemSparesADeletedRotation() {
    rotateAndDelete("spared/db");
    put("spared/changed", "wrong");
    vault.delete("kv/data/spared/plain");

    String output = cli.answer(vault.keys(), "recover", "kv/spared/", "--yes").output();
    assertThat(output).contains("To replace that data anyway");
    paste(output.substring(output.lastIndexOf("To replace that data anyway")));

    assertThat(state("spared/changed")).isEqualTo("old, version 3");
    assertThat(vault.has("kv/data/spared/db")).isFalse();
  }

  @Test
  void adviceWithoutACommandSparesADeletedRotationToo() throws IOException {
    rotateAndDelete("listed/db");
    put("listed/changed", "wrong");
    vault.delete("kv/data/listed/plain");
    Path paths = Files.writeString(vault.file("listed"), "kv/listed/\n");

    assertThat(cli.answer(vault.keys(), "recover", "--paths", paths.toString(), "--yes").output())
        .containsPattern("add --overwrite --snapshot \\S+ --exclude kv/listed/db");
  }

  @Test
  void terminalAsksAboutADeletedRotationUnderAPrefix() {
    rotateAndDelete("asked/db");

    atTerminal(variables, "recover kv/asked/", keys(), "y");
    assertThat(vault.has("kv/data/asked/db")).isFalse();

    atTerminal(variables, "recover kv/asked/", keys(), "n", "y").assertExitCode(0);
    assertThat(state("asked/db")).isEqualTo("old, version 3");
  }

  @Test
  void chosenValueIsWrittenDespiteADeletedRotation() {
    Stream.of("overwrite", "saved", "destroyed").forEach(CommonIncidentsIT::rotateAndDelete);
    vault.write("kv/destroy/destroyed", "{'versions':[2]}");
    String plan = vault.file("chosen.json").toString();

    assertThat(recover(0, "kv/overwrite --overwrite").notes("kv/overwrite"))
        .contains(OmissionReason.NEWER_VERSION_UNUSED.note(2));
    recover(0, "kv/destroyed");
    cli.answer(vault.keys(), "recover", "kv/saved", "--snapshot", "Before_Upgrade", "--out", plan)
        .assertExitCode(0);
    recover(0, "--plan " + plan);

    assertThat(Stream.of("overwrite", "saved", "destroyed").map(CommonIncidentsIT::state))
        .containsOnly("old, version 3");
  }

  private static void rotateAndDelete(String name) {
    put(name, "rotated");
    vault.delete("kv/data/" + name);
  }

  private static void pasteVaultCommand(String output, String secret)
      throws IOException, InterruptedException {
    String line =
        output
            .lines()
            .map(String::strip)
            .filter(each -> each.startsWith("vault kv ") && each.endsWith(secret))
            .findFirst()
            .orElseThrow();
    String command = Product.chosen().program() + line.substring("vault".length());
    new Terminal(vault.file(""), variables).run(command, _ -> "");
  }

  private static String paste(String output) {
    List<String> arguments = new ArrayList<>(PrintedCommand.allIn(output).getFirst().arguments());
    arguments.add("--yes");
    return cli.answer(vault.keys(), arguments.toArray(String[]::new)).assertExitCode(0).out();
  }

  @Test
  void planSaysThatANewerVersionWasDestroyed() {
    for (String name : List.of("shredded", "shredded-held")) {
      put(name, "rotated");
      vault.write("kv/destroy/" + name, "{'versions':[2]}");
    }
    String warning = "newer version 2 was destroyed";

    assertThat(cli.answer(vault.keys(), "recover", "kv/shredded", "--yes").assertExitCode(0).out())
        .contains(warning);
    assertThat(cli.run("recover", "kv/shredded-held", "--yes").assertExitCode(3).output())
        .containsSubsequence("kv rollback", warning);
    assertThat(
            TestCommandLine.compact(variables)
                .answer(List.of("y"), "recover", "kv/shredded-held")
                .assertExitCode(0)
                .out())
        .containsSubsequence(warning, "Apply?");

    assertThat(Stream.of("shredded", "shredded-held").map(CommonIncidentsIT::state))
        .containsOnly("old, version 3");
    assertThat(cli.answer(vault.keys(), "recover", "kv/shredded", "--yes").output())
        .doesNotContain(warning);
  }

  @Test
  void overwrittenSecretGetsOneNewVersion() {
    put("overwritten", "wrong");

    assertThat(recover(0, "kv/overwritten").flagged("irreversible")).isEmpty();
    assertThat(recover(0, "kv/overwritten").changes()).isEmpty();
    assertThat(state("overwritten")).isEqualTo("old, version 3");
  }

  @Test
  void evictionIsIrreversible() {
    String start = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    put("full", "wrong");
    put("full", "worse");

    JsonPlan undo =
        JsonPlan.of(
            cli.answer(vault.keys(), "undo", start, "--path", "kv/full", "--dry-run", "--json"), 0);
    for (JsonPlan plan : List.of(undo, recover(0, "kv/full"))) {
      assertThat(plan.flagged("irreversible")).containsExactly("kv/full");
      assertThat(plan.notes("kv/full")).contains(SideEffect.EVICTS_VERSIONS.note(1));
    }
    assertThat(vault.read("kv/metadata/full").getAsJsonObject("versions").keySet())
        .containsExactly("2", "3", "4");
  }

  @Test
  void linesAreUndeletedButReplacedOnlyWithOverwrite() throws IOException {
    vault.delete("kv/data/line1");
    put("line2", "rotated");
    Path lines = Files.writeString(vault.file("lines"), "- kv/line1\n~ kv/line2\n");

    assertThat(recover(3, "--paths " + lines).codes("kv/line2"))
        .contains(ItemProblem.NEEDS_OVERWRITE);
    assertThat(state("line1")).isEqualTo("old, version 1");
    assertThat(state("line2")).isEqualTo("rotated, version 2");
    assertThat(recover(0, "--overwrite --paths " + lines).written()).containsExactly("kv/line2");
  }

  @Test
  void versionWithoutItsDataIsNotOffered() {
    KvEngines.loseData(vault, "broken");

    assertThat(cli.run("recover", "broken/db").assertExitCode(3).output())
        .doesNotContain("still has version");
    vault
        .run(TestCommandLine.onTerminal(variables), List.of("yes"), "recover", "broken/db")
        .assertExitCode(0);

    assertThat(vault.read("broken/data/db").toString()).contains("right");
  }

  @Test
  void scriptWithoutKeysGetsAdvice() {
    put("it's", "wrong");

    assertThat(cli.run("recover", "kv/it's", "--yes").assertExitCode(3).output())
        .contains("kv rollback -version=1 $'kv/it\\x27s'");
    assertThat(state("it's")).isEqualTo("wrong, version 2");
  }

  @Test
  void limitedTokenNeedsTheRightHostButNoUndelete() {
    vault.delete("kv/data/limited");
    vault.putPolicy(
        "app",
"""
path "kv/data/*" { capabilities = ["read", "update"] }
path "kv/metadata/*" { capabilities = ["read"] }\
""");
    Map<String, String> limited = new HashMap<>(variables);
    limited.put("VAULT_TOKEN", vault.admin().createTokenWithPolicy("app"));
    CommandRunner app = new CommandRunner(limited);

    app.answer(vault.keys(), "recover", "kv/limited", "--yes", "--confirm", "staging")
        .assertExitCode(2);
    assertThat(vault.has("kv/data/limited")).isFalse();
    app.answer(vault.keys(), "recover", "kv/limited", "--yes", "--confirm", "127.0.0.1")
        .assertExitCode(0);
    assertThat(state("limited")).isEqualTo("old, version 2");
  }

  @Test
  void promptOffersTheHeldVersionWithoutKeys() {
    vault.delete("kv/data/held");
    atTerminal(variables, "recover kv/held", "y").assertExitCode(0);
    assertThat(state("held")).isEqualTo("old, version 1");

    put("held", "wrong");
    assertThat(atTerminal(variables, "recover kv/held", "y").assertExitCode(0).output())
        .contains("back to version 1 (20", "may not be the snapshot's value", "Recovered");
    atTerminal(variables, "recover kv/held", keys()).assertExitCode(0);
    assertThat(state("held")).isEqualTo("old, version 3");
  }

  @Test
  void writeDuringTheOfferIsKept() {
    put("raced", "wrong");
    TestCommandLine terminal = TestCommandLine.onTerminal(variables);
    terminal.when("[y/N]", () -> put("raced", "fixed"));

    assertThat(terminal.run(List.of("y"), "recover", "kv/raced")).isEqualTo(3);
    assertThat(state("raced")).isEqualTo("fixed, version 3");
  }

  @Test
  void declinedOfferLeadsToTheSnapshot() {
    put("declined", "wrong");

    atTerminal(variables, "recover kv/declined", "n", keys(), "y").assertExitCode(0);

    assertThat(state("declined")).isEqualTo("old, version 3");
  }

  @Test
  void numberThatVaultWouldRoundNeedsTheSnapshot() {
    put("number", "wrong");

    atTerminal(variables, "recover kv/number", "y").assertExitCode(3);

    assertThat(state("number")).isEqualTo("wrong, version 2");
  }

  @Test
  void apiPathIsCorrectedOnlyOnATerminal() {
    put("api", "wrong");

    assertThat(recover(3, "kv/data/api").changes()).isEmpty();
    atTerminal(variables, "recover kv/data/api", keys(), "y", "y").assertExitCode(0);
    assertThat(state("api")).isEqualTo("old, version 3");
    atTerminal(variables, "recover kv/data/real", keys()).assertExitCode(0);
  }

  @Test
  @Tag("openbao-only")
  void undoWithoutArgumentsFindsTheIncidentWithOneSetOfKeys() throws IOException {
    Map<String, String> bucket = new HashMap<>(variables);
    bucket.putAll(Buckets.newBucket("prod"));
    put("incident", "old");
    put("later", "old");
    Path before = Path.of(vault.snapshot());
    vault.delete("kv/metadata/incident");
    Path after = Path.of(vault.snapshot());
    put("later", "rotated");
    Path damaged = Files.writeString(vault.file("damaged"), "damaged");
    List<Path> days = List.of(before, after, after, damaged, after, after, after);
    for (int day = 1; day <= days.size(); day++) {
      Buckets.put(bucket, "prod/2025110%dT000000Z.snap".formatted(day), days.get(day - 1));
    }

    String screen =
        atTerminal(bucket, "undo", keys(), "1", "q", "2", "3", "m", "3", "127.0.0.1")
            .assertExitCode(0)
            .output();

    assertThat(screen)
        .contains(
            "2  2025-11-03T00:00:00Z  2025-11-05T00:00:00Z  ? 1 unreadable snapshot\n",
            "3  2025-11-01T00:00:00Z  2025-11-02T00:00:00Z  - kv/incident\n",
            "3 other intervals have no changes");
    assertThat(state("incident")).isEqualTo("old, version 1");
    assertThat(state("later")).isEqualTo("rotated, version 2");
    new CommandRunner(bucket).answer(vault.keys(), "undo").assertExitCode(2);
  }

  private static JsonPlan recover(int exitCode, String arguments) {
    return JsonPlan.of(
        cli.answer(vault.keys(), ("recover --yes --json " + arguments).split(" ")), exitCode);
  }

  private static Result atTerminal(
      Map<String, String> environment, String command, String... answers) {
    TestCommandLine terminal = TestCommandLine.onTerminal(environment);
    return terminal.answer(List.of(answers), command.split(" "));
  }

  private static String keys() {
    return String.join("\n", vault.keys());
  }

  private static void put(String name, String value) {
    String metadata = "kv/metadata/" + name;
    String version = vault.has(metadata) ? vault.read(metadata, "current_version") : "0";
    vault.write("kv/data/" + name, "{'options':{'cas':%s}, 'data':{'a':'%s'}}", version, value);
  }

  private static String state(String name) {
    return vault.read("kv/data/" + name).getAsJsonObject("data").get("a").getAsString()
        + ", version "
        + vault.read("kv/metadata/" + name, "current_version");
  }
}
