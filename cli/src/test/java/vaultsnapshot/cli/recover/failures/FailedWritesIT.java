package vaultsnapshot.cli.recover.failures;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.revert.RevertSelection;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.FaultyConnection.Fault;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.operator.OperatorSteps;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.Product;

/** Single failures and orders that {@link WriteSweepIT}'s incident doesn't have. */
@Tag("both-products-weekly")
final class FailedWritesIT {
  @AutoClose private static OperatedCluster vault;
  @AutoClose private static FaultyConnection connection;
  private static String accessor;
  private static int tests;
  private final String name = "t" + ++tests;
  private final String policy = "sys/policies/acl/" + name;
  private final String role = "auth/approle/role/" + name;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    connection = new FaultyConnection(vault);
    vault.enable("kv", "kv2");
    accessor = vault.enable("auth/approle", "approle");
  }

  /** Runs either command for the same paths. */
  private static Result run(TestCommandLine cli, String command, String snapshot, String... paths) {
    List<String> words =
        new ArrayList<>(
            command.equals("undo")
                ? List.of("undo", snapshot)
                : List.of("recover", "--snapshot", snapshot, "--overwrite"));
    Stream.of(paths)
        .forEach(path ->
            words.add(command.equals("undo") && !path.startsWith("--") ? "--path=" + path : path));
    words.addAll(List.of("--json", "--yes", "--confirm", "127.0.0.1"));
    return vault.run(cli, List.of(), words.toArray(String[]::new));
  }

  private String logIn(String policies) {
    vault.write(
        role,
        "{'role_id':'%s','bind_secret_id':false,'token_bound_cidrs':'127.0.0.0/8','token_policies':'%s'}",
        name,
        policies);
    return vault.logInForToken("auth/approle/login", "{'role_id':'%s'}", name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void roleWaitsForItsPolicyUnlessThatIsExcluded(String command) {
    vault.write(policy, "{'policy':'# narrow'}");
    vault.write(role, "{'token_policies':'%s'}", name);
    String snapshot = vault.snapshot();
    vault.write(policy, "{'policy':'# wide'}");
    vault.write(role, "{'token_policies':[]}");
    connection.failOnce(policy::equals, Fault.UNAVAILABLE);

    Result failed = run(connection.cli(), command, snapshot, policy, role);

    assertThat(JsonPlan.of(failed, 3).codes(role))
        .contains(ItemProblem.BLOCKED, ItemProblem.UNTOUCHED);
    assertThat(Json.textList(vault.read(role), "token_policies")).isEmpty();
    assertThat(failed.err()).contains("--exclude " + policy);
    assertThat(
            JsonPlan.of(
                    run(connection.cli(), command, snapshot, policy, role, "--exclude=" + policy),
                    0)
                .written())
        .containsExactly(role);
  }

  @ParameterizedTest
  @CsvSource({
    "403, false, false",
    "413, false, false",
    "403, true, true",
    "408, false, true",
    "504, false, true"
  })
  void writeThatAGatewayRefusedNeedsNoRevertStep(
      int status, boolean forwards, boolean needsStep, @TempDir Path state) throws IOException {
    vault.write("kv/data/" + name, "{'data':{'a':1}}");
    String snapshot = vault.snapshot();
    vault.write("kv/data/" + name, "{'data':{'a':2}}");
    connection.failAtGateway(status, forwards);
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_ADDR", "https://127.0.0.1:" + connection.address().getPort());
    variables.put("XDG_STATE_HOME", state.toString());

    String output =
        run(new TestCommandLine(variables), "recover", snapshot, "kv/" + name)
            .assertExitCode(forwards ? 0 : 3)
            .output();

    assertThat(output.contains("no rollback command")).as(output).isEqualTo(needsStep && !forwards);
    try (Stream<Path> files = Files.walk(state)) {
      assertThat(files.anyMatch(file -> file.endsWith("revert.txt"))).isEqualTo(needsStep);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void twoNamespacesStopWritesOnlyOnOpenBao(String command, @TempDir Path directory)
      throws IOException {
    boolean isOpenBao = Product.chosen() == Product.OPENBAO;
    String path = (isOpenBao ? name + "/" : "") + policy;
    if (isOpenBao) {
      vault.write("sys/namespaces/" + name, "{}");
    }
    vault.write(path, "{'policy':'# old'}");
    String snapshot = vault.snapshot();
    vault.delete(path);
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_NAMESPACE", isOpenBao ? name : "/");
    variables.put("BAO_NAMESPACE", "other");

    Result first = run(new TestCommandLine(variables), command, snapshot, policy);

    assertThat(first.assertExitCode(isOpenBao ? 2 : 0).output())
        .contains("VAULT_NAMESPACE and BAO_NAMESPACE");
    assertThat(vault.has(path)).isEqualTo(!isOpenBao);
    vault.delete(path);
    Path written =
        Files.writeString(
            directory.resolve("paths"), "~ " + policy + RevertSelection.REVERT_MARKER + "\n");
    assertThat(
            new TestCommandLine(variables)
                .run(vault.keys(), "undo", snapshot, "--paths", written.toString(), "--dry-run"))
        .as("a revert")
        .isEqualTo(isOpenBao ? 2 : 0);
    variables.put("BAO_NAMESPACE", isOpenBao ? name + "/" : "root");
    Result second = run(new TestCommandLine(variables), command, snapshot, policy);
    assertThat(second.assertExitCode(0).output()).doesNotContain("and BAO_NAMESPACE");
    assertThat(vault.has(path)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "recover|UNAVAILABLE|{max_versions:2}|false",
        "undo|DENIED|{max_versions:2}|false",
        "undo|UNAVAILABLE|{cas_required:true}|false",
        "recover|DENIED|{cas_required:true}|true"
      })
  void failedMetadataStopsTheValue(String command, Fault fault, String damage, boolean hasValue) {
    IntStream.range(0, 5)
        .forEach(number -> vault.write("kv/data/" + name, "{'data':{'a':%d}}", number));
    String snapshot = vault.snapshot();
    vault.delete("kv/data/" + name);
    vault.write("kv/metadata/" + name, damage);
    connection.failOnce(("kv/metadata/" + name)::equals, fault);

    JsonPlan result = JsonPlan.of(run(connection.cli(), command, snapshot, "kv/" + name), 3);

    assertThat(result.codes("kv/" + name))
        .contains(hasValue ? ItemProblem.PARTLY_WRITTEN : ItemProblem.UNTOUCHED);
    assertThat(vault.has("kv/data/" + name)).isEqualTo(hasValue);
    assertThat(vault.has("kv/data/" + name + "?version=1")).isTrue();
  }

  /** The secret's metadata is written first, and accepted. */
  @ParameterizedTest
  @CsvSource({"true, 3, PARTLY_WRITTEN", "true, 1000, STATE_UNKNOWN", "false, 1000, STATE_UNKNOWN"})
  void laggingStandbyNeverMakesAWrittenItemUntouched(
      boolean isValueDenied, int staleReads, ItemProblem state) {
    vault.write("kv/data/" + name, "{'data':{'a':1}}");
    String snapshot = vault.snapshot();
    vault.write("kv/data/" + name, "{'data':{'a':2}}");
    vault.write("kv/metadata/" + name, "{custom_metadata:{owner:'nobody'}}");
    connection.failOnce(path -> isValueDenied && path.startsWith("kv/data/"), Fault.DENIED);
    connection.lag("kv/", staleReads);

    JsonPlan result = JsonPlan.of(run(connection.cli(), "recover", snapshot, "kv/" + name), 3);

    assertThat(result.codes("kv/" + name)).contains(state);
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void lostResponseCountsAsWritten(String command) {
    vault.write("kv/data/" + name, "{'data':{'a':1}}");
    String snapshot = vault.snapshot();
    vault.delete("kv/metadata/" + name);
    AtomicInteger left = connection.failOnce(("kv/data/" + name)::equals, Fault.LOST_RESPONSE);

    assertThat(JsonPlan.of(run(connection.cli(), command, snapshot, "kv/" + name), 0).written())
        .containsExactly("kv/" + name);
    assertThat(left).hasValue(0);
  }

  @Test
  void roleWaitsForTheSettingsOfItsCa() {
    vault.enable(name, "pki");
    vault.write(
        name + "/root/generate/internal",
        "{'common_name':'ca','issuer_name':'ca','key_type':'ec'}");
    vault.write(name + "/roles/web", "{}");
    String snapshot = vault.snapshot();
    vault.delete("sys/mounts/" + name);
    connection.failOnce(path -> path.startsWith(name + "/issuer/"), Fault.UNAVAILABLE);

    assertThat(
            JsonPlan.of(run(connection.cli(), "recover", snapshot, name + "/"), 3)
                .codes(name + "/roles/web"))
        .contains(ItemProblem.BLOCKED);
    assertThat(vault.has(name + "/roles/web")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"config,false", "undelete/a,true"})
  void manualUndeleteIsOnlyOfferedOnceTheLimitIsReverted(String failing, boolean isOffered) {
    vault.enable(name, "kv2");
    String snapshot = vault.snapshot();
    vault.write(name + "/config", "{'delete_version_after':'1h'}");
    vault.write(name + "/data/a", "{'data':{'a':1}}");
    connection.failOnce((name + "/" + failing)::equals, Fault.UNAVAILABLE);

    assertThat(
            run(connection.cli(), "undo", snapshot)
                .assertExitCode(3)
                .output()
                .contains("vault write " + name + "/undelete/a versions=1"))
        .isEqualTo(isOffered);
  }

  @Test
  void failedUnlockPrintsItsCommandWithoutTheRoleId() {
    vault.write(role, "{'token_ttl':60}");
    String snapshot = vault.snapshot();
    vault.write(role, "{'token_ttl':3600}");
    connection.failOnce(path -> path.startsWith("sys/locked-users/"), Fault.UNAVAILABLE);

    assertThat(run(connection.cli(), "undo", snapshot).assertExitCode(3).output())
        .contains("vault write -force sys/locked-users/" + accessor + "/unlock/")
        .doesNotContain(vault.read(role + "/role-id", "role_id"));
  }

  @ParameterizedTest
  @CsvSource({"identity/entity-alias", "identity/group/id/"})
  void secondRunFinishesTheEntitiesOfTheFirst(String failingPath) {
    List<String> names = List.of(name + "-a", name + "-b", name + "-c");
    List<String> ids = new ArrayList<>();
    for (String each : names) {
      ids.add(vault.identity("entity", each, "{'policies':'staff'}"));
      vault.alias(ids.getLast(), accessor, each);
    }
    vault.identity("group", name, "{'member_entity_ids':'%s'}", String.join(",", ids));
    String snapshot = vault.snapshot();
    names.forEach(each -> vault.delete("identity/entity/name/" + each));
    connection.failOnce(path -> path.startsWith(failingPath), Fault.UNAVAILABLE);
    vault.recover(connection.cli(), snapshot, "identity/").assertExitCode(3);

    vault.recover(snapshot, "identity/").assertExitCode(0);

    for (String each : names) {
      JsonObject entity = vault.read("identity/entity/name/" + each);
      assertThat(entity.getAsJsonArray("aliases")).hasSize(1);
      assertThat(entity.getAsJsonArray("direct_group_ids")).hasSize(1);
    }
    assertThat(JsonPlan.of(vault.recover(snapshot, "identity/", "--json"), 0).changes()).isEmpty();
  }

  @Test
  void onlyAPersonFinishesAnEntityThatCouldBeANewColleagues() {
    String entity = "identity/entity/name/" + name;
    vault.alias(vault.identity("entity", name, "{}"), accessor, name);
    String snapshot = vault.snapshot();
    vault.delete(entity);
    connection.failOnce("identity/entity-alias"::equals, Fault.UNAVAILABLE);
    Result failed = run(connection.cli(), "recover", snapshot, entity);
    assertThat(JsonPlan.of(failed, 3).codes(entity)).contains(ItemProblem.PARTLY_WRITTEN);

    Result refused = vault.recover(snapshot, "identity/").assertExitCode(3);

    assertThat(vault.read(entity).getAsJsonArray("aliases")).isEmpty();
    vault.paste(PrintedCommand.allIn(refused.out()).getFirst()).assertExitCode(0);
    vault
        .paste(new PrintedCommand(Map.of(), List.of("recover", "--plan", "plan.json")), "--yes")
        .assertExitCode(0);
    assertThat(vault.read(entity).getAsJsonArray("aliases")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"recover,true", "undo,true", "recover,false"})
  void planShowsThatAnEntityReturnsDisabled(String command, boolean isDisabled) {
    String entity = "identity/entity/name/" + name;
    vault.identity("entity", name, "{'disabled':" + isDisabled + "}");
    String snapshot = vault.snapshot();
    vault.delete(entity);

    Result result = run(connection.cli(), command, snapshot, entity, "--dry-run");

    assertThat(result.assertExitCode(0).output().contains("recreated-disabled"))
        .isEqualTo(isDisabled);
  }

  @ParameterizedTest
  @CsvSource({"recover,true", "undo,true", "recover,false", "undo,false"})
  void ownAccessIsRevertedLast(String command, boolean throughGroup) {
    String group = "identity/group/name/" + name;
    String entity = vault.identity("entity", name, "{}");
    vault.alias(entity, accessor, name);
    vault.admin().post(policy, Json.of("policy", throughGroup ? BaoSetup.ADMIN_HCL : "# nothing"));
    vault.write(policy + "z", "{'policy':'# right'}");
    vault.write(group, "{'policies':'%s'}", name);
    String token = logIn(throughGroup ? "default" : name);
    String snapshot = vault.snapshot();
    vault.admin().post(policy, Json.of("policy", BaoSetup.ADMIN_HCL));
    vault.write(group, "{'member_entity_ids':'%s'}", throughGroup ? entity : "");
    vault.write(policy + "z", "{'policy':'# wrong'}");
    vault.write(role, "{'token_ttl':60}");
    String own = throughGroup ? group : policy;

    JsonPlan result =
        JsonPlan.of(run(vault.withToken(token), command, snapshot, own, policy + "z", role), 3);

    assertThat(result.notices())
        .contains(PlanNotice.AFFECTS_OWN_TOKEN.noteAbout(new FullPath(own)));
    assertThat(result.written()).containsExactly(role, policy + "z");
    assertThat(result.codes(own)).contains(ItemProblem.STATE_UNKNOWN);
    assertThat(vault.diff(snapshot)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void disablingTheOwnEntityIsRefused(String command) {
    vault.alias(vault.identity("entity", name, "{'disabled':true}"), accessor, name);
    String snapshot = vault.snapshot();
    vault.identity("entity", name, "{'disabled':false}");
    vault.admin().post(policy, Json.of("policy", BaoSetup.ADMIN_HCL));

    JsonPlan result =
        JsonPlan.of(
            run(vault.withToken(logIn(name)), command, snapshot, "identity/entity/name/" + name),
            3);

    assertThat(result.codes("auth/token/lookup-self")).contains(ItemProblem.TOKEN_LOSES_ENTITY);
    assertThat(vault.read("identity/entity/name/" + name, "disabled")).isEqualTo("false");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void roleIsWrittenWhereItsMountIsByThen(String command) {
    String mount = "auth/" + name;
    vault.enable(mount, "approle");
    vault.write(mount + "/role/web", "{'token_period':7200}");
    String snapshot = vault.snapshot();
    vault.write(mount + "/role/web", "{'token_period':60}");
    vault.write("sys/" + mount + "/tune", "{'max_lease_ttl':600}");
    vault.move(mount, mount + "-moved");

    JsonPlan result =
        JsonPlan.of(
            run(connection.cli(), command, snapshot, mount + "/", "sys/" + mount + "/tune"), 0);

    assertThat(result.flagged("pause")).isEmpty();
    assertThat(vault.read(mount + "/role/web", "token_period")).isEqualTo("7200");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void policyWithADeadAccessorNeedsRepair(String command) {
    vault
        .admin()
        .post(
            policy,
            Json.of(
                "policy",
                "path \"kv/{{identity.entity.aliases.%s.name}}\" { capabilities = [\"read\"] }"
                    .formatted(vault.enable("auth/" + name, "userpass"))));
    String snapshot = vault.snapshot();
    vault.delete(policy, "sys/auth/" + name);
    vault.enable("auth/" + name, "userpass");

    assertThat(
            JsonPlan.of(run(connection.cli(), command, snapshot, policy), 3)
                .skipped(Skip.Category.NEEDS_REPAIR))
        .containsExactly(policy);
    assertThat(vault.has(policy)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void pauseTakesPoliciesAndGroupsAlong(String command) {
    String group = "identity/group/name/" + name;
    vault.write(policy, "{'policy':'# narrow'}");
    vault.write(group, "{'policies':'%s'}", name);
    vault.write(role, "{'token_policies':'%s'}", name);
    String snapshot = vault.snapshot();
    vault.write(policy, "{'policy':'# wide'}");
    vault.write(group, "{'policies':'other'}");
    vault.delete(role);
    AtomicInteger announcements = connection.failOnce(policy::equals, Fault.UNAVAILABLE);

    JsonPlan result = JsonPlan.of(run(connection.cli(), command, snapshot, policy, group, role), 0);

    assertThat(result.flagged("pause")).containsExactly(role, group, policy);
    assertThat(vault.diff(snapshot)).isEmpty();
    assertThat(announcements).hasValue(0);
  }

  @Test
  @Tag("openbao-only")
  void standbyEnforcesAPolicyFromThePause() {
    try (OperatedCluster pair = new OperatedCluster(2)) {
      pair.write(policy, "{'policy':'# narrow','cas_required':true,'cas':-1}");
      pair.identity("entity", "ann", "{}");
      String snapshot = pair.snapshot();
      pair.admin().post(policy, Json.of("policy", BaoSetup.ADMIN_HCL, "cas", 1));
      pair.delete("identity/entity/name/ann");
      BaoApi standby =
          pair.cluster()
              .standbys()
              .getFirst()
              .api()
              .withToken(pair.admin().createTokenWithPolicy(name));
      standby.awaitStatus("sys/mounts", 200);

      assertThat(pair.undo(snapshot).assertExitCode(0).output()).doesNotContain("restart");

      assertThat(standby.statusOf("sys/mounts")).hasValue(403);
      assertThat(pair.read(policy, "cas_required")).isEqualTo("true");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("vault")
  @Tag("openbao-only")
  void secondRunOfWholeRotatesTheStaticRole(boolean isSaved) {
    try (PostgresServer database = PostgresServer.start()) {
      String snapshot = loseMountWithStaticRole(database);
      String file = vault.file("whole.json").toString();
      vault.recover(snapshot, name + "/", "--whole", "--out", file).assertExitCode(0);
      OperatorSteps.interruptRecover(vault, snapshot, name + "/", "--whole");

      (isSaved
              ? vault.run(
                  connection.cli(), List.of(), "recover", "--plan", file, "--confirm", "127.0.0.1")
              : vault.recover(snapshot, name + "/", "--whole"))
          .assertExitCode(0);

      assertThat(database.accepts("app", vault.read(name + "/static-creds/app", "password")))
          .isTrue();
    }
  }

  @Test
  @Tag("vault")
  @Tag("openbao-only")
  void rotationThatCollidesWithTheEnginesQueueIsRepeated() {
    try (PostgresServer database = PostgresServer.start()) {
      String snapshot = loseMountWithStaticRole(database);
      AtomicInteger unused = connection.failOnceWith(name + "/rotate-role/app", "duplicate item");

      vault.recover(connection.cli(), snapshot, name + "/", "--whole").assertExitCode(0);

      assertThat(unused).hasValue(0);
      assertThat(database.accepts("app", vault.read(name + "/static-creds/app", "password")))
          .isTrue();
    }
  }

  /** Returns a snapshot of the mount, in which the role's password is outdated. */
  private String loseMountWithStaticRole(PostgresServer database) {
    database.query("CREATE ROLE app LOGIN");
    vault.enable(name, "database");
    vault.write(
        name + "/config/main",
        "{'plugin_name':'postgresql-database-plugin','connection_url':'%s','username':'%s','password':'%s','allowed_roles':'*'}",
        database.connectionUrl(),
        PostgresServer.ADMINISTRATOR,
        PostgresServer.PASSWORD);
    vault.write(
        name + "/static-roles/app", "{'db_name':'main','username':'app','rotation_period':'24h'}");
    String snapshot = vault.snapshot();
    vault.write(name + "/rotate-role/app", "{}");
    vault.delete("sys/mounts/" + name);
    return snapshot;
  }
}
