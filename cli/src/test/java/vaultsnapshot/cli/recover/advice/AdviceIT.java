package vaultsnapshot.cli.recover.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.operator.BackedUpCluster.commands;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.NamespaceRules;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;

/**
 * Pastes what the commands suggest, and judges by reads and logins. The backups are from five hours
 * ago until now, and each test has its own paths.
 */
final class AdviceIT {
  private static final String HOST = "127.0.0.1";
  private static final String ASSIGNMENT = "identity/oidc/assignment/web";

  @AutoClose private static BackedUpCluster cluster;
  private static OperatedCluster vault;
  private static String entity;
  private static String sshKey;

  @BeforeAll
  static void liveThroughSixHours() throws IOException {
    cluster = new BackedUpCluster(5);
    vault = cluster.vault;
    createData();
    cluster.backUpUntil(5);

    vault.delete("secret/metadata/carry/a", "secret/metadata/saved/early", "ssh/config/ca");
    vault.write("plain/jump", "{'value':'second'}");
    cluster.backUpUntil(4);
    cluster.put("carry/mid", "right");
    vault.delete("secret/metadata/carry/a2");
    cluster.backUpUntil(2);

    vault.write("auth/userpass/users/ann", "{'password':'wrong','token_ttl':'9h'}");
    Stream.of("colleague", "carry/b").forEach(name -> cluster.put(name, "rotated"));
    cluster.put("carry/new", "right");
    cluster.put("saved/new", "right");
    vault.write("plain/jump", "{'value':'third'}");
    cluster.backUpUntil(0);

    vault.write("plain/jump", "{'value':'bad'}");
    Stream.of("soft/deleted", "mixed/rotated").forEach(name -> cluster.put(name, "live"));
    Stream.of(
            "soft/lost",
            "carry/b",
            "carry/new",
            "carry/mid",
            "saved/new",
            "saved/recent",
            "script/a",
            "mixed/lost")
        .forEach(name -> vault.delete("secret/metadata/" + name));
    vault.delete("ca/root", ASSIGNMENT, "identity/entity/name/bob", "team/sys/mounts/kv");
    vault.admin().delete("sys/namespaces/again");
    Waiting.until("the deletion", Duration.ofSeconds(30), () -> !vault.has("sys/namespaces/again"));
    vault.write("sys/namespaces/again", "{}");
  }

  private static void createData() {
    Map.of(
            "secret",
            "kv2",
            "plain",
            "kv1",
            "pki",
            "pki",
            "ca",
            "pki",
            "ssh",
            "ssh",
            "transit",
            "transit",
            "other",
            "transit",
            "auth/userpass",
            "userpass")
        .forEach(vault::enable);
    Stream.of(
            "colleague soft/deleted soft/lost mixed/rotated mixed/lost carry/a carry/a2 carry/b saved/early saved/recent script/a"
                .split(" "))
        .forEach(name -> cluster.put(name, "right"));
    vault.delete("secret/data/soft/deleted");
    vault.write("plain/jump", "{'value':'first'}");
    vault.write("auth/userpass/users/ann", "{'password':'right'}");
    vault.write("pki/root/generate/internal", "{'common_name':'CA','key_type':'ec'}");
    String issuer =
        vault
            .write("ca/root/generate/internal", "{'common_name':'CA','key_type':'ec'}")
            .get("issuer_id")
            .getAsString();
    vault.write(
        "ca/roles/by-id",
        "{'issuer_ref':'%s','allow_any_name':true,'key_type':'ec','ttl':60}",
        issuer);
    sshKey = vault.write("ssh/config/ca", "{'key_type':'ed25519'}").get("public_key").getAsString();
    Stream.of("transit", "other").forEach(mount -> vault.write(mount + "/keys/cards", "{}"));
    entity = vault.identity("entity", "bob", "{}");
    vault.write(ASSIGNMENT, "{'entity_ids':['%s']}", entity);
    for (String namespace : List.of("team", "again")) {
      vault.write("sys/namespaces/" + namespace, "{}");
      vault.write(namespace + "/sys/mounts/kv", "{'type':'kv','options':{'version':'2'}}");
      vault.awaitReadable(namespace + "/kv/config");
      vault.write(namespace + "/kv/data/db", "{'data':{'value':'right'}}");
    }
  }

  private static String run(int exitCode, String command, String... answers) {
    return cluster.atPrompt(command, answers).assertExitCode(exitCode).output();
  }

  private static void paste(String command, String... answers) {
    run(0, command.replaceFirst("^vault-snapshot ", ""), answers);
  }

  @Test
  void undoKeepsTheTimesAndTheWriteThatWasExcludedAtThePrompt() {
    String times = "undo %s %s".formatted(cluster.time(2), cluster.time(1));
    String screen =
        run(3, times + " --path auth/ --path secret/colleague", "e secret/colleague", "q");
    String command = commands(screen, "--old-credentials").getLast();

    paste(command, HOST);

    assertThat(command).contains(times);
    assertThat(cluster.get("colleague")).isEqualTo("rotated");
    assertThat(vault.logIn("auth/userpass/login/ann", "{'password':'right'}").has("client_token"))
        .isTrue();
  }

  @Test
  void secretThatWasSoftDeletedInTheSnapshotGetsNoCommand() {
    String copy = run(0, "recover secret/soft/ --to secret/copy/", "y");
    String screen = run(0, "recover secret/soft/", "y");

    assertThat(List.of(copy, screen))
        .allSatisfy(text -> {
          assertThat(text).contains("soft-deleted in the snapshot");
          assertThat(commands(text, "")).isEmpty();
        });
    assertThat(Stream.of("soft/lost", "copy/lost", "soft/deleted").map(cluster::get))
        .containsExactly("right", "right", "live");
  }

  @Test
  void conflictOfACopiedKeyGetsNoCommand() {
    String screen = run(3, "recover transit/keys/ --to other/keys/");

    assertThat(screen).contains("Choose a new name with --to");
    assertThat(commands(screen, "")).isEmpty();
  }

  @Test
  void deadReferenceIsRepairedWithoutOverwritingTheFolder() {
    String screen = run(3, "recover secret/mixed/ " + ASSIGNMENT + " --exact", "y", HOST);

    paste(commands(screen, "identity/entity/name/bob").getFirst(), HOST);

    assertThat(vault.id("entity", "bob")).isEqualTo(entity);
    assertThat(Json.textList(vault.read(ASSIGNMENT), "entity_ids")).containsExactly(entity);
    assertThat(Stream.of("mixed/lost", "mixed/rotated").map(cluster::get))
        .containsExactly("right", "live");
  }

  @Test
  void roleOfARecreatedCaIssuesAgainInAScript() {
    String screen = cluster.script("recover ca/ --yes").assertExitCode(0).output();

    cluster
        .script(
            commands(screen, "ca/roles/by-id").getFirst().replace("vault-snapshot ", "") + " --yes")
        .assertExitCode(0);

    assertThat(vault.write("ca/issue/by-id", "{'common_name':'web'}").has("certificate")).isTrue();
  }

  @Test
  void untouchedPkiMountIsOfferedNoDowntime() {
    String screen = run(0, "recover pki/", "n");

    assertThat(screen).contains("pki/config/keys").doesNotContain("downtime");
    assertThat(commands(screen, " recover ")).isEmpty();
  }

  @Test
  void onlyTheOriginalNamespaceIsAdvisedToRecoverAWholeMount() {
    assertThat(run(0, "recover again/kv/", "y")).doesNotContain("--whole");
    paste(commands(run(3, "recover team/kv/", "n"), "--whole").getFirst(), HOST);

    assertThat(Stream.of("again", "team").map(name -> vault.read(name + "/kv/data/db").toString()))
        .allMatch(secret -> secret.contains("right"));
  }

  @Test
  void disabledMountInANamespaceNeedsNoRightsOnTheWholeNamespace() {
    Map<String, Set<String>> rules =
        NamespaceRules.of(RequiredCapabilities.PAUSE, "team/", List.of("gone/"));
    vault.putPolicy("operator", RequiredCapabilities.formatPolicy(rules));
    Map<String, String> variables = new HashMap<>(cluster.variables());
    variables.put("VAULT_TOKEN", vault.logInWithPolicy("operator"));
    TestCommandLine cli = new TestCommandLine(variables);

    assertThat(vault.run(cli, List.of(), "recover", "team/gone/db", "--dry-run").err())
        .doesNotContain("Warning");
    assertThat(vault.run(cli, List.of(), "recover", "team/denied/db", "--dry-run").err())
        .contains("\"team/denied/*\"")
        .doesNotContain("\"team/*\"");
  }

  @Test
  void sshCaOfOpenBaoLeadsToUndo() {
    String screen = run(3, "recover ssh/config/ca");

    paste(commands(screen, "undo --path ssh/").getFirst(), "1", HOST);

    assertThat(vault.read("ssh/config/ca", "public_key")).isEqualTo(sshKey);
  }

  @Test
  void timeSelectsItsSnapshotAndAJumpBeyondItIsExplained() {
    String screen = run(0, "recover plain/jump", "o 1h", "o 5h", "o 3h", "y");

    assertThat(screen).containsOnlyOnce("went further back");
    assertThat(screen.substring(0, screen.indexOf("went further back")))
        .containsOnlyOnce("Snapshot: ");
    assertThat(vault.read("plain/jump", "value")).isEqualTo("second");
  }

  @Test
  void olderPlanNamesWhatASkippedOneWouldHaveRecovered() {
    Result result =
        cluster.atPrompt("recover secret/carry/", "o", "o", "o", "e secret/carry/b", "y");
    String lastOlderPlan = result.out().split("Snapshot: ", -1)[4];

    assertThat(lastOlderPlan)
        .contains(
            "recreates secret/carry/b with older values",
            "doesn't recreate secret/carry/mid.",
            "doesn't recreate secret/carry/new.");
    commands(lastOlderPlan, " recover ").forEach(command -> paste(command, "y"));
    assertThat(Stream.of("a", "a2", "b", "mid", "new").map(name -> cluster.get("carry/" + name)))
        .containsExactly("right", "right", "rotated", "right", "right");
  }

  @Test
  void historyOfAPasswordHasNoCommandThatWouldKeepIt() {
    String password =
        cluster.script("diff --since 3h --path auth/userpass/").assertExitCode(0).output();
    String folder =
        cluster
            .script("diff --since 6h --path ssh/ --path secret/carry/a --path secret/saved/early")
            .assertExitCode(0)
            .output();

    assertThat(password).contains("only revert those with --old-credentials");
    assertThat(commands(password + folder, " recover ")).isEmpty();
    assertThat(commands(folder, " undo ")).hasSize(1);
    assertThat(
            commands(
                cluster.script("diff --since 6h --path plain/jump").assertExitCode(0).output(),
                "recover plain/jump --overwrite"))
        .hasSize(1);
  }

  @Test
  void scriptLearnsThatOlderSnapshotsMayHaveMore() {
    assertThat(cluster.script("recover secret/script/ --yes").assertExitCode(0).output())
        .contains("deleted earlier. To recover those, choose an older snapshot with --snapshot.");
  }

  @Test
  void planThatWasSavedDuringASearchKeepsItsExclusion() {
    Path file = vault.file("saved.json");
    run(3, "recover secret/saved/ --exclude secret/saved/new", "o", "s " + file, "q");

    cluster.script("recover --yes --plan " + file).assertExitCode(0);

    assertThat(
            Stream.of("early", "recent", "new").map(name -> vault.has("secret/data/saved/" + name)))
        .containsExactly(true, true, false);
  }
}
