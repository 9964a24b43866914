package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.OperatedCluster.output;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.TestCommandLine;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;

/** What the plans say about access, and what {@code undo} keeps so that nobody gets in. */
@Tag("both-products")
final class AccessIT {
  private static final String HEADING = "Changes who has access";
  private static final String PASSWORD = "{'password':'secret'}";

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/approle", "approle");
    vault.enable("auth/userpass", "userpass");
    vault.enable("secret", "kv2");
  }

  /** Returns the lines under the heading, which must come before all other changes. */
  private static String access(String plan) {
    Matcher section =
        Pattern.compile("(?m)^" + HEADING + ".*--exclude.*\n((?: .*\n)+)").matcher(plan);
    assertThat(section.find()).as(plan).isTrue();
    assertThat(plan.substring(0, section.start())).doesNotContain("\n  ");
    return section.group(1);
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
  void openRoleKeepsItsPolicies(String name, String accident, String later, String policies) {
    String role = "auth/approle/role/" + name;
    vault.write(role, "{'token_policies':'admin','token_bound_cidrs':'127.0.0.1/32'}");
    String from = vault.snapshot();
    vault.write(role, accident);
    String to = vault.snapshot();
    vault.write(role, later);

    assertThat(access(output(vault.undo(from, to), 3)))
        .contains(role, "conflict", "keeps its present policies", "bind_secret_id");
    JsonObject login =
        vault.logIn(
            "auth/approle/login", "{'role_id':'%s'}", vault.read(role + "/role-id", "role_id"));
    assertThat(Json.texts(login, "policies"))
        .containsExactlyInAnyOrder((policies + " default").split(" "));

    output(vault.undo(from, "--path", role), 0);
    assertThat(vault.read(role, "bind_secret_id")).isEqualTo("true");
    assertThat(Json.texts(vault.read(role), "token_policies")).containsExactly("admin");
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

    for (String option : List.of("--overwrite", "--exact")) {
      assertThat(
              access(
                  output(
                      vault.recover(snapshot, "identity/group/name/oncall", option, "--dry-run"),
                      0)))
          .contains("policies +admin", "members +ivan", "parent_groups +staff");
    }
    output(
        vault.recover(
            snapshot,
            "identity/group/name/oncall",
            "--exact",
            "--exclude",
            "identity/group/name/staff"),
        0);
    assertThat(Json.texts(vault.read("identity/group/name/oncall"), "parent_group_ids")).isEmpty();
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
            vault.undo(from, to, "--dry-run"),
            vault.recover(from, path, "secret/beside", "--dry-run"),
            vault.recover(from, path, "--exact", "--dry-run"))) {
      assertThat(access(output(result, 0)))
          .contains(path, "1 entity, 1 group, 1 role, 2 users")
          .doesNotContain("secret/");
    }

    vault.write(
        "sys/policies/acl/policies",
        "{'policy':'path \"sys/policies/*\" { capabilities = [\"create\",\"read\",\"update\"] }'}");
    String token =
        vault
            .admin()
            .post("auth/token/create", OperatedCluster.json("{'policies':['policies']}"))
            .auth()
            .get("client_token")
            .getAsString();
    assertThat(access(output(vault.recover(vault.withToken(token), from, path), 0)))
        .contains("who has it now is unknown, because your token");
  }

  @Test
  void returningSecretIdIsNamedAndCanBeDestroyed() {
    String role = "auth/approle/role/mailer";
    vault.write(role, "{}");
    JsonObject secretId = vault.write(role + "/secret-id", "{'metadata':'{\"host\":\"web1\"}'}");
    String accessor = secretId.get("secret_id_accessor").getAsString();
    String snapshot = vault.snapshot();
    vault.delete(role);

    assertThat(access(output(vault.undo(snapshot, "--dry-run"), 0)))
        .contains(accessor, "host=web1", "created at 20");
    String result = output(vault.recover(snapshot, role), 0);

    assertThat(access(result)).contains(accessor, "host=web1", "created at 20");
    assertThat(result)
        .contains("vault write %s/secret-id-accessor/destroy secret_id_accessor=".formatted(role))
        .doesNotContain(secretId.get("secret_id").getAsString());
    vault.write(role + "/secret-id-accessor/destroy", "{'secret_id_accessor':'%s'}", accessor);
    assertThat(vault.admin().list(role + "/secret-id")).isEmpty();
  }

  @Test
  void wholeLoginMethodNamesItsSecretIds() {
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
            vault.undo(snapshot, "--dry-run"),
            vault.recover(snapshot, "auth/machines/", "--dry-run"))) {
      assertThat(access(output(result, 0)))
          .contains("of auth/machines/role/web works again: accessor " + accessor);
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

    assertThat(output(vault.undo(from, to, "--old-credentials", role), 0))
        .doesNotContain(accessors.getLast());

    assertThat(vault.admin().list(role + "/secret-id")).containsExactly(accessors.getFirst());
    assertThat(output(vault.undo(from, to, "--old-credentials", role), 0))
        .contains("nothing to undo");
  }

  @Test
  void valueThatWasDestroyedLaterIsAConflict() {
    vault.write("secret/data/leaked", "{'data':{'value':'leaked'}}");
    String from = vault.snapshot();
    vault.write("secret/data/leaked", "{'data':{'value':'accident'}}");
    String to = vault.snapshot();
    vault.write("secret/destroy/leaked", "{'versions':[1]}");

    assertThat(output(vault.undo(from, to), 3)).contains("version 1 was destroyed");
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

    assertThat(access(output(vault.undo(withShorter, withLonger), 3)))
        .contains(path, "lacks certificates that are revoked now");
    assertThat(vault.read(path).getAsJsonObject("serials").size()).isEqualTo(2);
    for (Runnable accident :
        List.<Runnable>of(
            () -> vault.write(path, "{'crl':'%s'}", shorter), () -> vault.delete(path))) {
      accident.run();
      assertThat(access(output(vault.undo(withLonger), 0))).contains(path);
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

    assertThat(output(vault.undo(first, second), 3))
        .containsSubsequence("Conflicts", "identity/group/name/admins", "was deleted after");
    assertThat(access(output(vault.undo(second), 0))).contains("members +intern");
    output(vault.undo(first, second), 0);
    assertThat(Json.texts(vault.read("identity/group/name/admins"), "member_entity_ids")).isEmpty();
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
            HEADING, "identity/group/name/leavers: is recreated; members +lea", "Lost")
        .contains(
            "users/bound: change token_bound_cidrs -192.0.2.0/24",
            "users/denied: change token_policies -no-secrets",
            "identity/mfa/login-enforcement/lea: is removed",
            "sys/policies/acl/no-secrets: is removed; who has it now: 1 user")
        .doesNotContain("secret/later", "\nLogin ");
  }

  @Test
  void restoreSaysThatItEndsTheOwnRenewedToken() {
    vault.write(
        "sys/policies/acl/all",
        "{'policy':'path \"*\" { capabilities = [\"create\",\"read\",\"update\",\"delete\",\"list\",\"sudo\"] }'}");
    List<String> tokens =
        Stream.of("8s", "1h")
            .map(ttl ->
                vault
                    .admin()
                    .post("auth/token/create", Json.of("policies", List.of("all"), "ttl", ttl))
                    .auth()
                    .get("client_token")
                    .getAsString())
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
    return output(
        vault.run(cli, List.of(), "restore", snapshot, "--dry-run", "--decrypt", "--all"), 0);
  }
}
