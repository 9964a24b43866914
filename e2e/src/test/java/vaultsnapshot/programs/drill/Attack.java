package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.Product;

/** A compromised cluster, and an operator who does what the text around attack.md's blocks says. */
final class Attack {
  private static final String WEAKENED_KEY = "transit/keys/weakened";

  private final Outage outage;
  private final Operator operator;
  private final PostgresServer database;
  private final Applications applications;
  private final RetiredKeys retired;
  private final List<String> stolenTokens = new ArrayList<>();
  private final List<JsonObject> stolenLogins;
  private final JsonObject olderUser;
  private final JsonObject newerUser;
  private final String order;
  private final JsonObject payment;
  private String plan = "";

  /** Takes the snapshot to restore, and then makes both legitimate and hostile changes. */
  Attack(Outage outage, PostgresServer database) throws Exception {
    this.outage = outage;
    this.operator = outage.operator;
    this.database = database;
    retired = new RetiredKeys(outage);
    BaoApi admin = operator.api();
    applications = new Applications(database, admin);
    admin.post("transit/keys/payments");
    admin.post(WEAKENED_KEY);
    admin.post(
        "database/roles/user",
        Json.of(
            "db_name", "main",
            "creation_statements", "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}'"));
    olderUser = admin.get("database/creds/user").data();
    stolenLogins = List.of(newLogin(admin, "snapshot"), newLogin(admin, "web"));
    String revoked = newToken(admin, "default");
    stolenTokens.addAll(List.of(operator.token(), revoked, newToken(admin, "root")));
    outage.takeSnapshot();
    outage.deploy();
    outage.follow(outage.account.withPolicy("Outage procedures"));

    order = applications.moveOn(admin);
    admin.post("transit/keys/payments/config", Json.of("deletion_allowed", true));
    admin.delete("transit/keys/payments");
    payment = admin.post("transit/encrypt/payments", Json.of("plaintext", "cGFpZA==")).data();
    admin.post(WEAKENED_KEY + "/rotate");
    admin.post(WEAKENED_KEY + "/config", Json.of("exportable", true));
    newerUser = admin.get("database/creds/user").data();
    stolenTokens.add(newToken(admin, "root"));
    new BaoSetup(admin).policy("planted", "path \"*\" { capabilities = [\"read\"] }");
    new KvStore(admin, "kv").write("old", Map.of("password", "planted"));
    admin.withToken(revoked).post("auth/token/revoke-self");
  }

  private static String newToken(BaoApi admin, String policy) {
    JsonObject auth =
        admin.post("auth/token/create-orphan", Json.of("policies", List.of(policy))).auth();
    return auth.get("client_token").getAsString();
  }

  private static JsonObject newLogin(BaoApi admin, String role) {
    String path = "auth/approle/role/" + role;
    JsonObject login = admin.get(path + "/role-id").data();
    login.add("secret_id", admin.post(path + "/secret-id").data().get("secret_id"));
    return login;
  }

  void follow(List<String> blocks) throws Exception {
    for (String block : blocks) {
      follow(block);
    }
  }

  private void follow(String block) throws Exception {
    if (block.contains("--dry-run")) {
      plan = operator.type(outage.withSnapshotTime(block));
    } else if (block.contains("LEASE_ID")) {
      for (String command : ListedLeases.substitute(block, plan)) {
        operator.type(command);
      }
    } else if (block.contains(" -init")) {
      rekey(block);
    } else if (block.contains("database/")) {
      if (block.contains("Database password")) {
        applications.resetDatabasePassword();
      }
      operator.type(block);
    } else {
      // The tests have version 1 of the AWS CLI, which has no "logs tail".
      outage.follow(
          block.replaceFirst("logs tail (\\S+).*", "logs filter-log-events --log-group-name $1"));
    }
    if (block.contains("vault secrets list")) {
      awaitElection(outage.cluster.nodes().getFirst().api().withToken(operator.token()));
      assertSuspended();
    }
  }

  /** Retries a write, because OpenBao's standbys serve reads before the election is over. */
  static void awaitElection(BaoApi node) {
    Waiting.until(
        "an active node",
        Duration.ofMinutes(2),
        () -> node.call("POST", "cubbyhole/probe", Optional.of(Json.of("a", 1))).status() == 204);
  }

  /** Skips the blocks for auto-unseal and for the other product. */
  private void rekey(String block) throws Exception {
    String program = Product.chosen() == Product.VAULT ? "vault" : "bao";
    if (block.startsWith(program) && !block.contains("recovery")) {
      outage.follow(block.lines().toList());
      assertSuspended();
    }
  }

  private void assertSuspended() throws Exception {
    assertThat(outage.runSchedule()).as("a backup under the exposed keys").isFalse();
  }

  /** Runs the printed repair commands, without passwords and keys that were made exportable. */
  void repair(String commands) throws Exception {
    for (String command : commands.replaceAll(" database/\\S+", "").lines().toList()) {
      String preview = operator.type(command + " --dry-run");
      operator.type(preview.contains("exportable") ? command.replace(WEAKENED_KEY, "") : command);
    }
  }

  void assertOnlyOwnTokenWorks() throws Exception {
    BaoApi api = operator.api();
    assertThat(stolenTokens)
        .filteredOn(token -> statusOf(api.withToken(token)) != 403)
        .containsExactly(operator.token());
  }

  /** Checks what needs the plan and backup of a restore on the same hosts. */
  void assertRepaired() throws Exception {
    applications.checkDecryption(operator.api(), order);
    assertThat(operator.api().post("transit/decrypt/payments-newer", payment).data().toString())
        .contains("cGFpZA==");
    assertThat(logsIn(newerUser)).as("the database user whose lease is lost").isFalse();
  }

  void assertRepelled() throws Exception {
    outage.assertRestored();
    BaoApi admin = operator.api();
    assertThat(admin.statusOf("sys/policies/acl/planted")).contains(404);
    assertThat(admin.get(WEAKENED_KEY).data().get("exportable").getAsBoolean()).isFalse();
    assertThat(stolenTokens).map(admin::withToken).map(Attack::statusOf).containsOnly(403);
    for (JsonObject login : stolenLogins) {
      assertThat(admin.call("POST", "auth/approle/login", Optional.of(login)).status())
          .isEqualTo(400);
    }
    assertThat(logsIn(olderUser)).as("the database user from the snapshot").isFalse();
    applications.checkDatabase(admin);
    RunbookChainsIT.assertSafeBackupsResume(outage, retired);
  }

  /** Follows the last step, which must come after the checks that need the root token. */
  void revokeRootToken() throws Exception {
    operator.type(Page.read("docs/outage/attack.md").inlineCode("vault token revoke -self"));
    assertThat(statusOf(operator.api())).isEqualTo(403);
  }

  private static int statusOf(BaoApi withToken) {
    return withToken.statusOf("auth/token/lookup-self").orElseThrow();
  }

  private boolean logsIn(JsonObject user) {
    return database.accepts(user.get("username").getAsString(), user.get("password").getAsString());
  }
}
