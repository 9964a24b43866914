package vaultsnapshot.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PastedVaultCommands;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.proxies.TcpListener;
import vaultsnapshot.support.servers.vault.BaoSetup;

/**
 * Confirms a wrong plan, and reverts it. The snapshot has the value "old", and the cluster has
 * "new".
 */
@Tag("both-products-weekly")
final class RevertIT {
  private static final String BACKING_UP = "Backing up the cluster to";
  private static final String OIDC_KEY = "identity/oidc/key/overdue";
  private static final String DEEP_KEY = "kv/d/" + "a/".repeat(300) + "b";
  @AutoClose private static OperatedCluster vault;
  private static String snapshot;
  private static Instant takenAt;
  @TempDir private Path home;
  private final Map<String, String> variables = new HashMap<>();

  @BeforeAll
  static void takeSnapshot() throws InterruptedException {
    vault = new OperatedCluster(1);
    vault.write(OIDC_KEY, "{'algorithm':'ES256','rotation_period':'1m','verification_ttl':'1m'}");
    Map.of("kv", "kv1", "secret", "kv2", "auth/userpass", "userpass", "moved", "kv1")
        .forEach(vault::enable);
    Stream.of("single", "deleted")
        .forEach(name -> vault.write("secret/metadata/" + name, "{'max_versions':1}"));
    Stream.of("single", "deleted", "history", "tagged", "held", "revived")
        .forEach(name -> vault.putSecret(name, "old"));
    Stream.of("kv/a", "kv/b", "kv/gone", "moved/a", "kv/d/plain", DEEP_KEY)
        .forEach(path -> vault.write(path, "{'value':'old'}"));
    Stream.of("ann", "bob")
        .forEach(name -> vault.write("auth/userpass/users/" + name, "{'password':'old'}"));
    BaoSetup setup = new BaoSetup(vault.admin());
    setup.policy("narrow", policy("kv/*"));
    setup.policy("admin", policy("*"));
    setup.policy(
        "blind",
        policy("secret/data/*")
            + policy("secret/metadata/*")
            + policy("sys/storage/raft/snapshot"));
    // The shortcut without keys ignores versions from the snapshot's own second.
    Thread.sleep(1600);
    takenAt = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    snapshot = vault.snapshot();
    vault.write(OIDC_KEY, "{'rotation_period':'24h'}");
    Thread.sleep(1100);
  }

  private static String policy(String path) {
    return RequiredCapabilities.formatPolicy(
        Map.of(path, Set.of("create", "read", "update", "list", "sudo")));
  }

  @BeforeEach
  void writeNewValues() {
    Stream.of("kv/a", "kv/b").forEach(path -> vault.write(path, "{'value':'new'}"));
    variables.putAll(vault.variables());
    variables.putAll(Map.of("HOME", home.toString(), "XDG_STATE_HOME", ""));
  }

  private static List<String> values() {
    return List.of(vault.read("kv/a", "value"), vault.read("kv/b", "value"));
  }

  private Result overwrite(String arguments) {
    return overwrite(new TestCommandLine(variables), arguments);
  }

  private static Result overwrite(TestCommandLine cli, String arguments) {
    return vault.recover(cli, snapshot, (arguments + " --overwrite").split(" "));
  }

  static PrintedCommand commandOf(Result run) {
    String text = run.out() + run.err();
    assertThat(text).contains("To revert this run");
    return PrintedCommand.allIn(text.substring(text.indexOf("To revert this run"))).getFirst();
  }

  private static String revert(Result run, int exitCode) {
    return vault.paste(commandOf(run), "--confirm", "127.0.0.1").assertExitCode(exitCode).output();
  }

  private List<Path> directories() {
    return Stream.ofNullable(home.resolve(".local/state/vault-snapshot").toFile().listFiles())
        .flatMap(Stream::of)
        .map(file -> file.toPath())
        .toList();
  }

  private String instructions() {
    return contentOf(directories().getFirst().resolve("revert.txt").toFile());
  }

  private static boolean logsIn(String user, String password) {
    return vault
        .admin()
        .withToken("")
        .call("POST", "auth/userpass/login/" + user, Optional.of(Json.of("password", password)))
        .isSuccess();
  }

  private TestCommandLine withFullDiskFor(String name) {
    Machine.assumeLinux("/dev/full");
    TestCommandLine cli = new TestCommandLine(variables);
    cli.when(
        BACKING_UP,
        () -> {
          Unchecked.run(() ->
              Files.createSymbolicLink(
                  directories().getFirst().resolve(name), Path.of("/dev/full")));
        });
    return cli;
  }

  @Test
  void replacedValuesReturnAndLaterWorkStays() throws IOException {
    vault.putSecret("single", "new");
    Result run = overwrite("kv/a kv/b secret/single");
    vault.write("kv/b", "{'value':'colleague'}");

    revert(run, 3);

    assertThat(values()).containsExactly("new", "colleague");
    assertThat(vault.getSecret("single")).isEqualTo("new");
    assertThat(run.out())
        .contains("Irreversible without the backup", "Backup first.")
        .endsWith("Recovered 3 items.\n");
    assertThat(commandOf(run).variables())
        .isEqualTo(Map.of("VAULT_ADDR", variables.get("VAULT_ADDR"), "VAULT_NAMESPACE", "root"));
    assertThat(commandOf(run).arguments()).hasSize(5);
    for (String name :
        List.of("", "before.snap", "after.snap", "paths", "planned.json", "revert.txt")) {
      assertThat(
              PosixFilePermissions.toString(
                  Files.getPosixFilePermissions(directories().getFirst().resolve(name))))
          .endsWith("------");
    }
  }

  @Test
  void runThatLosesNothingTakesNoBackup() {
    vault.delete("kv/gone");
    vault.putSecret("history", "new");
    assertThat(overwrite("kv/gone secret/history").assertExitCode(0).output())
        .doesNotContain("Backup");
    vault.putSecret("history", "new");
    assertThat(
            vault
                .undo(new TestCommandLine(variables), snapshot, "--path", "secret/history")
                .assertExitCode(0)
                .output())
        .doesNotContain("Backup");
    assertThat(directories())
        .allSatisfy(run ->
            assertThat(run.toFile().list())
                .containsExactlyInAnyOrder("planned.json", "revert.txt"));
  }

  @Test
  void revivedSecretMayBeRemovedAgain() {
    vault.delete("secret/data/revived");
    Result run = overwrite("kv/a secret/revived");
    vault.delete("secret/metadata/revived");

    revert(run, 0);

    assertThat(values()).containsOnly("new");
    assertThat(vault.has("secret/metadata/revived")).isFalse();
  }

  @Test
  void replacedMetadataReturns() {
    vault.write("secret/metadata/tagged", "{'custom_metadata':{'owner':'ops'}}");
    revert(overwrite("secret/tagged"), 0);
    assertThat(vault.read("secret/metadata/tagged").toString()).contains("ops");
  }

  @Test
  void evictedSoftDeletedVersionIsInTheBackup() {
    vault.putSecret("deleted", "new");
    vault.delete("secret/data/deleted");
    Result run = overwrite("secret/deleted");
    assertThat(run.out()).contains("Irreversible changes");
    assertThat(
            vault
                .run(
                    new TestCommandLine(variables),
                    List.of(),
                    "kv",
                    "get",
                    "secret/deleted",
                    "--field",
                    "value",
                    "--snapshot",
                    commandOf(run).arguments().get(1))
                .out())
        .startsWith("new");
  }

  @Test
  void undoInAMovedMountIsReverted() {
    vault.move("moved", "elsewhere");
    vault.write("elsewhere/a", "{'value':'new'}");
    vault.write("sys/mounts/elsewhere/tune", "{'description':'new'}");
    revert(vault.undo(snapshot, "--path", "moved/"), 0);
    assertThat(vault.read("elsewhere/a", "value")).isEqualTo("new");
    assertThat(vault.read("sys/mounts/elsewhere", "description")).isEqualTo("new");

    revert(overwrite("moved/"), 0);
    assertThat(vault.read("elsewhere/a", "value")).isEqualTo("new");
    assertThat(vault.read("sys/mounts/elsewhere", "description")).isEqualTo("new");
  }

  @Test
  @Tag("openbao-only")
  void mountThatWasMovedAsideReturnsOnceItsPathIsFree() {
    vault.enable("again", "kv1");
    String from = vault.snapshot();
    vault.delete("sys/mounts/again");
    vault.enable("again", "kv1");
    vault.write("again/a", "{'value':'new'}");
    Result run = vault.undo(from, "--path", "again/");

    assertThat(run.out()).contains("first move again/ to another path");
    vault.move("again", "unwanted");
    revert(run, 0);

    assertThat(vault.read("again/a", "value")).isEqualTo("new");
  }

  @Test
  void manualShowsTheRealFile() throws IOException {
    vault.putPolicy("narrow", policy("kv/a"));
    vault.delete("auth/userpass/users/bob", "kv/gone");

    overwrite("sys/policies/acl/narrow auth/userpass/users/bob kv/gone").assertExitCode(0);

    String example =
        Page.read("docs/recover/revert.md")
            .section("An example")
            .blocks("text")
            .replace("secret/app/old-key", "kv/gone")
            .replace("acl/payments", "acl/narrow");
    assertThat(comparable(instructions())).isEqualTo(comparable(example));
  }

  /** Removes the IDs, times, addresses and directories, which differ in every run. */
  private static String comparable(String instructions) {
    return instructions
        .replaceAll("(?m)^(Cluster ID|Started): .*", "$1")
        .replaceAll("https://\\S+", "ADDRESS")
        .replaceAll("\\$?'/[^']*/([^/']+)'", "$1")
        .replaceAll(" /\\S*/", " ")
        .replaceAll("\\d{8}T\\d{6}Z", "TIME");
  }

  @Test
  void pausesBackupBringsAPasswordBack() throws Exception {
    vault.write("auth/userpass/users/ann", "{'password':'new'}");
    vault.delete("auth/userpass/users/bob");
    TestCommandLine cli = new TestCommandLine(variables);
    List<String> early = new ArrayList<>();
    cli.when(RestoreStage.SENDING, () -> early.add(instructions()));
    Result run =
        overwrite(cli, "auth/userpass/users/ann auth/userpass/users/bob --old-credentials --json");

    revert(run, 0);

    assertThat(vault.logIn("auth/userpass/login/ann", "{'password':'new'}").has("client_token"))
        .isTrue();
    assertThat(Json.text(JsonPlan.of(run, 0).result(), "backup"))
        .hasValue(commandOf(run).arguments().get(1));
    assertThat(commandOf(run).arguments()).doesNotContain("auth/userpass/users/bob");
    assertThat(early.getFirst())
        .contains("To revert this run", "last resort")
        .doesNotContain("vault delete");
    assertThat(instructions()).contains("last resort");
    assertThat(run.err())
        .containsSubsequence("To revert this run", "vault delete", "Delete that directory")
        .doesNotContain("last resort");
    assertThat(logsIn("bob", "old")).isTrue();
    PastedVaultCommands.run(run.err(), variables);
    assertThat(logsIn("bob", "old")).isFalse();
    assertThat(logsIn("ann", "new")).isTrue();
  }

  @Test
  @Tag("openbao-only")
  void deletedDuplicateEntityReturnsWithItsAlias() {
    vault.write("auth/userpass/users/eve", "{'password':'p'}");
    vault.alias(
        vault.identity("entity", "eve", "{}"), vault.read("sys/auth/userpass", "accessor"), "eve");
    String from = vault.snapshot();
    vault.delete("identity/entity/name/eve");
    JsonElement duplicate =
        vault.logIn("auth/userpass/login/eve", "{'password':'p'}").get("entity_id");

    revert(vault.undo(from, "--path", "identity/entity/name/eve"), 0);

    assertThat(vault.logIn("auth/userpass/login/eve", "{'password':'p'}").get("entity_id"))
        .isEqualTo(duplicate);
  }

  @Test
  void recoveredEntityLeavesTheGroupsThatDenyNothing() {
    vault.putPolicy("no-b", "path \"kv/b\" { capabilities = [\"deny\"] }");
    vault.write("auth/userpass/users/leaver", "{'password':'p'}");
    String id = vault.identity("entity", "leaver", "{'policies':'narrow'}");
    vault.alias(id, vault.read("sys/auth/userpass", "accessor"), "leaver");
    vault.identity("group", "admins", "{'policies':'admin','member_entity_ids':'%s'}", id);
    vault.identity("group", "guests", "{'policies':'no-b','member_entity_ids':'%s'}", id);
    String from = vault.snapshot();
    vault.delete("identity/entity/name/leaver");
    vault.write("kv/a", "{'value':'newer'}");
    Result run = vault.recover(from, "identity/entity/name/leaver", "kv/a", "--overwrite");
    assertThat(Json.textList(vault.read("identity/group/name/admins"), "member_entity_ids"))
        .hasSize(1);

    String revert = revert(run, 0);

    JsonObject login = vault.logIn("auth/userpass/login/leaver", "{'password':'p'}");
    assertThat(List.of("kv/a", "kv/b"))
        .filteredOn(path -> vault.mayRead(login, path))
        .containsExactly("kv/a");
    assertThat(revert)
        .contains("stays in identity/group/name/guests")
        .contains("but keeps what the earlier run created: identity/entity/name/leaver.");

    assertThat(Json.textList(vault.read("identity/group/name/admins"), "member_entity_ids"))
        .isEmpty();
  }

  @Test
  void recreatedEntityKeepsTheDenialOfARecreatedAncestorGroup() {
    vault.putPolicy("no-b", "path \"kv/b\" { capabilities = [\"deny\"] }");
    vault.write("auth/userpass/users/nested", "{'password':'p'}");
    String id = vault.identity("entity", "nested", "{'policies':'narrow'}");
    vault.alias(id, vault.read("sys/auth/userpass", "accessor"), "nested");
    String squad = vault.identity("group", "squad", "{'member_entity_ids':'%s'}", id);
    String unit = vault.identity("group", "unit", "{'member_group_ids':'%s'}", squad);
    vault.identity("group", "division", "{'policies':'no-b','member_group_ids':'%s'}", unit);
    String from = vault.snapshot();
    vault.delete("identity/entity/name/nested", "identity/group/name/division");
    vault.write("kv/a", "{'value':'newer'}");

    String revert = revert(vault.undo(from, vault.snapshot()), 0);

    JsonObject login = vault.logIn("auth/userpass/login/nested", "{'password':'p'}");
    assertThat(List.of("kv/a", "kv/b"))
        .filteredOn(path -> vault.mayRead(login, path))
        .containsExactly("kv/a");
    assertThat(revert).contains("stays in identity/group/name/division");
  }

  @Test
  void writeThatLosesItsCheckAndSetIsNotReverted() {
    vault.putSecret("single", "new");
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.beforeWrite("secret/data/single", () -> vault.putSecret("single", "colleague"));
      revert(overwrite(connection.cli(), "kv/a secret/single"), 0);
    }
    assertThat(vault.getSecret("single")).isEqualTo("colleague");
    assertThat(values()).containsOnly("new");
  }

  @Test
  void onlyTheRunsOwnLinesMayMatchNothing() throws IOException {
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.failOnce("kv/b"::equals, FaultyConnection.Fault.UNAVAILABLE);
      Result run = overwrite(connection.cli(), "kv/a kv/b");
      Path file = Path.of(commandOf(run).valueOf("--paths").orElseThrow());
      assertThat(file).content().contains("kv/b");
      assertThat(
              vault
                  .paste(commandOf(run), "--dry-run", "--exclude", "kv/typo")
                  .assertExitCode(2)
                  .output())
          .contains("kv/typo");
      revert(run, 0);
      Files.writeString(file, "kv/typo\n", StandardOpenOption.APPEND);
      assertThat(revert(run, 2)).contains("kv/typo", "this is an ordinary undo");
    }
    assertThat(values()).containsOnly("new");
  }

  @Test
  @Tag("openbao-only")
  void deletedLineMayKeepItsOption() throws IOException {
    String[] run =
        vault.around(() -> {
          vault.write("kv/a", "{'value':'old'}");
          vault.write(OIDC_KEY + "/rotate", "{}");
        });
    String option = "--old-credentials=" + OIDC_KEY;

    assertThat(vault.undo(run[0], run[1], option).assertExitCode(2).output()).contains("typo");
    assertThat(
            JsonPlan.of(vault.undo(run[0], run[1], option, pathsOfRun("kv/a"), "--json"), 0)
                .written())
        .containsExactly("kv/a");
  }

  @Test
  void interruptedRunCanBeReverted() {
    Thread command = Thread.currentThread();
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.afterEachWrite(_ -> command.interrupt());
      Result run = overwrite(connection.cli(), "kv/a");
      Thread.interrupted();
      connection.afterEachWrite(_ -> {});
      assertThat(run.assertExitCode(3).output()).contains("To revert this run:");
      revert(run, 0);
    }
    assertThat(values()).containsOnly("new");
  }

  @Test
  void optionSkipsTheBackup() {
    assertThat(overwrite("kv/a --no-backup").assertExitCode(0).output())
        .contains("Irreversible changes", "Backup: none");
    assertThat(directories()).isEmpty();
  }

  @Test
  void narrowTokenRunsWithoutABackup() {
    variables.put("VAULT_TOKEN", vault.logInWithPolicy("narrow"));
    assertThat(overwrite("kv/a").assertExitCode(0).output())
        .contains("can't read sys/storage/raft/snapshot", "vault-snapshot backup");
    assertThat(values()).containsExactly("old", "new");
  }

  /** The counts are those of version 0.7.0. */
  @ParameterizedTest
  @CsvSource({
    "recover, narrow, false, 6",
    "recover, narrow, true, 6",
    "recover, admin, false, 8",
    "undo, admin, false, 37"
  })
  void limitedTokenNeedsNoMoreUses(String command, String policy, boolean lacksDefault, int uses) {
    String token =
        vault
            .admin()
            .createToken(
                Json.of(
                    "policies",
                    List.of(policy),
                    "no_default_policy",
                    lacksDefault,
                    "num_uses",
                    100));
    variables.put("VAULT_TOKEN", token);
    Result run =
        command.equals("undo")
            ? vault.undo(new TestCommandLine(variables), snapshot, "--path", "kv/a")
            : overwrite("kv/a");

    assertThat(run.assertExitCode(0).output()).contains("Backup: none");

    assertThat(
            100
                - vault
                    .write("auth/token/lookup", "{'token':'%s'}", token)
                    .get("num_uses")
                    .getAsInt())
        .isLessThanOrEqualTo(uses);
  }

  @Test
  void rateLimitOnlyDelaysTheSnapshots() {
    vault.write(
        "sys/quotas/rate-limit/snapshots",
        "{'path':'sys/storage/raft/snapshot','rate':1,'interval':'2s'}");
    Result run;
    try {
      run = overwrite("kv/a");
    } finally {
      vault.delete("sys/quotas/rate-limit/snapshots");
    }
    assertThat(run.assertExitCode(0).output()).contains("To revert this run:");
  }

  @Test
  void scriptStopsOnAFullDisk() {
    Result refused = overwrite(withFullDiskFor("before.snap"), "kv/a --json --yes");

    assertThat(refused.assertExitCode(3).output())
        .contains("backupError", "The backup failed", "No space left")
        .doesNotContain("To revert");
    assertThat(directories()).isEmpty();
    assertThat(values()).containsOnly("new");

    vault.paste(PrintedCommand.allIn(refused.err()).getLast()).assertExitCode(0);
    assertThat(values()).containsExactly("old", "new");
  }

  @Test
  void pathOverTheLimitLeavesTheOthersRevertible() {
    List<String> paths = List.of("kv/d/plain", DEEP_KEY);
    paths.forEach(path -> vault.write(path, "{'value':'new'}"));

    Result run = overwrite("kv/d/").assertExitCode(0);

    assertThat(List.of(run.output(), instructions()))
        .allSatisfy(text -> assertThat(text).contains("1 path too long"));
    revert(run, 0);
    assertThat(paths).map(path -> vault.read(path, "value")).containsExactly("new", "old");
    vault.paste(commandOf(run), "--path", "kv/d/a/", "--confirm", "127.0.0.1").assertExitCode(0);
    assertThat(vault.read(DEEP_KEY, "value")).isEqualTo("new");
  }

  @Test
  void firstSnapshotAloneStillReverts() {
    Result run = overwrite(withFullDiskFor("after.snap"), "kv/a --json");
    assertThat(run.assertExitCode(0).output()).contains("also any later edits");
    revert(run, 0);
    assertThat(values()).containsOnly("new");
  }

  @Test
  void onlyAPersonIsAskedAboutAnUnwritableHome() {
    // Root ignores permissions, but nobody can create a directory in a file.
    variables.put("HOME", snapshot);
    Result declined =
        vault.run(
            TestCommandLine.onTerminal(variables),
            List.of("y", "n"),
            "recover",
            "kv/a",
            "--snapshot",
            snapshot);
    assertThat(declined.assertExitCode(3).output())
        .contains("Apply without a backup?", "XDG_STATE_HOME");
    assertThat(values()).containsOnly("new");

    assertThat(
            overwrite("kv/a").assertExitCode(3).output()
                + overwrite(TestCommandLine.onTerminal(variables), "kv/b --yes")
                    .assertExitCode(3)
                    .output())
        .doesNotContain("without a backup?");
    assertThat(values()).containsOnly("new");
  }

  @Test
  void shortcutTakesABackupIfItCannotReadTheMountsLimit() throws InterruptedException {
    // The shortcut needs a snapshot that is a second apart from other tests' pauses, and from
    // writes.
    Thread.sleep(1_100);
    Path fresh = Path.of(vault.snapshot());
    Thread.sleep(1_100);
    vault.putSecret("held", "new");
    // Only a snapshot's metadata in S3 tells its cluster without keys.
    variables.putAll(new CommandRunner(Buckets.newBucket("prod")).variables());
    variables.putAll(LocalAws.shared().environment());
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    String key = new SnapshotName("prod", now, Optional.empty()).key();
    Buckets.put(variables, key, fresh, vault.clusterId());
    variables.put("VAULT_TOKEN", vault.logInWithPolicy("blind"));
    TestCommandLine cli = TestCommandLine.onTerminal(variables);
    Result run = cli.answer(List.of("y"), "recover", "secret/held", "--snapshot", key);
    assertThat(run.assertExitCode(0).output())
        .contains("It was chosen by date")
        .doesNotContain("stays in its history");
    revert(run, 0);
    assertThat(vault.getSecret("held")).isEqualTo("new");
  }

  @Test
  void instructionsFromBeforeTheFirstWriteRevertTheRun() {
    List<String> early = new ArrayList<>();
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      variables.put("VAULT_ADDR", connection.address().toString());
      connection.beforeWrite("kv/a", () -> early.add(instructions()));
      Result run = overwrite("kv/a");

      vault
          .paste(PrintedCommand.allIn(early.getFirst()).getFirst(), "--confirm=127.0.0.1")
          .assertExitCode(0);

      assertThat(values()).containsOnly("new");
      assertThat(PrintedCommand.allIn(instructions())).containsExactly(commandOf(run));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"interrupted", "unwritable"})
  void terminalGetsTheCommandIfTheFileIsNotEnough(String fault) {
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      variables.put("VAULT_ADDR", connection.address().toString());
      Thread command = Thread.currentThread();
      connection.beforeWrite(
          "kv/a", fault.equals("interrupted") ? command::interrupt : this::blockInstructions);
      Result run =
          vault.run(
              TestCommandLine.compact(variables),
              List.of("y"),
              "recover",
              "kv/a",
              "--snapshot",
              snapshot);
      Thread.interrupted();

      assertThat(run.out())
          .containsSubsequence(
              "or delete its backup, see", "-1/revert.txt", "before.snap", "--paths");
    }
  }

  private void blockInstructions() {
    File file = directories().getFirst().resolve("revert.txt").toFile();
    assertThat(file.delete() && file.mkdir()).isTrue();
  }

  /** A run that overwrites only KV v2 secrets takes no backup, and so has no file of paths. */
  @ParameterizedTest
  @ValueSource(strings = {"kv1", "kv2"})
  void undoOfOtherPathsDoesNotPointToTheRun(String type) {
    String mount = "remind-" + type;
    String data = type.equals("kv2") ? mount + "/data/" : mount + "/";
    List<String> names = List.of("run/a", "run/b", "run/c", "run/d", "run/e", "run/f", "other");
    vault.enable(mount, type);
    names.forEach(name -> vault.write(data + name, "{'data':{'value':'old'}}"));
    String from = vault.snapshot();
    names.forEach(name -> vault.write(data + name, "{'data':{'value':'new'}}"));
    vault
        .recover(new TestCommandLine(variables), from, mount + "/run/", "--overwrite")
        .assertExitCode(0);

    for (String path : List.of("/other", "/ru", "/run/f", "/run", "/")) {
      String undo =
          vault
              .undo(new TestCommandLine(variables), from, "--dry-run", "--path", mount + path)
              .output();
      assertThat(undo.contains("was the mistake"))
          .as(undo)
          .isEqualTo(!path.equals("/other") && !path.equals("/ru"));
    }
  }

  @Test
  void undoThatFindsNothingPointsToTheRun() {
    vault.write("kv/only", "{'value':'old'}");
    String from = vault.snapshot();
    vault.write("kv/only", "{'value':'in no snapshot'}");
    vault.recover(new TestCommandLine(variables), from, "kv/only", "--overwrite").assertExitCode(0);

    String undo = vault.undo(new TestCommandLine(variables), from).assertExitCode(0).output();
    assertThat(undo).contains("There is nothing to undo", "for kv/only was the mistake");
    assertThat(
            vault
                .undo(new TestCommandLine(variables), from, vault.snapshot(), "--path=kv/only")
                .assertExitCode(2)
                .output())
        .contains("nothing has changed", directories().getFirst() + "/revert.txt")
        .doesNotContain("before.snap");
    assertThat(
            vault
                .undo(
                    new TestCommandLine(variables),
                    directories().getFirst() + "/before.snap",
                    "--dry-run")
                .assertExitCode(0)
                .output())
        .doesNotContain("was the mistake");
    assertThat(vault.read("kv/only", "value")).isEqualTo("old");
    Path plan = home.resolve("plan.json");
    vault.paste(PrintedCommand.allIn(undo).getFirst(), "--out=" + plan).assertExitCode(0);

    assertThat(
            vault.undo(new TestCommandLine(variables), "--plan=" + plan).assertExitCode(0).output())
        .contains("This plan reverts an earlier run")
        .doesNotContain("was the mistake");
    assertThat(vault.read("kv/only", "value")).isEqualTo("in no snapshot");
  }

  @ParameterizedTest
  @CsvSource({"recover, saved", "undo, saved", "recover, no-backup", "undo, unwritable"})
  void overwrittenVersionsAreRolledBack(String command, String file) throws Exception {
    String prefix = command + "-" + file + "/";
    List<String> names = Stream.of("a", "b", "c", "it's%20$HOME").map(prefix::concat).toList();
    List<String> all =
        Stream.concat(names.stream(), Stream.of(prefix + "deleted", prefix + "raced")).toList();
    all.forEach(name -> vault.putSecret(name, "old"));
    String from = vault.snapshot();
    all.forEach(name -> vault.putSecret(name, "new"));
    vault.delete("secret/data/" + prefix + "deleted");
    String option = file.equals("no-backup") ? "--no-backup" : "--all";
    variables.put("XDG_STATE_HOME", file.equals("unwritable") ? snapshot : "");
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.beforeWrite(
          "secret/data/" + prefix + "raced", () -> vault.putSecret(prefix + "raced", "colleague"));
      variables.put("VAULT_ADDR", connection.address().toString());
      TestCommandLine cli = new TestCommandLine(variables);

      String run =
          (command.equals("undo")
                  ? vault.undo(cli, from, option)
                  : vault.recover(cli, from, "secret/" + prefix, "--overwrite", option))
              .assertExitCode(3)
              .output();

      assertThat(names).map(vault::getSecret).containsOnly("old");
      assertThat(PastedVaultCommands.in(run)).hasSize(file.equals("saved") ? 3 : 4);
      PastedVaultCommands.run(file.equals("saved") ? instructions() : run, variables);
    }
    assertThat(names).map(vault::getSecret).containsOnly("new");
    assertThat(vault.getSecret(prefix + "raced")).isEqualTo("colleague");
  }

  @Test
  @Tag("openbao-only")
  void commandsNameTheNamespaceAndDeleteOnlyLogins() throws Exception {
    vault.write("sys/namespaces/team", "{}");
    vault.write("team/sys/auth/k8s", "{'type':'kubernetes'}");

    vault.write(
        "team/auth/k8s/role/app",
        "{'bound_service_account_names':'a','bound_service_account_namespaces':'b'}");
    vault.write("team/sys/policies/acl/denials", "{'policy':'# none yet'}");
    String from = vault.snapshot();
    vault.delete("team/auth/k8s/role/app", "team/sys/policies/acl/denials");
    variables.put("VAULT_NAMESPACE", "team");

    String run = vault.undo(new TestCommandLine(variables), from).assertExitCode(0).output();
    PastedVaultCommands.run(run, variables);

    assertThat(run).contains("access that it created: sys/policies/acl/denials\n");
    assertThat(vault.has("team/auth/k8s/role/app")).isFalse();
    assertThat(vault.has("team/sys/policies/acl/denials")).isTrue();
  }

  @Test
  void onlyWhatCanDenyGetsThatWarning() {
    vault.enable("issuing", "pki");
    vault.write("issuing/roles/web", "{}");
    vault.identity("group", "denied", "{}");
    vault.putPolicy("denying", "path \"a\" { capabilities = [\"deny\"] }");
    String[] paths = {
      "issuing/roles/web", "identity/group/name/denied", "sys/policies/acl/denying"
    };
    String from = vault.snapshot();
    vault.delete(paths);

    assertThat(
            vault.recover(new TestCommandLine(variables), from, paths).assertExitCode(0).output())
        .contains(
            "access that it created: issuing/roles/web. ",
            "lift a denial: identity/group/name/denied, sys/policies/acl/denying\n");
    assertThat(directories()).isEmpty();
  }

  @Test
  void credentialsStayWithoutTheSecondSnapshotOrTheOption() throws IOException {
    vault.enable("auth/approle", "approle");
    Consumer<String> setCredentials =
        value -> {
          vault.write("auth/userpass/users/kim", "{'password':'%s'}", value);
          vault.delete("auth/approle/role/app");
          vault.write("auth/approle/role/app", "{'role_id':'%s'}", value);
        };
    setCredentials.accept("before");
    String[] run = vault.around(() -> setCredentials.accept("after"));
    Path paths =
        Files.writeString(
            home.resolve("paths"),
            "~ auth/userpass/users/kim  # written or attempted\n~ auth/approle/role/app  # written or attempted\n");

    for (String either : List.of(run[1], "--old-credentials=auth/")) {
      assertThat(vault.undo(run[0], either, "--paths=" + paths).assertExitCode(0).output())
          .contains("The passwords or keys of 2 items weren't reverted")
          .doesNotContain("nothing to undo");
    }

    assertThat(logsIn("kim", "after")).isTrue();
    assertThat(vault.read("auth/approle/role/app/role-id", "role_id")).isEqualTo("after");
  }

  @Test
  void undoOfMetadataRevivesNoExpiredVersion() {
    vault.write("secret/metadata/expiring", "{'delete_version_after':'4s'}");
    vault.putSecret("expiring", "old");
    String from = vault.snapshot();
    Instant expired = Instant.now().plusSeconds(5);
    vault.write("secret/metadata/expiring", "{'custom_metadata':{'owner':'wrong'}}");
    Waiting.until(
        "the version has expired", Duration.ofMinutes(1), () -> Instant.now().isAfter(expired));

    vault.undo(from).assertExitCode(0);

    assertThat(vault.read("secret/metadata/expiring").toString()).doesNotContain("wrong");
    assertThat(vault.read("secret/metadata/expiring", "current_version")).isEqualTo("1");
    assertThat(vault.has("secret/data/expiring")).isFalse();
  }

  @Test
  @Tag("openbao-only")
  void hungNodeIsAwaitedOnce() {
    AtomicInteger connections = new AtomicInteger();
    try (TcpListener hung = TcpListener.onLoopback()) {
      hung.start(socket -> {
        connections.incrementAndGet();
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      });
      variables.put(
          "VAULT_ADDR",
          "https://127.0.0.1:%d,%s".formatted(hung.port(), variables.get("VAULT_ADDR")));

      assertThat(overwrite("kv/a").assertExitCode(0).output()).contains("To revert this run:");
    }
    assertThat(connections).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void issuerLosesItsNameAgain(String command) {
    String mount = "pki-" + command;
    vault.enable(mount, "pki");
    vault.write(
        mount + "/root/generate/internal",
        "{'common_name':'CA','issuer_name':'root','key_type':'ec'}");
    String from = vault.snapshot();
    // A POST resets the fields that it omits.
    vault.write(mount + "/issuer/root", "{}");
    Result run =
        command.equals("undo")
            ? vault.undo(from)
            : vault.recover(from, mount + "/issuer/root", "--overwrite");
    assertThat(vault.read(mount + "/issuer/default", "issuer_name")).isEqualTo("root");
    List<String> words = PrintedCommand.allIn(run.out()).getLast().arguments();
    assertThat(Path.of(words.get(words.indexOf("--paths") + 1)))
        .content()
        .as("The path from before the run")
        .contains(mount + "/issuer/" + vault.read(mount + "/issuer/default", "issuer_id"));

    revert(run, 0);

    assertThat(vault.read(mount + "/issuer/default", "issuer_name")).isEmpty();
  }

  @Test
  @Tag("openbao-only")
  void replacedIssuerReturnsOnceItsNameIsFree() {
    vault.enable("ca", "pki");
    String root =
        "{'common_name':'CA','issuer_name':'root','key_name':'root','key_type':'ec','ttl':'24h'}";
    vault.write("ca/root/generate/internal", root);
    vault.write(
        "ca/roles/web", "{'issuer_ref':'root','allow_any_name':true,'key_type':'ec','ttl':'1h'}");
    String from = vault.snapshot();
    vault.delete("ca/issuer/root", "ca/key/root");
    JsonElement current = vault.write("ca/root/generate/internal", root).get("certificate");

    Result run = vault.undo(from, "--path", "ca/");
    assertThat(run.assertExitCode(0).output())
        .contains("first rename ca/issuer/root and ca/key/root, and then");
    vault.write("ca/issuer/root", "{'issuer_name':'retired'}");
    vault.write("ca/key/root", "{'key_name':'retired'}");
    revert(run, 0);

    assertThat(vault.write("ca/issue/web", "{'common_name':'web'}").get("issuing_ca"))
        .isEqualTo(current);
    assertThat(vault.read("ca/issuer/default", "issuer_name")).isEqualTo("root");
  }

  @Test
  void valuesWithoutARollbackAreNamed() {
    List<String> names = List.of("manual/expiring", "manual/space%20", "manual/unconfirmed");
    names.forEach(name -> vault.putSecret(name, "old"));
    String from = vault.snapshot();
    vault.write("secret/metadata/manual/expiring", "{'delete_version_after':'24h'}");
    names.forEach(name -> vault.putSecret(name, "new"));
    vault.write("secret/metadata/manual/expiring", "{'delete_version_after':'0s'}");
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.failOnce(path -> path.endsWith("unconfirmed"), FaultyConnection.Fault.UNAVAILABLE);
      variables.put("VAULT_ADDR", connection.address().toString());

      vault.undo(new TestCommandLine(variables), from).assertExitCode(3);
    }

    assertThat(instructions())
        .contains("expiring (version 2)", "space ' (version 2)", "unconfirmed (version 2)");
    assertThat(PastedVaultCommands.in(instructions())).isEmpty();
  }

  @Test
  @Tag("openbao-only")
  void retiredPasswordGetsNoWiderPolicies() throws IOException {
    String user = "auth/userpass/users/lee";
    vault.write(user, "{'password':'current','token_policies':'admin'}");
    String before = vault.snapshot();
    vault.write(user, "{'password':'retired','token_policies':'narrow'}");

    Result revert = vault.undo(before, pathsOfRun(user));

    assertThat(Json.textList(vault.read(user), "token_policies")).containsExactly("narrow");
    assertThat(revert.assertExitCode(3).output()).contains("keeps its current policies");
    vault
        .paste(PrintedCommand.allIn(revert.out()).getFirst(), "--confirm=127.0.0.1")
        .assertExitCode(0);
    assertThat(
            Json.textList(
                vault.logIn("auth/userpass/login/lee", "{'password':'current'}"), "policies"))
        .contains("admin");
  }

  @Test
  void revivedSecretIdGetsNoWiderPolicies() throws Exception {
    String role = "auth/robots/role/ci";
    vault.enable("auth/robots", "approle");
    vault.write(role, "{'role_id':'ci','token_policies':'narrow'}");
    JsonElement leaked = vault.write(role + "/secret-id", "{}").get("secret_id");
    String from = vault.snapshot();
    vault.write(role + "/secret-id/destroy", "{'secret_id':%s}", leaked);
    vault.write(role, "{'token_policies':'admin'}");
    JsonElement current = vault.write(role + "/secret-id", "{}").get("secret_id");
    // Snapshots record their time in whole seconds.
    Thread.sleep(1100);
    Result run = vault.recover(from, role, "--overwrite", "--old-credentials");
    JsonElement later = vault.write(role + "/secret-id", "{}").get("secret_id");

    Result refused = vault.paste(commandOf(run), "--confirm=127.0.0.1");

    assertThat(policiesOfRobot(leaked)).containsExactly("default", "narrow");
    assertThat(refused.assertExitCode(3).output()).contains("revived secret IDs could gain access");

    PastedVaultCommands.run(
        refused
            .out()
            .replace(
                "vault write", "vault write -namespace= -address=" + variables.get("VAULT_ADDR")),
        variables);
    revert(run, 0);

    assertThatThrownBy(() -> policiesOfRobot(leaked)).hasMessageContaining("invalid");
    assertThat(policiesOfRobot(current)).contains("admin");
    assertThat(policiesOfRobot(later)).contains("admin");
  }

  private static List<String> policiesOfRobot(JsonElement secretId) {
    return Json.textList(
        vault.logIn("auth/robots/login", "{'role_id':'ci','secret_id':%s}".formatted(secretId)),
        "policies");
  }

  @Test
  void instructionsDestroyOnlyRevivedSecretIdsAndThenRevertTheRoleId() throws Exception {
    String role = "auth/leak/role/ci";
    vault.enable("auth/leak", "approle");
    vault.write(role, "{'role_id':'leaked','token_policies':'narrow'}");
    JsonElement leaked = vault.write(role + "/secret-id", "{}").get("secret_id");
    JsonElement lasting = vault.write(role + "/secret-id", "{}").get("secret_id");
    String from = vault.snapshot();
    vault.write(role + "/secret-id/destroy", "{'secret_id':%s}", leaked);
    vault.write(role, "{'role_id':'new','token_policies':'admin'}");
    Result run =
        vault.recover(
            new TestCommandLine(variables), from, role, "--overwrite", "--old-credentials");

    PastedVaultCommands.run(instructions(), variables);
    revert(run, 0);

    Function<JsonElement, JsonObject> logIn =
        id -> vault.logIn("auth/leak/login", "{'role_id':'new','secret_id':%s}".formatted(id));
    assertThat(instructions()).containsSubsequence("first destroy", "To revert this run");
    assertThat(Json.textList(logIn.apply(lasting), "policies")).contains("admin");
    assertThatThrownBy(() -> logIn.apply(leaked)).hasMessageContaining("invalid");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rule", "policies", "parent"})
  @Tag("openbao-only")
  void revertThatLiftsADenialNamesTheKeptEntity(String name) {
    BaoSetup setup = new BaoSetup(vault.admin());
    setup.policy(name, "path \"kv/b\" { capabilities = [\"deny\"] }");
    String team =
        vault.identity(
            "group",
            name + "-team",
            "{'member_entity_ids':'%s'}",
            vault.identity("entity", name, "{}"));
    vault.identity("group", name, "{'policies':'%s','member_group_ids':'%s'}", name, team);
    String entity = "identity/entity/name/" + name;
    String group = "identity/group/name/" + name;
    String from = vault.snapshot();
    vault.delete(entity);
    switch (name) {
      case "rule" -> setup.policy(name, "# The guests have left.");
      case "policies" -> vault.write(group, "{'policies':[]}");
      default -> vault.write(group, "{'member_group_ids':[]}");
    }

    Result run = vault.recover(from, entity, group, "sys/policies/acl/" + name, "--overwrite");

    assertThat(revert(run, 0)).contains("but keeps what the earlier run created: " + entity + ".");
  }

  /** Returns the option that reverts a run's write, so that a test needs no pause to make it. */
  private String pathsOfRun(String path) throws IOException {
    return "--paths="
        + Files.writeString(home.resolve("paths"), "~ " + path + RevertSelection.REVERT_MARKER);
  }

  @Test
  @Tag("openbao-only")
  void earliestRollbackRevertsTwoRuns() throws Exception {
    vault.write("secret/metadata/twice", "{'max_versions':3}");
    vault.putSecret("twice", "older");
    String[] snapshots = vault.around(() -> vault.putSecret("twice", "old"));
    vault.putSecret("twice", "new");
    vault
        .recover(new TestCommandLine(variables), snapshots[0], "secret/twice", "--overwrite")
        .assertExitCode(0);
    String earliest = instructions();
    vault.recover(snapshots[1], "secret/twice", "--overwrite").assertExitCode(0);

    PastedVaultCommands.run(earliest, variables);

    assertThat(vault.getSecret("twice")).isEqualTo("new");
    assertThat(earliest)
        .containsSubsequence("only the earliest run's rollback", "vault kv rollback");
  }

  @ParameterizedTest
  @CsvSource({"recover, metadata/a", "undo, metadata/a", "recover, config", "undo, config"})
  @Tag("openbao-only")
  void rollbackThatWouldExpireIsLeftToTheUser(String command, String settings) {
    String mount = command + "-" + settings.replace('/', '-');
    vault.enable(mount, "kv2");
    vault.write(mount + "/data/a", "{'data':{'value':'old'}}");
    vault.write(mount + "/" + settings, "{'delete_version_after':'24h'}");
    String from = vault.snapshot();
    vault.write(mount + "/" + settings, "{'delete_version_after':'0s'}");
    vault.write(mount + "/data/a", "{'data':{'value':'new'}}");

    Result run =
        command.equals("undo")
            ? vault.undo(from, "--no-backup")
            : vault.recover(from, mount + "/", "--overwrite", "--no-backup");

    assertThat(run.assertExitCode(0).output())
        .doesNotContain("vault kv rollback")
        .contains(
            "by hand: %s/a (version 2; first set delete_version_after=0s in %s)"
                .formatted(mount, settings.equals("config") ? mount + "/config" : "its metadata"));
  }

  /** Runs last, because the shortest rotation period is a minute. */
  @Nested
  final class AMinuteLater {
    @Test
    @Tag("openbao-only")
    void overdueKeyIsNotPromisedBack() throws IOException {
      Waiting.until(
          "the snapshot's key is overdue",
          Duration.ofMinutes(2),
          () -> Instant.now().isAfter(takenAt.plusSeconds(61)));
      Runnable rotate = () -> vault.write(OIDC_KEY + "/rotate", "{}");
      String[] run = vault.around(rotate);
      rotate.run();

      assertThat(overwrite(OIDC_KEY + " --old-credentials --dry-run").assertExitCode(0).output())
          .containsPattern("won't return.*" + OIDC_KEY);
      assertThat(
              vault
                  .recover(run[0], OIDC_KEY, "--overwrite", "--old-credentials", "--dry-run")
                  .assertExitCode(0)
                  .output())
          .contains("Backup first.")
          .doesNotContain("won't return");
      assertThat(
              vault
                  .undo(run[0], run[1], pathsOfRun(OIDC_KEY), "--old-credentials=" + OIDC_KEY)
                  .assertExitCode(0)
                  .output())
          .contains("The signing keys of 1 OIDC key weren't reverted")
          .doesNotContain("nothing to undo");
    }
  }
}
