package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.restore.Operator.HOST;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.TestCommandLine;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.BaoAnswer;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.PostgresServer;
import vaultsnapshot.support.servers.Waiting;

/** Restores a cluster whose database, ciphertexts and clients have moved on. */
@Tag("both-products")
final class ConsequencesIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofSeconds(8);

  @AutoClose private static final PostgresServer DATABASE = PostgresServer.start();

  @AutoClose private final LocalCluster cluster = LocalCluster.start(1);
  private final BaoApi admin = cluster.admin();
  private final Path folder;
  private final Operator operator;

  ConsequencesIT(@TempDir Path folder) {
    this.folder = folder;
    this.operator = new Operator(cluster, folder);
  }

  @Test
  void printedRepairBringsKeysAndPasswordsForward() throws Exception {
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
        .contains("the present keys and passwords are lost for good");
    String screen = operator.type("vault-snapshot restore " + snapshot, true);

    assertThat(screen)
        .containsSubsequence(
            "3 added, 2 changed, 0 deleted",
            "Keys ",
            "later/keys/added\n",
            "transit/keys/added\n",
            "transit/keys/orders: version 2\n",
            "Passwords ",
            "database/config/main\n",
            "database/static-roles/app\n",
            "type its host name",
            "Restored.",
            "After an attack")
        .doesNotContain("untouched", "Unchecked", "Expired", "Forgotten", "Revoked", password);
    assertThat(DATABASE.accepts("app", staticPassword("app"))).isFalse();
    assertThat(admin.statusOf("database/creds/user")).hasValue(500);
    ciphertexts.forEach((path, text) -> assertThat(decrypts(path, text)).as(path).isFalse());

    String repair =
        screen.lines().filter(line -> line.contains("--old-credentials")).findFirst().orElseThrow();
    assertThat(operator.type(repair, true))
        .contains("add the versions that only")
        .doesNotContain("created again");

    assertThat(DATABASE.accepts("app", staticPassword("app"))).isTrue();
    assertThat(logsIn(admin.get("database/creds/user"))).isTrue();
    ciphertexts.forEach((path, text) -> assertThat(decrypts(path, text)).as(path).isTrue());
  }

  @Test
  @Tag("openbao-only")
  void printedRepairKeepsBothKeysOfOneNameAndCreatesNamespaces() throws Exception {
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
  @Tag("openbao-only")
  void checksAfterTheRestoreNeedNoScanCapability() {
    admin.post("sys/namespaces/team");
    new BaoSetup(admin)
        .policy(
            "app",
            "path \"*\" { capabilities = [\"create\", \"read\", \"update\", \"delete\", \"list\", \"sudo\"] }");
    Map<String, String> variables = operator.variables();
    variables.put("VAULT_TOKEN", createToken("1h"));
    String snapshot = operator.snapshot("old.snap");

    TestCommandLine command = new TestCommandLine(variables);
    assertThat(command.run(List.of(), "restore", snapshot, "--confirm", HOST)).isZero();
    assertThat(command.out()).contains("Restored.").doesNotContain("your token can't");
  }

  @Test
  void planNamesWhatHappensToTokensAndLeases() {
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

    try (LocalCluster empty = LocalCluster.start(1)) {
      Operator rebuilder = new Operator(empty, folder);
      List<String> keys =
          Stream.concat(operator.keys().stream(), rebuilder.keys().stream()).toList();
      assertThat(rebuilder.script(keys, "restore", snapshot, "--move", "--dry-run"))
          .containsSubsequence(
              "are due",
              "database/static-roles/often",
              "have run out",
              "auth/token/create: 1 token",
              "database/creds/user: 1 lease",
              "Unchecked")
          .doesNotContain("Forgotten");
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

    assertThat(output)
        .containsSubsequence(
            "are due",
            "database/static-roles/often",
            "Revoked",
            "auth/token/create: 1 token",
            "auth/approle/role/web: 1 secret ID",
            "auth/userpass/users/leaver",
            "Expired",
            "auth/token/create: 1 token",
            "database/creds/user: 1 lease",
            leaseId(inUse),
            "Forgotten",
            "database/creds/user: 1 lease",
            leaseId(later),
            "auth/approle/login (role web): 1 token",
            "Restored.",
            "restart Vault's clients",
            "new secret IDs",
            "auth/approle/role/web",
            "no login replaces them",
            "auth/token/create")
        .doesNotContain("Repair", stolen, renewed);
    Waiting.until("the end of the user", LIMIT, () -> !logsIn(inUse));
    assertThat(logsIn(later)).isTrue();
    assertThat(admin.withToken(stolen).statusOf("auth/token/lookup-self")).hasValue(200);
  }

  @Test
  @Tag("openbao-only")
  void keysAreOptional() throws Exception {
    new BaoSetup(admin).kv("app");
    String snapshot = operator.snapshot("old.snap");

    assertThat(operator.type("vault-snapshot restore --dry-run " + snapshot, false))
        .containsSubsequence("press Enter", "Unchecked", "You have skipped the keys.", "dry run");
    assertThat(operator.type("vault-snapshot restore --confirm " + HOST + " " + snapshot, false))
        .containsSubsequence("Unchecked", "Add --decrypt", "Restored.", "restart Vault's clients")
        .doesNotContain("hidden", "Warning");

    TestCommandLine withoutKeys = new TestCommandLine(operator.variables());
    assertThat(withoutKeys.run(List.of(), "restore", snapshot, "--decrypt", "--confirm", HOST))
        .isEqualTo(ExitCode.FAILED);
    assertThat(withoutKeys.out()).doesNotContain("Restoring");

    Map<String, String> variables = operator.variables();
    variables.put("TMPDIR", folder.resolve("missing").toString());
    TestCommandLine withoutSpace = new TestCommandLine(variables);
    assertThat(withoutSpace.run(operator.keys(), "restore", snapshot, "--decrypt", "--dry-run"))
        .isZero();
    assertThat(withoutSpace.out()).containsSubsequence("Unchecked", "Set TMPDIR");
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
    return admin.get("database/static-creds/" + role).data().get("password").getAsString();
  }

  private String createToken(String ttl) {
    JsonObject settings = Json.of("policies", List.of("app"), "ttl", ttl);
    return admin.post("auth/token/create", settings).auth().get("client_token").getAsString();
  }

  private static boolean logsIn(BaoAnswer credentials) {
    JsonObject user = credentials.data();
    return DATABASE.accepts(user.get("username").getAsString(), user.get("password").getAsString());
  }

  private static String leaseId(BaoAnswer credentials) {
    return credentials.body().get("lease_id").getAsString();
  }

  private String encrypt(String path) {
    return admin
        .post(path, Json.of("plaintext", "b3JkZXI="))
        .data()
        .get("ciphertext")
        .getAsString();
  }

  private boolean decrypts(String path, String ciphertext) {
    return admin.call("POST", path, Optional.of(Json.of("ciphertext", ciphertext))).isSuccess();
  }
}
