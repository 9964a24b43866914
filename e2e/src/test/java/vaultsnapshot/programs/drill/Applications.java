package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;

/** What depends on the drill's cluster, with the names that the pages use as examples. */
final class Applications {
  /** What the database's administrator sets for Vault's user. */
  static final String PASSWORD = "set-by-hand";

  private static final String PLAINTEXT = "b3JkZXI=";

  private final PostgresServer database;

  /** The cluster must already have {@code transit/} and {@code auth/approle/}. */
  Applications(PostgresServer database, BaoApi admin) {
    this.database = database;
    database.query("CREATE ROLE vault SUPERUSER LOGIN; CREATE ROLE app LOGIN");
    resetDatabasePassword();
    admin.post("sys/mounts/database", Json.of("type", "database"));
    admin.post(
        "database/config/main",
        Json.of(
            "plugin_name", "postgresql-database-plugin",
            "connection_url", database.connectionUrl(),
            "username", "vault",
            "password", PASSWORD,
            "allowed_roles", "*"));
    admin.post(
        "database/static-roles/app",
        Json.of("db_name", "main", "username", "app", "rotation_period", "24h"));
    admin.post("transit/keys/orders");
    admin.post("auth/approle/role/web", Json.of("secret_id_num_uses", 1));
  }

  /** Rotates the key and both passwords, and returns a ciphertext of the new key version. */
  String moveOn(BaoApi admin) {
    admin.post("transit/keys/orders/rotate");
    admin.post("database/rotate-root/main");
    admin.post("database/rotate-role/app");
    JsonObject encrypted =
        admin.post("transit/encrypt/orders", Json.of("plaintext", PLAINTEXT)).data();
    return encrypted.get("ciphertext").getAsString();
  }

  void resetDatabasePassword() {
    database.query("ALTER ROLE vault PASSWORD '%s'".formatted(PASSWORD));
  }

  void checkDatabase(BaoApi admin) {
    String password = admin.get("database/static-creds/app").text("password");
    assertThat(database.accepts("app", password)).as("the static role's login").isTrue();
    assertThat(database.accepts("vault", PASSWORD)).as("the password that people know").isFalse();
  }

  void checkDecryption(BaoApi admin, String ciphertext) {
    JsonObject decrypted =
        admin.post("transit/decrypt/orders", Json.of("ciphertext", ciphertext)).data();
    assertThat(decrypted.get("plaintext").getAsString()).isEqualTo(PLAINTEXT);
  }
}
