package vaultsnapshot.cli.recover.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.simulation.AdviceJudge;

/**
 * Pastes advice that follows a refusal or a partial recovery into a fresh shell. Each refused
 * {@code undo} has its own mount, with a good write before the typed time, a bad one after it, and
 * a deletion that Vault doesn't date.
 */
final class RefusalAdviceIT {
  private static final String CONFIRM = " --confirm 127.0.0.1";
  private static final List<String> MOUNTS = List.of("root", "between", "late", "file", "team/kv");

  @AutoClose private static BackedUpCluster cluster;
  private static OperatedCluster vault;
  private static Instant start;
  private static Instant end;

  @BeforeAll
  static void haveAnIncident() throws IOException, InterruptedException {
    cluster = new BackedUpCluster(1);
    vault = cluster.vault;
    Stream.of("root", "between", "late", "file").forEach(mount -> vault.enable(mount, "kv2"));
    vault.write("sys/namespaces/team", "{}");
    vault.write("team/sys/mounts/kv", "{'type':'kv','options':{'version':'2'}}");
    vault.awaitReadable("team/kv/config");
    putInAll("good", "old");
    putInAll("bad", "old");
    putInAll("purged", "old");
    cluster.backUpUntil(1);
    putInAll("good", "new");
    start = nextSecond();
    putInAll("bad", "new");
    backUp();
    end = nextSecond();
    nextSecond();
    MOUNTS.forEach(mount -> vault.delete(mount + "/metadata/purged"));
    backUp();
  }

  private static Instant nextSecond() throws InterruptedException {
    Thread.sleep(1000);
    return Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }

  private static void backUp() throws InterruptedException {
    Buckets.put(
        cluster.variables(),
        new SnapshotName("production", nextSecond(), Optional.empty()).key(),
        Path.of(vault.snapshot()));
  }

  private static void putInAll(String name, String value) {
    MOUNTS.forEach(mount -> vault.write(mount + "/data/" + name, "{'data':{'value':'%s'}}", value));
  }

  private static List<String> goodAndBad(String mount) {
    return Stream.of("good", "bad")
        .map(name ->
            vault.read(mount + "/data/" + name).getAsJsonObject("data").get("value").getAsString())
        .toList();
  }

  private static List<String> advice(Result refusal) {
    return BackedUpCluster.commands(refusal.assertExitCode(2).output(), " undo ");
  }

  private static Result dryRun(PrintedCommand command) {
    PrintedCommand withFile = command.withPlanFile(vault.file("dry-run.json"));
    return cluster.script(String.join(" ", withFile.asJsonDryRun().arguments()));
  }

  /** Pastes the command that saves a plan, and applies that plan. */
  private static void pasteAndApply(String command, String namespace)
      throws IOException, InterruptedException {
    String apply =
        "VAULT_NAMESPACE=%s vault-snapshot undo --plan plan.json%s".formatted(namespace, CONFIRM);
    assertThat(
            cluster.type(
                "rm -f plan.json; unset VAULT_ADDR; export BAO_NAMESPACE=wrong\n" + command))
        .endsWith("exit 0\n");
    assertThat(cluster.type(apply)).endsWith("exit 0\n");
  }

  @Test
  void commandKeepsANamespaceThatWasSetForOneCommand() throws IOException, InterruptedException {
    String screen =
        cluster.type("VAULT_NAMESPACE=team vault-snapshot undo " + start + " " + end + CONFIRM);
    pasteAndApply(BackedUpCluster.commands(screen, " undo ").getLast(), "team");
    assertThat(goodAndBad("team/kv")).containsExactly("new", "old");
    assertThat(goodAndBad("root")).containsOnly("new");
  }

  @Test
  void commandForAnEndBetweenSnapshotsWorks() throws IOException, InterruptedException {
    String typed = "undo %s %s --path between/%s".formatted(start, end, CONFIRM);
    Result dryRun = cluster.script(typed + " --dry-run --json");
    assertThat(
            new AdviceJudge(JsonPlan.of(dryRun, 2), dryRun.err(), Map.of(), RefusalAdviceIT::dryRun)
                .findFaults())
        .isEmpty();

    List<String> commands = advice(cluster.script(typed));
    assertThat(commands).hasSize(1);
    pasteAndApply(commands.getFirst(), "");
    assertThat(goodAndBad("between")).containsExactly("new", "old");
  }

  @Test
  void lateStartShowsTheWriteTimeAndKeepsTheSecret() throws IOException, InterruptedException {
    Result kept = cluster.script("undo %s --path late/good%s".formatted(start, CONFIRM));
    assertThat(kept.assertExitCode(3).out()).containsPattern("outside your time range \\(\\S+Z\\)");
    assertThat(goodAndBad("late")).containsOnly("new");

    cluster.type(BackedUpCluster.commands(kept.out(), " recover ").getFirst(), "y");
    assertThat(goodAndBad("late")).containsExactly("old", "new");
  }

  @Test
  void argumentsFromAFileAreRepeated() throws IOException, InterruptedException {
    Path paths = Files.writeString(vault.file("paths"), "file/purged\nfile/bad\n");
    Path file =
        Files.writeString(vault.file("args"), start + " " + end + " --paths " + paths + CONFIRM);
    pasteAndApply(advice(cluster.script("undo @" + file)).getFirst(), "");
    assertThat(goodAndBad("file")).containsExactly("new", "old");
  }

  @Tag("vault")
  @Test
  void oldPasswordIsOfferedOnlyForAWrongCurrentOne() throws IOException, InterruptedException {
    try (PostgresServer database = PostgresServer.start()) {
      vault.enable("database", "database");
      vault.write(
          "database/config/main",
          "{'plugin_name':'postgresql-database-plugin','connection_url':'%s','username':'%s','password':'%s','allowed_roles':'*'}",
          database.connectionUrl(),
          PostgresServer.ADMINISTRATOR,
          PostgresServer.PASSWORD);
      vault.write("database/roles/app", "{'db_name':'main','creation_statements':'SELECT 1'}");
      String snapshot = vault.snapshot();
      // To the CLI, this looks just like rotate-root, after which only the current password works.
      vault.write(
          "database/config/main",
          "{'password':'wrong','allowed_roles':'none','verify_connection':false}");

      String screen = vault.recover(snapshot, "database/config/main", "--overwrite").out();
      List<String> commands = BackedUpCluster.commands(screen, "--old-credentials");
      assertThat(screen.lines().filter(line -> line.contains("Only if the current ones are wrong")))
          .isNotEmpty()
          .hasSameSizeAs(commands);
      assertThat(cluster.type(commands.getLast(), "127.0.0.1")).endsWith("exit 0\n");
      assertThat(vault.has("database/creds/app")).isTrue();
    }
  }
}
