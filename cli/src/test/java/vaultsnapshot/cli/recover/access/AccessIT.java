package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoSetup;

/** What the plans say about access, and what {@code undo} keeps so that nobody gets in. */
@Tag("both-products-weekly")
final class AccessIT {
  private static final String PASSWORD = "{'password':'secret'}";

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/approle", "approle");
    vault.enable("auth/userpass", "userpass");
    vault.enable("secret", "kv2");
  }

  /** Checks that the command succeeds, and that its plan marks the path as an access change. */
  private static JsonPlan changingAccess(Result result, String path) {
    JsonPlan plan = JsonPlan.of(result, 0);
    assertThat(plan.flagged("access")).contains(path);
    return plan;
  }

  private static JsonObject onlySecretId(Result result, String path) {
    List<JsonObject> secretIds =
        Json.objects(changingAccess(result, path).change(path), "secretIds");
    assertThat(secretIds).hasSize(1);
    return secretIds.getFirst();
  }

  private static FieldDiff adds(String field, String member) {
    return new FieldDiff.ListDiff(field, List.of(), List.of(member));
  }

  private static void policy(String name) {
    vault.write(
        "sys/policies/acl/" + name, "{'policy':'path \"%s\" { capabilities = [\"read\"] }'}", name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          opened   | {'token_policies':'read','bind_secret_id':false}       | {'token_num_uses':5}     | read
          harmless | {'token_policies':'read'}                              | {'bind_secret_id':false} | read
          denied   | {'token_policies':'admin,deny','bind_secret_id':false} | {'token_num_uses':5}     | admin deny
          """)
  void openRoleKeepsItsPolicies(String name, String incident, String later, String policies) {
    String role = "auth/approle/role/" + name;
    vault.write(role, "{'token_policies':'admin','token_bound_cidrs':'127.0.0.1/32'}");
    String from = vault.snapshot();
    vault.write(role, incident);
    String to = vault.snapshot();
    vault.write(role, later);

    JsonPlan plan = JsonPlan.of(vault.undo(from, to, "--json"), 3);

    assertThat(plan.skipped(Category.CONFLICT)).containsExactly(role);
    assertThat(plan.notes(role))
        .anyMatch(note ->
            note.is(MergeSkipReason.BOUND_TO_SETTINGS) && note.values().contains("bind_secret_id"));
    JsonObject login =
        vault.logIn(
            "auth/approle/login", "{'role_id':'%s'}", vault.read(role + "/role-id", "role_id"));
    assertThat(Json.textList(login, "policies"))
        .containsExactlyInAnyOrder((policies + " default").split(" "));

    vault.undo(from, "--path", role).assertExitCode(0);
    assertThat(vault.read(role, "bind_secret_id")).isEqualTo("true");
    assertThat(Json.textList(vault.read(role), "token_policies")).containsExactly("admin");
  }

  @Test
  void groupComesBackWithTheNamesOfItsPeople() {
    String dev =
        vault.identity(
            "group",
            "oncall",
            "{'policies':'admin','member_entity_ids':'%s'}",
            vault.identity("entity", "ivan", "{}"));
    vault.identity("group", "staff", "{'member_group_ids':'%s'}", dev);
    String snapshot = vault.snapshot();
    vault.write("identity/group/name/staff", "{'member_group_ids':[]}");
    vault.delete("identity/group/name/oncall");

    String group = "identity/group/name/oncall";
    for (String option : List.of("--overwrite", "--exact")) {
      Result result = vault.recover(snapshot, group, option, "--dry-run", "--json");
      assertThat(changingAccess(result, group).fields(group))
          .contains(
              adds("policies", "admin"), adds("members", "ivan"), adds("parent_groups", "staff"));
    }
    vault
        .recover(
            snapshot,
            "identity/group/name/oncall",
            "--exact",
            "--exclude",
            "identity/group/name/staff")
        .assertExitCode(0);
    assertThat(Json.textList(vault.read("identity/group/name/oncall"), "parent_group_ids"))
        .isEmpty();
  }

  @Test
  void policyComesBackWithTheNumberOfItsHolders() {
    String path = "sys/policies/acl/contractor";
    policy("contractor");
    vault.write("secret/data/beside", "{'data':{'a':'b'}}");
    String from = vault.snapshot();
    vault.delete(path, "secret/metadata/beside");
    String to = vault.snapshot();
    List.of("carl", "cora")
        .forEach(name ->
            vault.write(
                "auth/userpass/users/" + name,
                "{'password':'secret','token_policies':'contractor'}"));
    vault.write("auth/approle/role/contractor", "{'token_policies':'contractor'}");
    vault.identity("entity", "contractor", "{'policies':'contractor'}");
    vault.identity("group", "contractors", "{'policies':'contractor'}");

    for (Result result :
        List.of(
            vault.undo(from, to, "--dry-run", "--json"),
            vault.recover(from, path, "secret/beside", "--dry-run", "--json"),
            vault.recover(from, path, "--exact", "--dry-run", "--json"))) {
      JsonPlan plan = JsonPlan.of(result, 0);
      assertThat(plan.flagged("access")).containsExactly(path);
      assertThat(plan.change(path).get("attachments"))
          .isEqualTo(json("{'counts':{'entity':1,'group':1,'role':1,'user':2}}"));
    }

    vault.write(
        "sys/policies/acl/policies",
        "{'policy':'path \"sys/policies/*\" { capabilities = [\"create\",\"read\",\"update\"] }'}");
    String token = vault.admin().createToken(json("{'policies':['policies']}"));
    JsonPlan limited =
        changingAccess(vault.recover(vault.withToken(token), from, path, "--json"), path);
    assertThat(limited.change(path).get("attachments"))
        .isEqualTo(json("{'counts':{},'gap':'permission-denied'}"));
  }

  @Test
  void returningSecretIdIsNamedAndCanBeDestroyed() {
    String role = "auth/approle/role/mailer";
    vault.write(role, "{}");
    JsonObject secretId = vault.write(role + "/secret-id", "{'metadata':'{\"host\":\"web1\"}'}");
    String accessor = secretId.get("secret_id_accessor").getAsString();
    String snapshot = vault.snapshot();
    vault.delete(role);

    JsonObject planned = onlySecretId(vault.undo(snapshot, "--dry-run", "--json"), role);
    assertThat(Json.text(planned, "accessor")).hasValue(accessor);
    assertThat(Json.text(planned, "metadata")).hasValue("host=web1");
    assertThat(planned.get("createdAt").getAsString()).startsWith("20");
    String result = vault.recover(snapshot, role).assertExitCode(0).output();

    assertThat(result)
        .containsSubsequence("Access changes", accessor, "created at 20", "host=web1");
    assertThat(result)
        .contains("vault write %s/secret-id-accessor/destroy secret_id_accessor=".formatted(role))
        .doesNotContain(secretId.get("secret_id").getAsString());
    vault.write(role + "/secret-id-accessor/destroy", "{'secret_id_accessor':'%s'}", accessor);
    assertThat(vault.admin().list(role + "/secret-id")).isEmpty();
  }

  @Test
  void wholeAuthMethodNamesItsSecretIds() {
    vault.enable("auth/machines", "approle");
    vault.write("auth/machines/role/web", "{}");
    String accessor =
        vault
            .write("auth/machines/role/web/secret-id", "{}")
            .get("secret_id_accessor")
            .getAsString();
    String snapshot = vault.snapshot();
    vault.delete("sys/auth/machines");

    for (Result result :
        List.of(
            vault.undo(snapshot, "--dry-run", "--json"),
            vault.recover(snapshot, "auth/machines/", "--dry-run", "--json"))) {
      JsonObject secretId = onlySecretId(result, "auth/machines/");
      assertThat(Json.text(secretId, "role")).hasValue("auth/machines/role/web");
      assertThat(Json.text(secretId, "accessor")).hasValue(accessor);
    }
  }

  @Test
  void secretIdThatWasDestroyedLaterStaysGone() {
    String role = "auth/approle/role/twice";
    vault.write(role, "{}");
    List<String> accessors =
        Stream.generate(() ->
                vault.write(role + "/secret-id", "{}").get("secret_id_accessor").getAsString())
            .limit(2)
            .toList();
    String from = vault.snapshot();
    vault.write(
        role + "/secret-id-accessor/destroy", "{'secret_id_accessor':'%s'}", accessors.getFirst());
    String to = vault.snapshot();
    vault.write(
        role + "/secret-id-accessor/destroy", "{'secret_id_accessor':'%s'}", accessors.getLast());

    assertThat(vault.undo(from, to, "--old-credentials", role).assertExitCode(0).output())
        .doesNotContain(accessors.getLast());

    assertThat(vault.admin().list(role + "/secret-id")).containsExactly(accessors.getFirst());
    assertThat(vault.undo(from, to, "--old-credentials", role).assertExitCode(0).output())
        .contains("nothing to undo");
  }

  @Test
  void valueThatWasDestroyedLaterIsAConflict() {
    vault.write("secret/data/leaked", "{'data':{'value':'leaked'}}");
    String from = vault.snapshot();
    vault.write("secret/data/leaked", "{'data':{'value':'accident'}}");
    String to = vault.snapshot();
    vault.write("secret/destroy/leaked", "{'versions':[1]}");

    assertThat(JsonPlan.of(vault.undo(from, to, "--json"), 3).notes("secret/leaked"))
        .contains(MergeSkipReason.DESTROYED_LATER.note(1));
    assertThat(vault.read("secret/data/leaked").get("data").toString()).contains("accident");
  }

  @Test
  void listOfRevocationsOnlyGrows() {
    String path = "auth/cert/crls/company";
    vault.enable("auth/cert", "cert");
    vault.enable("ca", "pki");
    vault.write("ca/root/generate/internal", "{'common_name':'ca','key_type':'ec','ttl':'9h'}");
    vault.write("ca/roles/any", "{'allow_any_name':true,'key_type':'ec','ttl':'1h'}");
    String shorter = revokeOneMore();
    String longer = revokeOneMore();
    vault.write(path, "{'crl':'%s'}", shorter);
    String withShorter = vault.snapshot();
    vault.write(path, "{'crl':'%s'}", longer);
    String withLonger = vault.snapshot();

    assertThat(JsonPlan.of(vault.undo(withShorter, withLonger, "--json"), 3).codes(path))
        .contains(MergeSkipReason.LIFTS_REVOCATION);
    assertThat(vault.read(path).getAsJsonObject("serials").size()).isEqualTo(2);
    for (Runnable incident :
        List.<Runnable>of(
            () -> vault.write(path, "{'crl':'%s'}", shorter), () -> vault.delete(path))) {
      incident.run();
      changingAccess(vault.undo(withLonger, "--json"), path);
      assertThat(vault.read(path).getAsJsonObject("serials").size()).isEqualTo(2);
    }
  }

  /** Returns the CA's list afterwards. */
  private static String revokeOneMore() {
    vault.write(
        "ca/revoke",
        "{'serial_number':%s}",
        vault.write("ca/issue/any", "{'common_name':'client'}").get("serial_number"));
    return vault.read("ca/cert/crl", "certificate");
  }

  @Test
  void internWhoWasAddedToAGroupThatIsGoneIsAConflict() {
    String intern = vault.identity("entity", "intern", "{}");
    vault.identity("group", "admins", "{'policies':'admin'}");
    String first = vault.snapshot();
    vault.write("identity/group/name/admins", "{'member_entity_ids':'%s'}", intern);
    String second = vault.snapshot();
    vault.delete("identity/group/name/admins");

    String group = "identity/group/name/admins";
    JsonPlan plan = JsonPlan.of(vault.undo(first, second, "--json"), 3);
    assertThat(plan.skipped(Category.CONFLICT)).contains(group);
    assertThat(plan.codes(group)).contains(MergeSkipReason.DELETED_LATER);
    assertThat(changingAccess(vault.undo(second, "--json"), group).fields(group))
        .contains(adds("members", "intern"));
    vault.undo(first, second).assertExitCode(0);
    assertThat(Json.textList(vault.read("identity/group/name/admins"), "member_entity_ids"))
        .isEmpty();
  }

  @Test
  void restoreNamesEachRestrictionThatItRemoves() {
    List.of("bound", "denied")
        .forEach(name -> vault.write("auth/userpass/users/" + name, PASSWORD));
    vault.identity(
        "group", "leavers", "{'member_entity_ids':'%s'}", vault.identity("entity", "lea", "{}"));
    String snapshot = vault.snapshot();
    vault.write("auth/userpass/users/bound", "{'token_bound_cidrs':'192.0.2.0/24'}");
    policy("no-secrets");
    vault.write("auth/userpass/users/denied", "{'token_policies':'no-secrets'}");
    String method =
        vault
            .write("identity/mfa/method/totp", "{'issuer':'vault'}")
            .get("method_id")
            .getAsString();
    vault.write(
        "identity/mfa/login-enforcement/lea",
        "{'mfa_method_ids':'%s','identity_entity_ids':'%s'}",
        method,
        vault.id("entity", "lea"));
    vault.delete("identity/group/name/leavers");
    vault.write("secret/data/later", "{'data':{'a':'b'}}");

    assertThat(planOfRestore(new TestCommandLine(vault.variables()), snapshot))
        .containsSubsequence(
            "The restore makes these access changes",
            "identity/group/name/leavers: will be recreated; members +lea",
            "Lost",
            "Later writes to these paths",
            "): secret/later")
        .contains(
            "users/bound: change token_bound_cidrs -192.0.2.0/24",
            "users/denied: change token_policies -no-secrets",
            "identity/mfa/login-enforcement/lea: will be removed",
            "sys/policies/acl/no-secrets: will be removed; currently attached to 1 user")
        .containsOnlyOnce("secret/later")
        .doesNotContain("\nLogin ");
  }

  @Test
  void restoreSaysThatItEndsTheOwnRenewedToken() {
    vault.putPolicy("all", BaoSetup.ADMIN_HCL);
    List<String> tokens =
        Stream.of("8s", "1h")
            .map(ttl -> vault.admin().createToken(Json.of("policies", List.of("all"), "ttl", ttl)))
            .toList();
    Instant end = Instant.now().plusSeconds(9);
    // The time of a snapshot is rounded to seconds.
    Waiting.until(
        "the next second", Duration.ofMinutes(1), () -> Instant.now().isAfter(end.minusSeconds(8)));
    String snapshot = vault.snapshot();
    tokens.forEach(
        token -> vault.write("auth/token/renew", "{'token':'%s','increment':'2h'}", token));
    Waiting.until("the token's first end", Duration.ofMinutes(1), () -> Instant.now().isAfter(end));

    assertThat(planOfRestore(vault.withToken(tokens.getFirst()), snapshot)).contains("\nLogin ");
    assertThat(planOfRestore(vault.withToken(tokens.getLast()), snapshot))
        .doesNotContain("\nLogin ");
  }

  private static String planOfRestore(TestCommandLine cli, String snapshot) {
    return vault
        .run(cli, List.of(), "restore", snapshot, "--dry-run", "--decrypt", "--all")
        .assertExitCode(0)
        .output();
  }
}
