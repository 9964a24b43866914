package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.restore.Operator.HOST;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.GoldenScreen;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** Restores a cluster whose database, ciphertexts and clients have moved on. */
@Tag("both-products-weekly")
final class ConsequencesIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofSeconds(8);

  @AutoClose private static final PostgresServer DATABASE = PostgresServer.start();

  private static Optional<LeaseOutcome> leaseOutcome = Optional.empty();

  @TempDir private Path folder;
  private Optional<LocalCluster> started = Optional.empty();
  private BaoApi admin;
  private Operator operator;

  /** What the commands and the clients saw, after tokens and leases had moved on. */
  private record LeaseOutcome(
      String planOfMove,
      String restore,
      String expiredLease,
      String laterLease,
      List<String> tokens,
      boolean laterUserLogsIn,
      Optional<Integer> statusOfRevokedToken,
      Optional<Integer> statusAfterRevokingItsLease) {}

  private void startCluster() {
    LocalCluster cluster = LocalCluster.start(1);
    started = Optional.of(cluster);
    admin = cluster.admin();
    operator = new Operator(cluster, folder);
  }

  @AfterEach
  void stopCluster() {
    started.ifPresent(LocalCluster::close);
  }

  @Test
  @Tag("openbao-only")
  void recreatedMountIsShownAsReplaced() throws Exception {
    startCluster();
    admin.post("sys/auth/people", Json.of("type", "userpass"));
    admin.post("auth/people/users/ann", Json.of("password", "secret"));
    String snapshot = operator.snapshot("old.snap");
    admin.delete("sys/auth/people");
    admin.post("sys/auth/people", Json.of("type", "userpass"));

    assertThat(operator.script(operator.keys(), "restore", snapshot, "--decrypt", "--dry-run"))
        .contains("auth/people/: will be replaced")
        .doesNotContain("will be removed");
  }

  @Test
  void printedRepairBringsKeysAndPasswordsForward() throws Exception {
    startCluster();
    connectDatabase("rotating");
    DATABASE.query("CREATE ROLE app LOGIN");
    addStaticRole("app", "24h");
    admin.post("sys/mounts/transit", Json.of("type", "transit"));
    admin.post("transit/keys/orders");
    admin.post("transit/keys/untouched");
    String snapshot = operator.snapshot("old.snap");

    admin.post("transit/keys/orders/rotate");
    admin.post("sys/mounts/later", Json.of("type", "transit"));
    Map<String, String> ciphertexts =
        Map.of(
            "transit/decrypt/orders", encrypt("transit/encrypt/orders"),
            "transit/decrypt/added", encrypt("transit/encrypt/added"),
            "later/decrypt/added", encrypt("later/encrypt/added"));
    admin.post("sys/rotate");
    admin.post("database/rotate-root/main");
    admin.post("database/rotate-role/app");
    String password = staticPassword("app");

    assertThat(
            operator.script(
                operator.keys(), "restore", snapshot, "--decrypt", "--dry-run", "--no-backup"))
        .contains("the current keys and passwords will be permanently lost");
    String screen = operator.type("vault-snapshot restore " + snapshot, true);

    assertThat(screen)
        .containsSubsequence(
            "3 added, 2 changed, 0 deleted",
            "includes 1 item inside added or deleted mounts",
            "Keys ",
            "later/keys/added\n",
            "transit/keys/added\n",
            "transit/keys/orders: version 2\n",
            "Passwords ",
            "database/config/main\n",
            "database/static-roles/app\n",
            "type its host name",
            "Restored.",
            ". Check the cluster.",
            ". Once all nodes are running",
            "because of an attack",
            ". Restart Vault's clients")
        .doesNotContain("untouched", "Unchecked", "Expired", "Orphaned", "Revoked", password);
    assertThat(DATABASE.accepts("app", staticPassword("app"))).isFalse();
    assertThat(admin.statusOf("database/creds/user")).hasValue(500);
    ciphertexts.forEach((path, text) -> assertThat(decrypts(path, text)).as(path).isFalse());

    String repair =
        screen.lines().filter(line -> line.contains("--old-credentials")).findFirst().orElseThrow();
    assertThat(operator.type(repair, true))
        .contains("adds the key versions that only")
        .doesNotContain("recreated", "deletes the current key");

    assertThat(DATABASE.accepts("app", staticPassword("app"))).isTrue();
    assertThat(logsIn(admin.get("database/creds/user"))).isTrue();
    ciphertexts.forEach((path, text) -> assertThat(decrypts(path, text)).as(path).isTrue());
  }

  @Test
  @Tag("openbao-only")
  void planInTheManualIsCurrent() throws Exception {
    startCluster();
    connectDatabase("manual");
    admin.post("sys/mounts/transit", Json.of("type", "transit"));
    admin.post("transit/keys/orders");
    String snapshot = operator.snapshot("old.snap");
    admin.post("transit/keys/orders/rotate");
    admin.get("database/creds/user");
    admin.post("database/rotate-root/main");

    String screen =
        operator.type(
            "export TERM=xterm NO_COLOR=1; stty cols 120 rows 50; vault-snapshot restore %s --dry-run"
                .formatted(snapshot),
            true);

    // The rows above these depend on the server's version and on a temporary directory.
    GoldenScreen.assertMatches("restore", screen.substring(screen.indexOf("Lost  ")));
  }

  @Test
  @Tag("openbao-only")
  void crowdedPlanCutsTheContentsAndNamesRevertedPasswords() throws Exception {
    startCluster();
    connectDatabase("crowded");
    DATABASE.query("CREATE ROLE billing LOGIN");
    addStaticRole("billing", "24h");
    admin.post("sys/mounts/transit", Json.of("type", "transit"));
    String revokedToken = admin.post("auth/token/create").token();
    String snapshot = operator.snapshot("old.snap");
    for (int i = 0; i < 12; i++) {
      admin.post("sys/policies/acl/later-" + i, Json.of("policy", "# later"));
      admin.post("transit/keys/later-" + i);
    }
    admin.get("database/creds/user");
    admin.post("auth/token/create");
    admin.withToken(revokedToken).post("auth/token/revoke-self");
    admin.post("database/rotate-root/main");
    admin.post("database/rotate-role/billing");

    String screen =
        operator.type(
            "export TERM=xterm; stty cols 120 rows 50; vault-snapshot restore %s --dry-run"
                .formatted(snapshot),
            true);

    assertThat(screen)
        .containsSubsequence(
            "Passwords ", "database/config/main\n", "database/static-roles/billing\n")
        .contains("secrets engines (2), policies (12)");
  }

  @Test
  @Tag("openbao-only")
  void printedRepairKeepsBothKeysOfOneNameAndCreatesNamespaces() throws Exception {
    startCluster();
    admin.post("sys/mounts/transit", Json.of("type", "transit"));
    String trimmed = encrypt("transit/encrypt/trimmed");
    String replaced = encrypt("transit/encrypt/replaced");
    String snapshot = operator.snapshot("old.snap");

    admin.post("transit/keys/trimmed/rotate");
    admin.post(
        "transit/keys/trimmed/config",
        Json.of("min_decryption_version", 2, "min_encryption_version", 2));
    admin.post("transit/keys/trimmed/trim", Json.of("min_available_version", 2));
    admin.post("transit/keys/replaced/config", Json.of("deletion_allowed", true));
    admin.delete("transit/keys/replaced");
    admin.post("sys/namespaces/late");
    admin.post("late/sys/namespaces/team");
    admin.post("late/team/sys/mounts/transit", Json.of("type", "transit"));
    Map<String, String> ciphertexts =
        Map.of(
            "transit/decrypt/trimmed", trimmed,
            "transit/decrypt/replaced", replaced,
            "transit/decrypt/trimmed-newer", encrypt("transit/encrypt/trimmed"),
            "transit/decrypt/replaced-newer", encrypt("transit/encrypt/replaced"),
            "late/team/transit/decrypt/own", encrypt("late/team/transit/encrypt/own"));

    String screen = operator.type("vault-snapshot restore " + snapshot, true);
    for (String line : screen.lines().toList()) {
      if (line.matches(" +VAULT_ADDR=.* (recover|namespace create) .*")) {
        operator.type(line, true);
      }
    }

    ciphertexts.forEach((path, text) -> assertThat(decrypts(path, text)).as(path).isTrue());
  }

  @Test
  void printedCommandsRevokeRevivedTokensAndRollBackFromAnotherShell() throws Exception {
    startCluster();
    admin.post("sys/mounts/kv", Json.of("type", "kv"));
    List<String> namespaces = new ArrayList<>(List.of(""));
    if (Product.chosen() == Product.OPENBAO) {
      admin.post("sys/namespaces/team");
      namespaces.add("team/");
    }
    Map<String, String> tokens = new HashMap<>();
    tokens.put(admin.post("auth/token/create").token(), "");
    for (String namespace : namespaces) {
      BaoAnswer created =
          admin.post(namespace + "auth/token/create", Json.of("policies", List.of("default")));
      tokens.put(created.token(), namespace);
    }
    String snapshot = operator.snapshot("old.snap");
    tokens.forEach(
        (token, namespace) -> admin.withToken(token).post(namespace + "auth/token/revoke-self"));
    admin.post("kv/later", Json.of("a", "b"));

    List<String> lines =
        operator
            .type("BAO_ADDR=$VAULT_ADDR vault-snapshot restore " + snapshot, true)
            .strip()
            .lines()
            .toList();

    assertLookups(tokens, 200);
    assertThat(admin.statusOf("kv/later")).hasValue(404);
    try (RefusingPort other = new RefusingPort()) {
      String otherShell = "export VAULT_ADDR=%1$s BAO_ADDR=%1$s\n".formatted(other.address());
      for (String line : lines) {
        if (line.matches(".*VAULT_ADDR=.* revoke .*")) {
          operator.type(otherShell + line, false);
        }
      }
      assertLookups(tokens, 403);

      assertThat(lines.getLast()).contains("vault-snapshot restore");
      operator.type(otherShell + lines.getLast(), false);
      assertThat(admin.statusOf("kv/later")).hasValue(200);
    }
  }

  private void assertLookups(Map<String, String> namespacesByToken, int status) {
    namespacesByToken.forEach((token, namespace) ->
        assertThat(admin.withToken(token).statusOf(namespace + "auth/token/lookup-self"))
            .hasValue(status));
  }

  @Test
  void planNamesWhatHappensToTokensAndLeases() {
    LeaseOutcome outcome = leaseOutcome();

    assertThat(outcome.restore())
        .containsSubsequence(
            "The restore makes these access changes",
            "auth/userpass/users/leaver: will be recreated",
            "auth/approle/role/web: secret ID becomes valid again",
            "are due",
            "database/static-roles/often",
            "Revoked",
            "auth/token/create: 1 token",
            "Expired",
            "auth/token/create: 1 token",
            "database/creds/user: 1 lease",
            outcome.expiredLease(),
            "Orphaned",
            "database/creds/user: 1 lease",
            outcome.laterLease(),
            "auth/approle/login (role web): 1 token",
            "Restored.",
            "Next steps:\n1",
            ". Check the cluster.",
            "auth/approle/role/web/secret-id-accessor/destroy",
            ". Wait until these static roles",
            ". Issue new secret IDs",
            "auth/approle/role/web",
            ". Replace the manually created tokens",
            "auth/token/create",
            ". Restart Vault's clients")
        .doesNotContain("Repair")
        .doesNotContain(outcome.tokens());
    assertThat(outcome.laterUserLogsIn()).isTrue();
    assertThat(outcome.statusOfRevokedToken()).hasValue(200);
  }

  @Test
  void listedIdRevokesARevivedToken() {
    assertThat(leaseOutcome().statusAfterRevokingItsLease()).hasValue(403);
  }

  @Test
  void planOfAMoveNamesOnlyWhatHasRunOut() {
    assertThat(leaseOutcome().planOfMove())
        .containsSubsequence(
            "are due",
            "database/static-roles/often",
            "discards any renewals since the snapshot",
            "auth/token/create: 1 token",
            "database/creds/user: 1 lease",
            "Unchecked")
        .doesNotContain("Orphaned");
  }

  private LeaseOutcome leaseOutcome() {
    leaseOutcome = leaseOutcome.or(() -> Optional.of(restoreAfterLeasesHaveMovedOn()));
    return leaseOutcome.orElseThrow();
  }

  private LeaseOutcome restoreAfterLeasesHaveMovedOn() {
    startCluster();
    connectDatabase("leasing");
    DATABASE.query("CREATE ROLE often LOGIN");
    BaoSetup setup = new BaoSetup(admin);
    setup.policy("app", "path \"database/creds/*\" { capabilities = [\"read\"] }");
    setup.enableAuth("userpass", "userpass");
    setup.user("userpass", "leaver", "password", List.of("app"));
    setup.enableAuth("approle", "approle");
    admin.post("auth/approle/role/web", Json.of("secret_id_num_uses", 1));
    JsonObject login =
        Json.of(
            "role_id", admin.get("auth/approle/role/web/role-id").data().get("role_id"),
            "secret_id", admin.post("auth/approle/role/web/secret-id").data().get("secret_id"));
    String stolen = createToken("1h");
    Instant begin = Instant.now();
    String renewed = createToken(SHORT.toSeconds() + "s");
    // This lease has an hour left in the snapshot, but it ends with its token.
    BaoAnswer inUse = admin.withToken(renewed).get("database/creds/user");
    addStaticRole("often", SHORT.toSeconds() + "s");
    String snapshot = operator.snapshot("old.snap");

    admin.post("auth/token/renew", Json.of("token", renewed, "increment", "1h"));
    admin.post("auth/token/revoke", Json.of("token", stolen));
    admin.delete("auth/userpass/users/leaver");
    admin.post("auth/approle/login", login);
    BaoAnswer later = admin.get("database/creds/user");
    String firstPassword = staticPassword("often");
    Waiting.until("a rotation", LIMIT, () -> !staticPassword("often").equals(firstPassword));
    assertThat(Duration.between(begin, Instant.now())).isGreaterThan(SHORT);
    assertThat(logsIn(inUse)).isTrue();

    String planOfMove;
    try (LocalCluster empty = LocalCluster.start(1)) {
      Operator rebuilder = new Operator(empty, folder);
      List<String> keys =
          Stream.concat(operator.keys().stream(), rebuilder.keys().stream()).toList();
      planOfMove = rebuilder.script(keys, "restore", snapshot, "--move", "--dry-run");
    }
    String output =
        operator.script(
            operator.keys(),
            "restore",
            snapshot,
            "--decrypt",
            "--list-all",
            "--no-backup",
            "--confirm",
            HOST);

    Waiting.until("the end of the user", LIMIT, () -> !logsIn(inUse));
    Optional<Integer> revived = admin.withToken(stolen).statusOf("auth/token/lookup-self");
    String listedId = output.replaceFirst("(?s).*?Revoked.*?(auth/token/create/\\S+).*", "$1");
    admin.post("sys/leases/revoke", Json.of("lease_id", listedId, "sync", true));
    return new LeaseOutcome(
        planOfMove,
        output,
        leaseId(inUse),
        leaseId(later),
        List.of(stolen, renewed),
        logsIn(later),
        revived,
        admin.withToken(stolen).statusOf("auth/token/lookup-self"));
  }

  private void connectDatabase(String user) {
    DATABASE.query("CREATE ROLE %s SUPERUSER LOGIN PASSWORD 'first'".formatted(user));
    admin.post("sys/mounts/database", Json.of("type", "database"));
    admin.post(
        "database/config/main",
        Json.of(
            "plugin_name", "postgresql-database-plugin",
            "connection_url", DATABASE.connectionUrl(),
            "username", user,
            "password", "first",
            "allowed_roles", "*"));
    admin.post(
        "database/roles/user",
        Json.of(
            "db_name", "main",
            "default_ttl", "1h",
            "creation_statements", "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}'"));
  }

  private void addStaticRole(String name, String period) {
    admin.post(
        "database/static-roles/" + name,
        Json.of("db_name", "main", "username", name, "rotation_period", period));
  }

  private String staticPassword(String role) {
    return admin.get("database/static-creds/" + role).text("password");
  }

  private String createToken(String ttl) {
    JsonObject settings = Json.of("policies", List.of("app"), "ttl", ttl);
    return admin.createToken(settings);
  }

  private static boolean logsIn(BaoAnswer credentials) {
    JsonObject user = credentials.data();
    return DATABASE.accepts(user.get("username").getAsString(), user.get("password").getAsString());
  }

  private static String leaseId(BaoAnswer credentials) {
    return credentials.body().get("lease_id").getAsString();
  }

  private String encrypt(String path) {
    return admin.post(path, Json.of("plaintext", "b3JkZXI=")).text("ciphertext");
  }

  private boolean decrypts(String path, String ciphertext) {
    return admin.call("POST", path, Optional.of(Json.of("ciphertext", ciphertext))).isSuccess();
  }
}
