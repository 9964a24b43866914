package vaultsnapshot.support.servers.backends;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;

/** A PostgreSQL server for database engines. */
public final class PostgresServer implements AutoCloseable {
  /** The user who may do everything. */
  public static final String ADMINISTRATOR = "postgres";

  public static final String PASSWORD = "administrator";

  private final WorkFolder folder;
  private final int port;

  private PostgresServer(WorkFolder folder, int port) {
    this.folder = folder;
    this.port = port;
  }

  /** Starts a server with an empty database. */
  public static PostgresServer start() {
    WorkFolder folder = WorkFolder.temporary("postgresql");
    PostgresServer server = new PostgresServer(folder, LoopbackPorts.free(1).getFirst());
    try {
      server.run();
      return server;
    } catch (IOException failure) {
      folder.close();
      throw new UncheckedIOException(failure);
    } catch (RuntimeException failure) {
      folder.close();
      throw failure;
    }
  }

  private void run() throws IOException {
    String data = folder.resolve("data").toString();
    String password = folder.write("password", PASSWORD).toString();
    List<String> create = new ArrayList<>(asOrdinaryUser("initdb"));
    create.addAll(List.of("--pgdata=" + data, "--username=" + ADMINISTRATOR));
    create.addAll(List.of("--auth=scram-sha-256", "--pwfile=" + password, "--no-sync"));
    LocalProcess.start("initdb", folder, create, Map.of()).awaitSuccess(LocalProcess.START_LIMIT);

    List<String> serve = new ArrayList<>(asOrdinaryUser("postgres"));
    serve.addAll(List.of("-D", data, "-h", "127.0.0.1", "-p", Integer.toString(port)));
    // It needs no Unix socket, and its data needn't survive a power cut.
    serve.addAll(List.of("-k", "", "-F"));
    LocalProcess.start("postgres", folder, serve, Map.of())
        .awaitReady(() -> accepts(ADMINISTRATOR, PASSWORD));
  }

  /** PostgreSQL refuses to run as root. In a namespace of its own, root has another number. */
  private static List<String> asOrdinaryUser(String program) {
    String path = InstalledTools.postgresql().resolve(program).toString();
    boolean isRoot = System.getProperty("user.name").equals("root");
    return isRoot ? List.of("unshare", "--user", "--map-user=1000", path) : List.of(path);
  }

  /** Returns the address in the form that Vault's database engine expects. */
  public String connectionUrl() {
    return "postgresql://{{username}}:{{password}}@127.0.0.1:%d/postgres?sslmode=disable"
        .formatted(port);
  }

  /** Returns whether a user can log in. */
  public boolean accepts(String user, String password) {
    return query(user, password, "SELECT 1").equals("1");
  }

  /** Returns the result of a query by the administrator. */
  public String query(String sql) {
    return query(ADMINISTRATOR, PASSWORD, sql);
  }

  private String query(String user, String password, String sql) {
    String client = InstalledTools.postgresql().resolve("psql").toString();
    ProcessBuilder psql =
        new ProcessBuilder(client, "-h", "127.0.0.1", "-p", "" + port, "-U", user, "-Atc", sql)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    psql.environment().putAll(Map.of("PGPASSWORD", password, "PGDATABASE", "postgres"));
    return Unchecked.get(() ->
        new String(psql.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());
  }

  @Override
  public void close() {
    folder.close();
  }
}
