package vaultsnapshot.cli.undo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalNode;

/**
 * Each test has an incident, something that happens after it, and what {@code undo} makes of both.
 */
final class UndoLaterWorkIT {
  private static final String POLICY = "{'policy':'path \"%s\" { capabilities = [\"read\"] }'}";

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/approle", "approle");
    vault.enable("auth/userpass", "userpass");
    vault.putPolicy("all", BaoSetup.ADMIN_HCL);
  }

  /** Returns the snapshots before and after an incident, and then the options. */
  private static String[] around(Runnable incident, String... options) {
    String from = vault.snapshot();
    incident.run();
    return Stream.concat(Stream.of(from, vault.snapshot()), Stream.of(options))
        .toArray(String[]::new);
  }

  private static String[] with(String[] arguments, String... options) {
    return Stream.concat(Stream.of(arguments), Stream.of(options)).toArray(String[]::new);
  }

  private static JsonPlan undo(String[] arguments, int exitCode) {
    return JsonPlan.of(vault.undo(with(arguments, "--json")), exitCode);
  }

  private static List<String> list(String path, String field) {
    return Json.textList(vault.read(path), field);
  }

  /** Runs the command that a conflict shows. */
  private static Result takeBackAnyway(String output) {
    Matcher command = Pattern.compile("run:\n +vault-snapshot undo (.*)").matcher(output);
    assertThat(command.find()).as(output).isTrue();
    return vault.undo(command.group(1).split(" "));
  }

  @Test
  void addedPolicyGoesAndLaterLifetimeStays() {
    String role = "auth/approle/role/web";
    vault.write(role, "{'token_policies':'web','token_ttl':60}");
    String[] incident = around(() -> vault.write(role, "{'token_policies':'web,admin'}"));
    vault.write(role, "{'token_ttl':90}");

    vault.undo(incident).assertExitCode(0);

    assertThat(list(role, "token_policies")).containsExactly("web");
    assertThat(vault.read(role, "token_ttl")).isEqualTo("90");
  }

  @Test
  void groupLosesAddedPolicyAlthoughAMemberWasDeleted() {
    vault.identity(
        "group", "team", "{'member_entity_ids':'%s'}", vault.identity("entity", "leaves", "{}"));
    String[] incident =
        around(() -> vault.write("identity/group/name/team", "{'policies':'admin'}"));
    vault.delete("identity/entity/name/leaves");

    assertThat(vault.undo(incident).assertExitCode(0).output()).doesNotContain("Pausing");

    assertThat(list("identity/group/name/team", "policies")).isEmpty();
  }

  @Test
  void transitKeyThatAnApplicationCreatedAgainIsAConflict() {
    vault.enable("transit", "transit");
    String old =
        vault.write("transit/encrypt/k", "{'plaintext':'aGk='}").get("ciphertext").getAsString();
    vault.write("transit/keys/k/config", "{'deletion_allowed':true}");
    String[] incident = around(() -> vault.delete("transit/keys/k"));
    String later =
        vault.write("transit/encrypt/k", "{'plaintext':'aGk='}").get("ciphertext").getAsString();

    String output = vault.undo(incident).assertExitCode(3).output();

    assertThat(output)
        .containsSubsequence("Conflicts", "transit/keys/k", "--exclude transit/keys/k");
    vault.undo(with(incident, "--exclude", "transit/keys/k")).assertExitCode(0);
    takeBackAnyway(output).assertExitCode(0);
    vault.write("transit/decrypt/k", "{'ciphertext':'%s'}", old);
    vault.write("transit/decrypt/k-replaced", "{'ciphertext':'%s'}", later);
  }

  @Test
  void engineReplacesAnEmptyOneThatWasEnabledLater() {
    vault.enable("lost", "kv2");
    vault.write("lost/data/db", "{'data':{'a':'old'}}");
    String[] incident = around(() -> vault.delete("sys/mounts/lost"));
    vault.enable("lost", "kv2");

    vault.undo(incident).assertExitCode(0);

    assertThat(vault.read("lost/data/db").toString()).contains("old");
  }

  @Test
  void respelledBadRuleIsAConflict() {
    String path = "sys/policies/acl/respelled";
    vault.enable("respelled", "kv2");
    vault.write("respelled/data/other", "{'data':{'a':'b'}}");
    vault.write(path, readRules("data/own"));
    String[] incident = around(() -> vault.write(path, readRules("data/own", "*")));
    vault.write(path, readRules("data/own", "data/*"));

    assertThat(undo(incident, 3).codes(path)).contains(MergeSkipReason.EDITED_LATER);

    vault.write("auth/userpass/users/owner", "{'password':'secret','token_policies':'respelled'}");
    JsonObject login = vault.logIn("auth/userpass/login/owner", "{'password':'secret'}");
    assertThat(vault.mayRead(login, "respelled/data/other")).isTrue();
    vault.write(path, readRules("data/own"));
    assertThat(undo(incident, 0).changes()).isEmpty();
  }

  private static String readRules(String... secrets) {
    return Stream.of(secrets)
        .map("path \"respelled/%s\" { capabilities = [\"read\"] }"::formatted)
        .collect(Collectors.joining(" ", "{'policy':'", "'}"));
  }

  @Test
  void partOfADeletedEngineDestroysNoLaterValue() {
    vault.enable("pay", "kv1");
    List.of("pay/app/db", "pay/other").forEach(path -> vault.write(path, "{'a':'old'}"));
    String[] incident =
        around(() -> {
          vault.delete("sys/mounts/pay");
          vault.enable("pay", "kv1");
        });
    vault.write("pay/app/db", "{'a':'later'}");

    vault.undo(with(incident, "--path", "pay/app/")).assertExitCode(3);
    assertThat(vault.read("pay/app/db", "a")).isEqualTo("later");
    vault.undo(incident[0], "--path", "pay/app/").assertExitCode(0);

    assertThat(vault.read("pay/app/db", "a")).isEqualTo("old");
    assertThat(vault.read("pay-replaced/app/db", "a")).isEqualTo("later");
    assertThat(vault.has("pay/other")).isFalse();
    vault.undo(incident).assertExitCode(0);
    assertThat(vault.read("pay/other", "a")).isEqualTo("old");
  }

  @Test
  void partOfADeletedCaKeepsItsRevocations() {
    vault.enable("pki", "pki");
    vault.write("pki/root/generate/internal", "{'common_name':'CA','key_type':'ec'}");
    List.of("web", "bad")
        .forEach(role ->
            vault.write("pki/roles/" + role, "{'allow_any_name':true,'key_type':'ec','ttl':'1h'}"));
    String serial =
        vault.write("pki/issue/web", "{'common_name':'a'}").get("serial_number").getAsString();
    vault.write("pki/revoke", "{'serial_number':'%s'}", serial);

    vault
        .undo(around(() -> vault.delete("sys/mounts/pki"), "--path", "pki/roles/web"))
        .assertExitCode(0);

    assertThat(vault.read("pki/cert/" + serial, "revocation_time")).isNotEqualTo("0");
    assertThat(vault.admin().list("pki/roles")).containsExactly("web");
    vault.write("pki/issue/web", "{'common_name':'b'}");
  }

  @Test
  void editWhileTheKeysAreEnteredIsAConflict() {
    String policy = "sys/policies/acl/waiting";
    vault.write(policy, POLICY, "old");
    String[] incident = around(() -> vault.write(policy, POLICY, "accident"));
    InputStream keys =
        new SequenceInputStream(
            new InputStream() {
              @Override
              public int read() {
                vault.write(policy, POLICY, "later");
                return -1;
              }

              @Override
              public int read(byte[] buffer, int offset, int length) {
                return read();
              }
            },
            new ByteArrayInputStream((String.join("\n", vault.keys()) + "\n").getBytes(UTF_8)));
    TestCommandLine cli = new TestCommandLine(vault.variables());

    int exitCode =
        cli.run(keys, "undo", incident[0], incident[1], "--confirm", "127.0.0.1", "--json");

    assertThat(exitCode).as(cli.out() + cli.err()).isEqualTo(3);
    JsonPlan plan = JsonPlan.parse(cli.out());
    assertThat(plan.skipped(Category.CONFLICT)).containsExactly(policy);
    assertThat(plan.changes()).isEmpty();
    assertThat(vault.read(policy, "policy")).contains("later");
  }

  @Test
  void editsAfterThePlanAreNotOverwritten() {
    vault.enable("raced1", "kv1");
    vault.enable("raced2", "kv2");
    Consumer<String> writeAll =
        value -> {
          vault.write("sys/policies/acl/raced", POLICY, value);
          vault.write("raced1/a", "{'a':'%s'}", value);
          vault.write("raced2/data/a", "{'data':{'a':'%s'}}", value);
          vault.write("identity/group/name/raced", "{'metadata':{'a':'%s'}}", value);
          vault.write("sys/mounts/raced1/tune", "{'description':'%s'}", value);
        };
    writeAll.accept("old");
    String[] incident = around(() -> writeAll.accept("accident"));
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when("Plan: ", () -> writeAll.accept("later"));

    Result result =
        vault.run(cli, List.of(), with(new String[] {"undo", "--confirm", "127.0.0.1"}, incident));

    assertThat(result.assertExitCode(3).output())
        .contains("Plan: 5 to update.", "Not everything is undone: 5 conflicts");
    assertThat(
            List.of(
                "sys/policies/acl/raced",
                "raced1/a",
                "raced2/data/a",
                "identity/group/name/raced",
                "sys/mounts/raced1/tune"))
        .allSatisfy(path -> assertThat(vault.read(path).toString()).contains("later"));
  }

  @Test
  void secretNamedConfigIsNotTheEnginesSettings() {
    vault.enable("secret", "kv2");
    vault.write("secret/data/config", "{'data':{'a':'old'}}");
    String[] incident = around(() -> vault.write("secret/config", "{'max_versions':3}"));
    vault.write("secret/data/config", "{'data':{'a':'later'}}");

    vault.undo(incident).assertExitCode(0);

    assertThat(vault.read("secret/config", "max_versions")).isEqualTo("0");
    assertThat(vault.read("secret/data/config").toString()).contains("later");
  }

  @Test
  void namesakeJoinsNoGroup() {
    vault.identity(
        "group", "admins", "{'member_entity_ids':'%s'}", vault.identity("entity", "ann", "{}"));
    String[] incident = around(() -> vault.delete("identity/entity/name/ann"));
    vault.identity("entity", "ann", "{}");

    assertThat(undo(incident, 3).skipped(Category.CONFLICT)).contains("identity/entity/name/ann");

    assertThat(list("identity/group/name/admins", "member_entity_ids")).isEmpty();
  }

  @Test
  void excludedGroupsDoNotChange() {
    String bob = vault.identity("entity", "bob", "{}");
    vault.identity("group", "excluded", "{'member_entity_ids':'%s'}", bob);

    vault
        .undo(around(() -> vault.delete("identity/entity/name/bob"), "--exclude", "identity/group"))
        .assertExitCode(0);

    assertThat(vault.id("entity", "bob")).isEqualTo(bob);
    assertThat(list("identity/group/name/excluded", "member_entity_ids")).isEmpty();
  }

  @Test
  void groupComesBackWithoutTheMemberWhoLeft() {
    String stays = vault.identity("entity", "stays", "{}");
    vault.identity(
        "group",
        "ops",
        "{'member_entity_ids':'%s,%s'}",
        stays,
        vault.identity("entity", "left", "{}"));
    String[] incident = around(() -> vault.delete("identity/group/name/ops"));
    vault.delete("identity/entity/name/left");

    vault.undo(incident).assertExitCode(0);

    assertThat(list("identity/group/name/ops", "member_entity_ids")).containsExactly(stays);
  }

  /** OpenBao has no LDAP built in. PostgreSQL shows the same with a real login. */
  @Test
  @Tag("vault")
  void nameStaysWithItsPassword() {
    try (PostgresServer database = PostgresServer.start()) {
      database.query(
          "CREATE ROLE one SUPERUSER LOGIN PASSWORD 'first'; CREATE ROLE two SUPERUSER LOGIN PASSWORD 'second'");
      vault.enable("database", "database");
      String config = "database/config/main";
      String connection =
          "{'plugin_name':'postgresql-database-plugin','connection_url':'%s','username':'%s','password':'%s'}";
      vault.write(config, connection, database.connectionUrl(), "one", "first");
      String[] incident =
          around(() -> vault.write(config, connection, database.connectionUrl(), "two", "second"));

      Result result = vault.undo(with(incident, "--json"));
      JsonPlan plan = JsonPlan.of(result, 3);
      assertThat(plan.skipped(Category.CONFLICT)).contains(config);
      assertThat(plan.notes(config)).contains(MergeSkipReason.BOUND_TO_PASSWORD.note("username"));
      assertThat(
              JsonPlan.of(vault.recover(incident[0], config, "--overwrite", "--json"), 3)
                  .notes(config))
          .contains(ItemProblem.ACCOUNT_KEPT.note("username"));
      vault.write("database/reset/main", "{}");

      takeBackAnyway(result.err()).assertExitCode(0);
      assertThat(vault.read(config).toString()).contains("\"one\"");
      vault.write("database/reset/main", "{}");
    }
  }

  @Test
  void quotaHasItsEnginesPathAfterTheNextUnseal() {
    vault.enable("limited", "kv1");
    vault.write("sys/quotas/rate-limit/limited", "{'path':'limited/','rate':900}");

    vault.undo(around(() -> vault.move("limited", "elsewhere"))).assertExitCode(0);

    LocalNode node = vault.cluster().leader();
    vault.cluster().restart(node);
    vault.awaitReadable("sys/quotas/rate-limit/limited");
    assertThat(vault.read("sys/quotas/rate-limit/limited", "path")).isEqualTo("limited/");
  }

  @Test
  void enginesThatTookEachOthersPathsGoBack() {
    List<String> engines = List.of("left", "right");
    engines.forEach(path -> vault.enable(path, "kv1"));
    engines.forEach(path -> vault.write(path + "/name", "{'a':'%s'}", path));

    vault
        .undo(
            around(() -> {
              vault.move("left", "between");
              vault.move("right", "left");
              vault.move("between", "right");
            }))
        .assertExitCode(0);

    assertThat(engines)
        .allSatisfy(path -> assertThat(vault.read(path + "/name", "a")).isEqualTo(path));
  }

  @Test
  void oldPasswordComesBackInASecondRun() {
    String user = "auth/userpass/users/cy";
    vault.write(user, "{'password':'old','token_policies':'dev'}");
    String[] incident =
        around(() -> vault.write(user, "{'password':'new','token_policies':'admin'}"));

    Result result = vault.undo(with(incident, "--json"));

    JsonPlan plan = JsonPlan.of(result, 0);
    assertThat(plan.flagged("access")).containsExactly(user);
    assertThat(plan.fields(user))
        .contains(new FieldDiff.ListDiff("token_policies", List.of("admin"), List.of("dev")));
    assertThat(plan.codes(user)).contains(MergeSkipReason.KEPT_CREDENTIALS);
    assertThat(result.err())
        .containsSubsequence("Undone.", "passwords or keys of 1 item weren't reverted");
    vault.undo(with(incident, "--old-credentials", user)).assertExitCode(0);

    assertThat(
            Json.textList(vault.logIn("auth/userpass/login/cy", "{'password':'old'}"), "policies"))
        .contains("dev");
  }

  @Test
  void planThatRevokesItsOwnTokenIsRefused() {
    vault.enable("auth/staff", "userpass");
    vault.write("auth/staff/users/admin", "{'password':'secret','token_policies':'all'}");
    String[] incident = around(() -> vault.move("auth/staff", "auth/moved"), "--dry-run");
    String token = vault.logInForToken("auth/moved/login/admin", "{'password':'secret'}");
    String child = vault.admin().withToken(token).post("auth/token/create").token();

    for (String own : List.of(token, child)) {
      assertThat(
              vault
                  .run(vault.withToken(own), List.of(), with(new String[] {"undo"}, incident))
                  .assertExitCode(3)
                  .output())
          .contains("Moving or replacing auth/moved/ would revoke your own token");
    }
  }

  @Test
  void batchTokenIsRefusedOnlyForAPause() {
    vault.write("auth/approle/role/batch", "{}");
    vault.write("sys/policies/acl/batch", POLICY, "old");
    String[] incident =
        around(
            () -> vault.delete("auth/approle/role/batch", "sys/policies/acl/batch"),
            "--confirm",
            "127.0.0.1");
    String token =
        vault
            .admin()
            .post("auth/token/create-orphan", Json.of("type", "batch", "policies", "all"))
            .token();
    String[] undo = with(new String[] {"undo"}, incident);

    assertThat(
            vault
                .run(vault.withToken(token), List.of(), with(undo, "--dry-run"))
                .assertExitCode(3)
                .output())
        .contains("batch token");
    vault
        .run(vault.withToken(token), List.of(), with(undo, "--path", "sys/policies/"))
        .assertExitCode(0);
  }

  @Test
  @Tag("openbao-only")
  void lockedNamespaceIsNamedAndTheRestGoesOn() {
    vault.write("sys/namespaces/team", "{}");
    vault.write("team/sys/policies/acl/inside", POLICY, "old");
    vault.write("auth/approle/role/outside", "{}");
    String[] incident =
        around(() -> vault.delete("team/sys/policies/acl/inside", "auth/approle/role/outside"));
    vault.write("sys/namespaces/api-lock/lock/team", "{}");

    assertThat(vault.undo(incident).assertExitCode(3).output())
        .containsSubsequence("team/sys/policies/acl/inside", "bao namespace unlock team");

    assertThat(vault.has("auth/approle/role/outside")).isTrue();
    vault.write("sys/namespaces/api-lock/unlock/team", "{}");
    vault.undo(incident).assertExitCode(0);
    assertThat(vault.has("team/sys/policies/acl/inside")).isTrue();
  }

  @Test
  void conflictNamesTheLaterEdit() {
    String role = "auth/approle/role/mixed";
    vault.write(role, "{}");
    String[] incident = around(() -> vault.write(role, "{'secret_id_bound_cidrs':'127.0.0.0/8'}"));
    vault.write(role, "{'bind_secret_id':false}");

    assertThat(undo(with(incident, "--path", role), 3).notes(role))
        .contains(MergeSkipReason.EDITED_BESIDE.note("bind_secret_id"));
  }

  @Test
  void commandForAConflictSparesTheFolderWithItsName() {
    vault.enable("odd", "kv1");
    List.of("odd/app", "odd/app/db").forEach(path -> vault.write(path, "{'a':'old'}"));
    String[] incident = around(() -> vault.write("odd/app", "{'a':'accident'}"));
    List.of("odd/app", "odd/app/db").forEach(path -> vault.write(path, "{'a':'later'}"));

    String output = vault.undo(with(incident, "--path", "odd/")).assertExitCode(3).output();
    assertThat(output).contains("if you need them), add: --exclude odd/app\n");
    takeBackAnyway(output).assertExitCode(0);
    assertThat(Stream.of("odd/app", "odd/app/db").map(path -> vault.read(path, "a")))
        .containsExactly("old", "later");
  }

  @Test
  @Tag("openbao-only")
  void deletedNamespaceIsNamedOnce() {
    vault.write("sys/namespaces/gone", "{}");
    vault.write("gone/sys/policies/acl/inside", POLICY, "old");

    String[] incident =
        around(() -> {
          vault.delete("sys/namespaces/gone");
          Waiting.until(
              "the deletion", Duration.ofMinutes(1), () -> !vault.has("sys/namespaces/gone"));
        });

    assertThat(undo(incident, 3).skipped(Category.FAILED)).containsExactly("sys/namespaces/gone");
  }

  @Test
  void versionThatVaultWouldDeleteIsReplaced() {
    vault.enable("expiring", "kv2");
    String value = "{'data':{'a':'same'}}";
    vault.write("expiring/data/db", value);
    String[] incident =
        around(() -> {
          vault.write("expiring/config", "{'delete_version_after':'1h'}");
          vault.write("expiring/data/db", value);
        });

    vault.undo(incident).assertExitCode(0);

    assertThat(
            vault
                .read("expiring/data/db")
                .getAsJsonObject("metadata")
                .get("deletion_time")
                .getAsString())
        .isEmpty();
    assertThat(vault.undo(incident).assertExitCode(0).output())
        .contains("There is nothing to undo");
  }

  @Test
  void keyThatWasCreatedAfterAPartialRunIsAConflict() {
    vault.enable("partial", "transit");
    vault.write("partial/keys/urgent", "{}");
    vault.write("partial/encrypt/orders", "{'plaintext':'aGk='}");
    String[] incident = around(() -> vault.delete("sys/mounts/partial"));
    vault.undo(with(incident, "--path", "partial/keys/urgent")).assertExitCode(0);
    vault.write("partial/encrypt/orders", "{'plaintext':'aGk='}");

    JsonPlan plan = undo(incident, 3);

    assertThat(plan.skipped(Category.CONFLICT)).contains("partial/keys/orders");
    assertThat(plan.codes("partial/keys/orders")).contains(MergeSkipReason.CREATED_AGAIN);
    assertThat(plan.status()).isEqualTo("partial");
  }
}
