package vaultsnapshot.cli.revert;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;

/** Mistakes with the keys and passwords of a secrets engine with this name. */
record EngineMistakes(OperatedCluster vault, String name) {
  private boolean accepts(String path, JsonObject body) {
    return vault.admin().call("POST", path, Optional.of(body)).isSuccess();
  }

  /** The run brings back a connection's outdated password, so it can't rotate the static role. */
  Mistake database(PostgresServer postgres) {
    return connection(postgres)
        .withOldCredentials()
        .change(() -> {
          rotateRole();
          setPassword(postgres, "new");
        })
        .check(this::connects)
        .check(() ->
            postgres.accepts(name + "app", vault.read(name + "/static-creds/app", "password")));
  }

  Mistake erasedPassword(PostgresServer postgres) {
    Consumer<String> set =
        password ->
            vault.write(
                name + "/config/db", "{'password':'%s','verify_connection':false}", password);
    return connection(postgres)
        .change(() -> set.accept(""))
        .laterWork(() -> set.accept("wrong"))
        .checkUnlessWarned("credentials where there are none now", this::connects);
  }

  private boolean connects() {
    return accepts(name + "/reset/db", Json.of()) && vault.has(name + "/creds/reader");
  }

  Mistake staticRole(PostgresServer postgres) {
    return connection(postgres)
        .change(this::rotateRole)
        .laterWork(this::rotateRole)
        .check(() ->
            postgres.accepts(name + "app", vault.read(name + "/static-creds/app", "password")))
        .checkUnlessWarned(
            "rotated passwords", () -> vault.read(name + "/static-creds/app", "password"));
  }

  private Mistake connection(PostgresServer postgres) {
    vault.enable(name, "database");
    postgres.query("CREATE USER %1$s SUPERUSER; CREATE USER %1$sapp".formatted(name));
    setPassword(postgres, "old");
    vault.write(name + "/roles/reader", "{'db_name':'db','creation_statements':'SELECT 1'}");
    vault.write(
        name + "/static-roles/app",
        "{'db_name':'db','username':'%sapp','rotation_period':'24h'}",
        name);
    return new Mistake(name + "/").laterWork(() -> setPassword(postgres, "later"));
  }

  private void setPassword(PostgresServer postgres, String password) {
    postgres.query("ALTER USER %s PASSWORD '%s'".formatted(name, password));
    vault.write(
        name + "/config/db",
        "{'plugin_name':'postgresql-database-plugin','allowed_roles':'*','connection_url':'%s','username':'%s','password':'%s'}",
        postgres.connectionUrl(),
        name,
        password);
  }

  private void rotateRole() {
    vault.write(name + "/rotate-role/app", "{}");
  }

  Mistake oidcKey() {
    String key = "identity/oidc/key/" + name;
    vault.write(key, "{'algorithm':'ES256','allowed_client_ids':'*'}");
    vault.write("identity/oidc/role/" + name, "{'key':'%s','ttl':'1h'}", name);
    vault.write(
        "sys/policies/acl/" + name,
        "{'policy':'path \"identity/oidc/token/*\" {capabilities=[\"read\"]}'}");
    vault.write(
        "auth/token/roles/" + name, "{'allowed_entity_aliases':'*','allowed_policies':'%s'}", name);
    String client =
        vault.admin().post("auth/token/create/" + name, Json.of("entity_alias", name)).token();
    Supplier<String> sign =
        () -> vault.admin().withToken(client).get("identity/oidc/token/" + name).text("token");
    // The snapshot already has the key that the first rotation activates.
    Runnable rotate = () -> IntStream.range(0, 2).forEach(_ -> vault.write(key + "/rotate", "{}"));
    return new Mistake(key)
        .change(rotate)
        .laterWork(rotate)
        // A token's header names its signing key.
        .check(() -> sign.get().replaceFirst("[.].*", ""))
        .check(() ->
            vault
                .admin()
                .post("identity/oidc/introspect", Json.of("token", sign.get()))
                .body()
                .get("active"));
  }

  private String key() {
    return name + "/keys/k";
  }

  private void createKey() {
    vault.write(key(), "{'exportable':true,'allow_plaintext_backup':true}");
    vault.write(key() + "/config", "{'deletion_allowed':true}");
  }

  private void rotateKey() {
    vault.write(key() + "/rotate", "{}");
  }

  private JsonObject encrypt() {
    return vault.write(name + "/encrypt/k", "{'plaintext':'YQ=='}");
  }

  private Mistake transit(Runnable change) {
    vault.enable(name, "transit");
    createKey();
    List<JsonObject> data = new ArrayList<>();
    return new Mistake(key())
        .withOldCredentials()
        .change(() -> {
          change.run();
          data.add(encrypt());
        })
        .laterWork(() -> {
          rotateKey();
          data.add(encrypt());
        })
        .check(() -> accepts(name + "/decrypt/k", data.getFirst()))
        .check(() ->
            data.size() > 1
                && vault.admin().list(name + "/keys").stream()
                    .anyMatch(key -> accepts(name + "/decrypt/" + key, data.getLast())));
  }

  Mistake rotatedKey() {
    return transit(this::rotateKey);
  }

  Mistake recreatedKey() {
    return transit(() -> {
      vault.delete(key());
      createKey();
    });
  }

  Mistake keyWithoutNewestVersion() {
    List<String> backup = new ArrayList<>();
    Mistake mistake =
        transit(() ->
            vault.write(name + "/restore/k", "{'backup':'%s','force':true}", backup.getFirst()));
    backup.add(vault.read(name + "/backup/k", "backup"));
    rotateKey();
    return mistake.checkUnlessWarned(
        "added keys and key versions", () -> vault.read(key(), "latest_version"));
  }

  Mistake defaultIssuer() {
    vault.enable(name, "pki");
    Stream.of("old", "new", "later")
        .forEach(issuer ->
            vault.write(
                name + "/root/generate/internal",
                "{'common_name':'%1$s','issuer_name':'%1$s','key_type':'ec'}",
                issuer));
    Consumer<String> choose =
        issuer -> vault.write(name + "/config/issuers", "{'default':'%s'}", issuer);
    return new Mistake(name + "/config/issuers")
        .change(() -> choose.accept("new"))
        .laterWork(() -> choose.accept("later"))
        .check(() -> vault.read(name + "/issuer/default", "issuer_name"));
  }

  Mistake firstSettings() {
    vault.enable(name, "pki");
    Consumer<String> set =
        host -> vault.write(name + "/config/cluster", "{'path':'https://%s.example'}", host);
    return new Mistake(name + "/config/cluster")
        .change(() -> set.accept("new"))
        .laterWork(() -> set.accept("later"))
        .check(() -> vault.read(name + "/config/cluster", "path"));
  }
}
