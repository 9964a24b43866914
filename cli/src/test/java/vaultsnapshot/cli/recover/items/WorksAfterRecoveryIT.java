package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.clients.Authenticator;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** After the exit code 0, a recovered item works. Otherwise, the result says what it lacks. */
@Tag("both-products-weekly")
final class WorksAfterRecoveryIT {
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(LocalCluster.builder().withRawStorage().start());
  }

  /** A cancelled 'kv metadata delete' has deleted the versions' data, but not yet the metadata. */
  @ParameterizedTest
  @CsvSource({"all, all/", "named, named/db"})
  void secretWithoutItsDataIsRewritten(String mount, String typed) {
    vault.enable(mount, "kv2");
    vault.write(mount + "/data/db", "{'data':{'password':'right'}}");
    String before = vault.snapshot();
    KvEngines.loseData(vault, mount);

    vault.recover(before, typed).assertExitCode(0);

    assertThat(vault.read(mount + "/data/db").toString()).contains("right");
  }

  /** Vault stores this link in the subgroup, but users edit it on the parent. */
  @Test
  void groupRegainsItsSubgroup() {
    String parent = "identity/group/name/parent";
    String child = vault.identity("group", "child", "{}");
    vault.write(parent, "{'member_group_ids':'%s'}", child);
    String before = vault.snapshot();
    vault.write(parent, "{'member_group_ids':[]}");

    String output = vault.recover(before, parent, "--overwrite").assertExitCode(0).output();

    assertThat(output).contains("Access changes", "child");
    assertThat(Json.textList(vault.read(parent), "member_group_ids")).containsExactly(child);
  }

  /** CAs are imported in the order of their IDs, so the default is the one that comes first. */
  @ParameterizedTest
  @ValueSource(strings = {"disabled", "emptied", "halved"})
  void importedCaDoesNotTakeOverAsTheDefault(String mount) {
    vault.enable(mount, "pki");
    for (String name : List.of("one", "two")) {
      vault.write(mount + "/root/generate/internal", "{'common_name':'%s','key_type':'ec'}", name);
    }
    List<String> ids = vault.admin().list(mount + "/issuers").stream().sorted().toList();
    vault.write(
        mount + "/config/issuers",
        "{'default':'%s','default_follows_latest_issuer':true}",
        ids.getFirst());
    String certificate = vault.read(mount + "/issuer/default", "certificate");
    String before = vault.snapshot();
    switch (mount) {
      case "disabled" -> vault.delete("sys/mounts/" + mount);
      case "emptied" -> ids.forEach(id -> vault.delete(mount + "/issuer/" + id));
      default -> vault.delete(mount + "/issuer/" + ids.getLast());
    }

    vault.recover(before, mount + "/").assertExitCode(0);

    assertThat(vault.read(mount + "/issuer/default", "certificate")).isEqualTo(certificate);
    assertThat(vault.read(mount + "/config/issuers", "default_follows_latest_issuer"))
        .isEqualTo("true");
  }

  @Test
  void resultSaysThatARecreatedRoleKeepsItsNewRoleId() {
    String role = "auth/recreated/role/web";
    vault.enable("auth/recreated", "approle");
    vault.write(role, "{'token_policies':'web'}");
    String before = vault.snapshot();
    vault.delete(role);
    vault.write(role, "{}");
    String command =
        "recover %s --overwrite --old-credentials --snapshot %s".formatted(role, before);

    assertThat(vault.recover(before, role, "--overwrite").assertExitCode(0).output())
        .containsSubsequence(command, "Recovered " + role, command);
  }

  @Test
  void oidcClientFailsUntilItsKeyAndAssignmentAreBack() {
    String client = "identity/oidc/client/wiki";
    String key = "identity/oidc/key/wiki";
    String assignment = "identity/oidc/assignment/staff";
    vault.write(key, "{'allowed_client_ids':'*','algorithm':'ES256'}");
    vault.write(assignment, "{}");
    vault.write(client, "{'key':'wiki','assignments':'staff,allow_all'}");
    String before = vault.snapshot();
    vault.delete(client, key, assignment);

    assertThat(vault.undo(before, "--path", client, "--dry-run").assertExitCode(3).output())
        .contains(key, assignment);
    assertThat(vault.recover(before, client).assertExitCode(3).output()).contains(key, assignment);
    assertThat(vault.recover(before, client).assertExitCode(3).output()).contains(key, assignment);
    vault.recover(before, client, key, assignment).assertExitCode(0);

    assertThat(List.of(client, key, assignment)).allMatch(vault::has);
  }

  @Test
  void rolesAndProvidersNameWhatTheyLack() {
    vault.enable("db", "database");
    vault.write(
        "db/config/main",
        "{'plugin_name':'postgresql-database-plugin','connection_url':'host=%s','verify_connection':false}",
        vault.file("no-database"));
    vault.write("db/roles/app", "{'db_name':'main','creation_statements':'SELECT 1'}");
    vault.write("identity/oidc/key/app", "{'algorithm':'ES256'}");
    vault.write("identity/oidc/role/app", "{'key':'app'}");
    vault.write("identity/oidc/scope/email", "{'template':'{}'}");
    vault.write("identity/oidc/provider/app", "{'scopes_supported':'email'}");
    String before = vault.snapshot();

    Map.of(
            "db/roles/app",
            "db/config/main",
            "identity/oidc/role/app",
            "identity/oidc/key/app",
            "identity/oidc/provider/app",
            "identity/oidc/scope/email")
        .forEach((item, needed) -> {
          vault.delete(item, needed);
          assertThat(vault.recover(before, item, "--dry-run").assertExitCode(3).output())
              .contains(needed);
          vault.recover(before, item, needed, "--dry-run").assertExitCode(0);
        });
  }

  @Test
  void suggestedCommandRecoversADestroyedTotpEnrolment() {
    String accessor = vault.enable("auth/staff", "userpass");
    vault.write("auth/staff/users/ann", "{'password':'right'}");
    String entity = vault.identity("entity", "ann", "{}");
    vault.alias(entity, accessor, "ann");
    String method =
        vault.write("identity/mfa/method/totp", "{'issuer':'test'}").get("method_id").getAsString();
    Authenticator phone = new Authenticator(vault.admin(), method, entity);
    vault.write(
        "identity/mfa/login-enforcement/staff",
        "{'mfa_method_ids':['%s'],'auth_method_accessors':['%s']}",
        method,
        accessor);
    String before = vault.snapshot();
    vault.write(
        "identity/mfa/method/totp/admin-destroy",
        "{'method_id':'%s','entity_id':'%s'}",
        method,
        entity);
    String path = "identity/entity/name/ann";

    assertThat(
            List.of(
                vault.recover(before, path).assertExitCode(0).output(),
                vault.recover(before, path, "--exact").assertExitCode(0).output()))
        .allSatisfy(text -> assertThat(text).contains("--exact --overwrite --old-credentials"));
    vault.recover(before, path, "--exact", "--overwrite", "--old-credentials").assertExitCode(0);

    JsonObject login = vault.logIn("auth/staff/login/ann", "{'password':'right'}");
    assertThat(phone.finish(vault.admin(), login).get("entity_id").getAsString()).isEqualTo(entity);
  }

  @ParameterizedTest
  @ValueSource(strings = {"policies", "token_policies"})
  void undoRevertsAUserThatVault11Wrote(String field) {
    String mount = "auth/old-" + field;
    vault.enable(mount, "userpass");
    vault.write(mount + "/users/bob", "{'password':'right'}");
    String raw = "sys/raw/auth/" + vault.read("sys/" + mount, "uuid") + "/user/bob";
    JsonObject user =
        json(
            "{'Password':'','Policies':['dev','ops'],'TTL':600000000000,'MaxTTL':0,'BoundCIDRs':null}");
    user.add("PasswordHash", json(vault.read(raw, "value")).get("PasswordHash"));
    vault.admin().post(raw, Json.of("value", user.toString()));
    String[] incident =
        vault.around(() -> vault.write(mount + "/users/bob", "{'%s':'dev,admin'}", field));

    vault.undo(incident).assertExitCode(0);

    JsonObject login = vault.logIn(mount + "/login/bob", "{'password':'right'}");
    assertThat(Json.textList(login, "policies")).containsExactly("default", "dev", "ops");
    assertThat(login.get("lease_duration").getAsInt()).isEqualTo(600);
  }

  @Test
  void undoCountsRevokedTokensButNotExpiredOnes() {
    String parent = createToken(vault.admin(), "1h");
    for (int i = 0; i < 20; i++) {
      createToken(vault.admin().withToken(parent), "1h");
    }
    createToken(vault.admin(), "2s");
    String before = vault.snapshot();
    vault.write("auth/token/revoke", "{'token':'%s'}", parent);
    Waiting.until(
        "the end of the tokens",
        Duration.ofSeconds(30),
        () -> vault.admin().list("sys/leases/lookup/auth/token/create/").isEmpty());

    assertThat(vault.undo(before).assertExitCode(0).output())
        .contains("21 unexpired tokens", "nothing to undo");
  }

  private static String createToken(BaoApi parent, String ttl) {
    return parent.createToken(Json.of("ttl", ttl));
  }
}
