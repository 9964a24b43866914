package vaultsnapshot.cli.recover.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.operator.BackedUpCluster.commands;
import static vaultsnapshot.support.operator.BackedUpCluster.height;
import static vaultsnapshot.support.operator.BackedUpCluster.unwrapped;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.DynamicUsers;

/**
 * Incidents that the newest of 48 hourly backups already has, among other people's work. Each test
 * repairs its own.
 */
final class LateIncidentsIT {
  private static final String POLICY = "sys/policies/acl/search";
  private static final String HOST = "127.0.0.1";

  @AutoClose private static BackedUpCluster cluster;
  @AutoClose private static PostgresServer database;
  private static OperatedCluster vault;

  @BeforeAll
  static void liveThroughTwoDays() throws Exception {
    cluster = new BackedUpCluster(47);
    vault = cluster.vault;
    database = PostgresServer.start();
    createData();
    cluster.backUpUntil(37);

    vault.delete(POLICY);
    List.of("web/env", "new/a", "new/b").forEach(name -> cluster.put(name, "intended"));
    cluster.backUpUntil(21);

    vault.delete("sys/auth/staff");
    vault.enable("auth/staff", "userpass");
    vault.write("auth/staff/users/newcomer", "{'password':'new'}");
    cluster.backUpUntil(11);

    vault.delete(
        "secret/data/app/a",
        "secret/data/app/b",
        "secret/metadata/app/c",
        "secret/metadata/script/a",
        "secret/metadata/narrow/a");
    cluster.put("conf/a", "wrong");
    cluster.backUpUntil(9);

    cluster.put("app/e", "rotated");
    cluster.backUpUntil(7);

    // The jobs write one bad value three times, and then another.
    for (int hours = 6; hours >= 3; hours--) {
      for (String name : List.of("job/token", "job/other")) {
        cluster.put(name, hours == 3 ? "worse" : "bad");
      }
      vault.write("plain/job", "{'value':'%s'}", hours == 3 ? "worse" : "bad");
      cluster.backUpUntil(hours);
    }
    vault.write("database/config/db", "{'password':'wrong','verify_connection':false}");
    vault.write("auth/people/users/ann", "{'password':'wrong','token_ttl':'9h'}");
    // The KV shortcut only trusts a version that is a second older than the snapshot.
    Thread.sleep(1_100);
    cluster.backUpUntil(0);

    Thread.sleep(1_100);
    List.of("app/d", "script/b").forEach(name -> cluster.put(name, "rotated"));
    List.of("job/token", "job/other").forEach(name -> cluster.put(name, "worst"));
    vault.write("plain/job", "{'value':'worst'}");
    vault.delete("secret/metadata/narrow/b", "secret/metadata/narrow/c");
  }

  private static void createData() {
    vault.enable("secret", "kv2");
    vault.enable("plain", "kv1");
    Stream.of(
            "app/a app/b app/c app/d app/e web/env job/token job/other conf/a conf/b script/a script/b narrow/a narrow/b narrow/c"
                .split(" "))
        .forEach(name -> cluster.put(name, "right"));
    vault.write("plain/job", "{'value':'right'}");
    vault.putPolicy("search", "path \"secret/data/web/*\" { capabilities = [\"read\"] }");
    vault.enable("auth/people", "userpass");
    vault.write("auth/people/users/bob", "{'password':'right','token_policies':'search'}");
    vault.write("auth/people/users/ann", "{'password':'right'}");
    vault.enable("auth/staff", "userpass");
    for (int i = 0; i < 4; i++) {
      vault.write("auth/staff/users/u" + i, "{'password':'right'}");
    }
    DynamicUsers.enable(vault.admin(), database);
  }

  @Test
  void secretsOfAFolderReturnAndRotationsStay() throws Exception {
    String screen = cluster.type("vault-snapshot recover secret/app/", "y", "y");

    assertThat(unwrapped(screen))
        .containsSubsequence(
            "secret/app/d",
            "for items that are missing now?",
            "Recovered 3 items",
            "To search for those, run the command again.",
            "exit 0")
        .doesNotContain("Nothing was changed", "Searching");
    assertThat(commands(screen, "--overwrite")).isEmpty();
    assertThat(Stream.of("a", "b", "c", "d", "e").map(name -> cluster.get("app/" + name)))
        .containsExactly("right", "right", "right", "rotated", "rotated");
  }

  @Test
  void overwrittenSecretOfAFolderLeadsToUndo() throws Exception {
    String screen = cluster.type("vault-snapshot recover secret/conf/ --snapshot 8h", "y");
    assertThat(unwrapped(screen))
        .containsSubsequence("found no missing items", "Nothing was changed", "exit 0");
    assertThat(cluster.get("conf/a")).isEqualTo("wrong");

    String picker = cluster.type(commands(screen, "undo").getFirst(), "1", HOST);

    assertThat(picker)
        .contains(
            "1  %s  %s  ~ secret/conf/a\n".formatted(cluster.time(11), cluster.time(10)),
            "11 other intervals have no changes",
            "Undone");
    assertThat(cluster.get("conf/a")).isEqualTo("right");
  }

  @Test
  void olderLeavesTheShortcutAndSkipsTheSameValue() throws Exception {
    String screen = cluster.type("vault-snapshot recover secret/job/token", "o", "o", "y");

    assertThat(screen)
        .containsSubsequence("[o]lder", cluster.key(4), "[o]lder", cluster.key(7), "exit 0")
        .containsOnlyOnce("key 1 of 2");
    assertThat(cluster.get("job/token")).isEqualTo("right");
  }

  @Test
  void olderContinuesFromATime() {
    Result result = cluster.atPrompt("recover plain/job", "o 3w", "o yesterday", "o 7h", "o", "y");

    assertThat(result.assertExitCode(0).output())
        .contains(
            "No snapshot is that old", "followed by a time", cluster.key(7), "found no other plan")
        .doesNotContain(cluster.key(4), "yesterday");
    assertThat(vault.read("plain/job", "value")).isEqualTo("right");
  }

  @Test
  void olderKeepsWhatWasExcludedAtThePrompt() {
    cluster.atPrompt("recover secret/narrow/", "e secret/narrow/c", "o", "y").assertExitCode(0);

    assertThat(Stream.of("a", "b", "c").map(name -> vault.has("secret/data/narrow/" + name)))
        .containsExactly(true, true, false);
  }

  @Test
  void databasePasswordTakesOnePause() throws Exception {
    assertThat(vault.has(DynamicUsers.PATH)).isFalse();

    String screen = cluster.type("vault-snapshot recover database/config/db", "y", "n");
    assertThat(unwrapped(screen)).contains("The old passwords or keys of 1 item weren't restored.");
    cluster.type(commands(screen, "--old-credentials").getFirst(), HOST);

    JsonObject user = vault.read(DynamicUsers.PATH);
    assertThat(
            database.accepts(
                user.get("username").getAsString(), user.get("password").getAsString()))
        .isTrue();
  }

  @Test
  void oldCredentialsAreSuggestedBeforeTheQuestion() {
    String screen =
        cluster.atPrompt("recover auth/people/users/ann", "y", "q").assertExitCode(3).output();

    assertThat(screen).containsSubsequence(cluster.key(3), "type its host name");
    assertThat(commands(screen, "--old-credentials"))
        .singleElement()
        .asString()
        .endsWith(cluster.key(3));
  }

  @Test
  void planThatASearchHasFoundCanBeSaved() {
    Path file = vault.file("found.json");
    cluster.atPrompt("recover auth/people/users/ann", "y", "s " + file, "q").assertExitCode(3);

    assertThat(cluster.script("recover --dry-run --plan " + file).assertExitCode(0).output())
        .contains("1 to update");
  }

  @Test
  void searchTakesOneSnapshotOfTheClusterAndItsPlanAnother() {
    LocalCa ca = vault.cluster().ca();
    try (FaultProxy proxy =
        new FaultProxy(
            vault.cluster().leader().address(),
            ca.sslContext(),
            ca.sslContext(ca.serverCertificate()))) {
      AtomicInteger snapshots = new AtomicInteger();
      proxy.fault(
          Integer.MAX_VALUE,
          request ->
              request.getMethod().equals("GET") && request.getTarget().endsWith("/raft/snapshot"),
          request -> {
            snapshots.incrementAndGet();
            return proxy.forward(request);
          });
      Map<String, String> variables = new HashMap<>(cluster.variables());
      variables.put("VAULT_ADDR", "https://127.0.0.1:" + proxy.address().getPort());

      Result result =
          vault.run(
              TestCommandLine.onTerminal(variables),
              List.of("y", "q"),
              "recover",
              "auth/people/users/ann");

      assertThat(result.assertExitCode(3).output()).contains(cluster.key(3));
      // Each takes two requests, because the CLI first reads only its beginning.
      assertThat(snapshots).hasValue(2 * 2);
    }
  }

  @Test
  void policyThatWasDeleted36HoursAgoIsFoundOnOneScreen() throws Exception {
    String history = cluster.type("vault-snapshot diff --since 2d");
    assertThat(history)
        .contains(
            "%s  %s  - %s".formatted(cluster.time(37), cluster.time(36), POLICY),
            "38 other intervals have no changes");
    assertThat(height(history)).isLessThanOrEqualTo(35);

    String screen = cluster.type("vault-snapshot recover " + POLICY, "y", "y");

    assertThat(screen)
        .contains("Cluster:  production (", "exit 0")
        .doesNotContain("The snapshot has");
    assertThat(height(screen)).isLessThanOrEqualTo(25);
    assertThat(
            vault.mayRead(
                vault.logIn("auth/people/login/bob", "{'password':'right'}"),
                "secret/data/web/env"))
        .isTrue();
  }

  @Test
  void replacedAuthMethodReturnsWithThePrintedCommands() throws Exception {
    String items = cluster.type("vault-snapshot recover auth/staff/users/", "y");
    assertThat(unwrapped(items))
        .containsOnlyOnce("can't be recovered on its own")
        .contains("exit 3");

    Files.write(vault.file("keys"), vault.keys());
    String command = commands(items, "--whole").getFirst();
    assertThat(cluster.type(command + " < keys 2>&1 | cat")).containsOnlyOnce("is already mounted");
    String whole = cluster.type("TERM=dumb " + command);
    assertThat(unwrapped(whole))
        .containsOnlyOnce("is already mounted")
        .doesNotContain("individual items");
    cluster.type(
        commands(whole, "auth move").getFirst() + "\n" + commands(whole, " recover ").getFirst(),
        HOST);

    assertThat(vault.logIn("auth/staff/login/u0", "{'password':'right'}").has("client_token"))
        .isTrue();
    assertThat(
            vault
                .logIn("auth/staff-replaced/login/newcomer", "{'password':'new'}")
                .has("client_token"))
        .isTrue();
  }

  @Test
  void typoIsExplainedAfterTheSearchWasDeclined() {
    TestCommandLine cli = TestCommandLine.onTerminal(cluster.variables());
    AtomicReference<String> beforeQuestion = new AtomicReference<>();
    cli.when("[y/N]", () -> beforeQuestion.set(cli.err()));

    Result result = vault.run(cli, List.of("n"), "recover", "secret/wbe/env");

    assertThat(beforeQuestion.get())
        .contains("isn't in this snapshot")
        .doesNotContain("Did you mean");
    assertThat(result.assertExitCode(3).output())
        .contains("Did you mean secret/web/env?")
        .containsOnlyOnce("isn't in this snapshot");
  }

  @Test
  void typoIsExplainedOnceAfterASearchInVain() {
    assertThat(cluster.atPrompt("recover secret/wbe/env", "y").assertExitCode(3).output())
        .containsOnlyOnce("Did you mean");
  }

  @Test
  void pickerQuestionsAPathWithoutChanges() throws Exception {
    assertThat(cluster.type("vault-snapshot undo --path secret/wbe/"))
        .contains("If you expected changes, check --path.");
  }

  @Test
  void timeBeforeAllSnapshotsNamesTheOldest() {
    assertThat(cluster.atPrompt("undo 30d --dry-run").err())
        .contains("No snapshot was taken at or before", "The oldest is " + cluster.key(47));
  }

  @Test
  void absentPathIsNamedBeforeTheQuestion() {
    Result result = cluster.atPrompt("recover secret/job/other secret/job/typo", "q");

    assertThat(result.out())
        .containsSubsequence("Not in the snapshot (1)", "secret/job/typo", "Apply?");
  }

  @Test
  void scriptGetsAHintInsteadOfAQuestion() {
    Result result = cluster.script("recover secret/script/");

    assertThat(result.assertExitCode(0).output()).doesNotContain("[y/N]");
    assertThat(commands(result.out(), "--overwrite"))
        .singleElement()
        .asString()
        .endsWith(cluster.key(0));
    assertThat(commands(result.err(), "diff"))
        .containsExactly("vault-snapshot diff --since 7d --path secret/script/");
  }

  @Test
  void redirectedHistoryHasEveryInterval() {
    Result result = cluster.script("diff --since 12h");

    assertThat(result.out().lines())
        .hasSize(13)
        .first()
        .asString()
        .endsWith("ADDED  CHANGED  DELETED");
  }
}
