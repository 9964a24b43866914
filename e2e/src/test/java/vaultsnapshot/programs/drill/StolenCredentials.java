package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalNode;

/** The tokens, secret IDs and database users that someone has taken from a cluster. */
final class StolenCredentials {
  private static final String LEASE_PATH = "database/creds/user";

  private final Rebuild rebuild;
  private final Operator operator;
  private final List<String> tokens = new ArrayList<>();
  private final List<JsonObject> logins;
  private final List<BaoAnswer> leases = new ArrayList<>();
  private final BaoAnswer batchLease;

  StolenCredentials(Rebuild rebuild) throws IOException {
    this.rebuild = rebuild;
    operator = rebuild.outage.operator;
    BaoApi admin = operator.api();
    new BaoSetup(admin).policy("reader", "path \"*\" { capabilities = [\"read\"] }");
    admin.post(
        "database/roles/user",
        Json.of(
            "db_name", "main",
            "creation_statements", "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}'"));
    logins = List.of(newLogin(admin, "snapshot"), newLogin(admin, "web"));
    tokens.add(operator.token());
    batchLease = admin.withToken(stealToken("batch", "reader")).get(LEASE_PATH);
    leases.add(batchLease);
    stealMore();
  }

  /** Takes a token of each kind, and a database user. */
  void stealMore() throws IOException {
    stealToken("service", "root");
    stealToken("batch", "reader");
    leases.add(operator.api().withToken(stealToken("service", "reader")).get(LEASE_PATH));
  }

  private String stealToken(String type, String policy) throws IOException {
    JsonObject settings = Json.of("type", type, "policies", List.of(policy));
    BaoApi admin = operator.api();
    String token = admin.post("auth/token/create-orphan", settings).token();
    assertThat(statusOf(admin.withToken(token))).isEqualTo(200);
    tokens.add(token);
    return token;
  }

  static JsonObject newLogin(BaoApi admin, String role) {
    String path = "auth/approle/role/" + role;
    JsonObject login = admin.get(path + "/role-id").data();
    login.add("secret_id", admin.post(path + "/secret-id").data().get("secret_id"));
    return login;
  }

  /** Renews the lease for only a second, so that it expires by itself. */
  void assertBatchLeaseExpiresWithoutACrash() throws IOException {
    BaoApi admin = operator.api();
    String id = batchLease.body().get("lease_id").getAsString();
    assertThat(userExists(batchLease)).isTrue();

    admin.post("sys/leases/renew", Json.of("lease_id", id, "increment", 1));

    String name = id.substring(id.lastIndexOf('/') + 1);
    Waiting.until(
        "the lease expires",
        Duration.ofMinutes(1),
        () -> !admin.list("sys/leases/lookup/" + LEASE_PATH).contains(name));
    assertThat(userExists(batchLease)).isFalse();
    assertThat(rebuild.outage.cluster.nodes()).allMatch(LocalNode::isRunning);
  }

  void assertUseless() throws IOException {
    BaoApi admin = operator.api();
    assertThat(tokens).map(admin::withToken).map(StolenCredentials::statusOf).containsOnly(403);
    for (JsonObject login : logins) {
      assertThat(admin.call("POST", "auth/approle/login", Optional.of(login)).status())
          .isEqualTo(400);
    }
    assertThat(leases).noneMatch(this::userExists);
  }

  static int statusOf(BaoApi withToken) {
    return withToken.statusOf("auth/token/lookup-self").orElseThrow();
  }

  private boolean userExists(BaoAnswer lease) {
    String count =
        rebuild.database.query(
            "SELECT count(*) FROM pg_roles WHERE rolname = '%s'".formatted(lease.text("username")));
    return Integer.parseInt(count) > 0;
  }
}
