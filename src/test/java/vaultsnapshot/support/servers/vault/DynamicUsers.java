package vaultsnapshot.support.servers.vault;

import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.backends.PostgresServer;

/** Sets up the engine {@code database/}, with the connection {@code db} and one role. */
public final class DynamicUsers {
  /** Each read of this path creates a user. */
  public static final String PATH = "database/creds/app";

  private DynamicUsers() {}

  public static void enable(BaoApi admin, PostgresServer database) {
    enable(admin, database, "");
  }

  /** Takes the path of a namespace with its last slash. */
  public static void enable(BaoApi admin, PostgresServer database, String namespace) {
    admin.post(namespace + "sys/mounts/database", Json.of("type", "database"));
    admin.post(
        namespace + "database/config/db",
        Json.of(
            "plugin_name",
            "postgresql-database-plugin",
            "connection_url",
            database.connectionUrl(),
            "username",
            PostgresServer.ADMINISTRATOR,
            "password",
            PostgresServer.PASSWORD,
            "allowed_roles",
            "*"));
    admin.post(
        namespace + "database/roles/app",
        Json.of(
            "db_name", "db",
            "creation_statements", "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}'"));
  }
}
