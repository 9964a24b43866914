package vaultsnapshot.support.servers.aws;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;

/** Runs LocalStack as a process. {@code tools/install} installs it. */
final class LocalstackProcess implements LocalstackServer {
  /**
   * LocalStack writes all S3 data to {@code /tmp/localstack-s3-storage}, which can belong to
   * another user. Without this constant, it creates a folder in {@code TMPDIR}.
   *
   * <p>Its CloudWatch reads 500 periods with one SQL statement, which is so slow that {@code
   * status} can time out on a busy machine. Batches of 10 give the same result, but no setting
   * selects them.
   */
  private static final String START =
      """
      import gc
      gc.set_threshold(50_000)  # Most objects stay alive, so frequent collections only cost time.
      from localstack.services.s3 import provider
      provider.DEFAULT_S3_TMP_DIR = None
      from localstack.services.cloudwatch.cloudwatch_database_helper import CloudwatchDatabase
      query = CloudwatchDatabase.get_metric_data_stat
      constants = tuple(10 if each == 500 else each for each in query.__code__.co_consts)
      query.__code__ = query.__code__.replace(co_consts=constants)
      from localstack.runtime.main import main
      main()
      """;

  private static final Duration LOG_PAUSE = Duration.ofMillis(200);

  private final URI endpoint;
  private final WorkFolder folder;
  private final LocalProcess process;

  private LocalstackProcess(URI endpoint, WorkFolder folder, LocalProcess process) {
    this.endpoint = endpoint;
    this.folder = folder;
    this.process = process;
  }

  static LocalstackServer start(LocalCa ca) {
    return start(ca, Map.of());
  }

  static LocalstackServer start(LocalCa ca, Map<String, String> variables) {
    List<String> command = List.of(InstalledTools.localstackPython().toString(), "-c", START);
    WorkFolder folder = WorkFolder.temporary("localstack");
    int port = LoopbackPorts.free(1).getFirst();
    URI endpoint = URI.create("https://localhost:" + port);
    Path certificate = folder.write("server.pem", LocalstackServer.pem(ca.serverCertificate()));
    Map<String, String> environment = new HashMap<>(environment(port, folder, certificate));
    environment.putAll(variables);
    LocalProcess process = LocalProcess.start("localstack", folder, command, environment);
    LocalstackProcess server = new LocalstackProcess(endpoint, folder, process);
    try {
      process.awaitReady(() -> LocalstackServer.isReady(endpoint, ca));
    } catch (RuntimeException failure) {
      server.close();
      throw failure;
    }
    Thread.startVirtualThread(server::printErrors);
    return server;
  }

  /** Prints errors at once, because LocalStack's clients try again for a minute or longer. */
  private void printErrors() {
    try (BufferedReader log = process.openLog()) {
      while (process.isAlive()) {
        String line = log.readLine();
        if (line == null) {
          LockSupport.parkNanos(LOG_PAUSE.toNanos());
        } else if (line.contains(" ERROR ")) {
          System.err.println("LocalStack reports an error: " + line);
        }
      }
      if (!folder.isClosed()) {
        System.err.println("LocalStack has ended. " + process.endOfLog());
      }
    } catch (IOException deleted) {
      // The server was closed at once.
    }
  }

  @Override
  public URI endpoint() {
    return endpoint;
  }

  @Override
  public void close() {
    folder.close();
  }

  private static Map<String, String> environment(int port, WorkFolder folder, Path certificate) {
    // LocalStack replaces 127.0.0.1 by 0.0.0.0. The IPv6 form keeps it on loopback.
    return Map.ofEntries(
        Map.entry("GATEWAY_LISTEN", "[::ffff:127.0.0.1]:" + port),
        Map.entry("LOCALSTACK_HOST", "localhost:" + port),
        Map.entry("CUSTOM_SSL_CERT_PATH", certificate.toString()),
        Map.entry("SKIP_SSL_CERT_DOWNLOAD", "1"),
        Map.entry("DISABLE_EVENTS", "1"),
        Map.entry("DNS_ADDRESS", "0"),
        Map.entry("AWS_EC2_METADATA_DISABLED", "true"),
        Map.entry("FILESYSTEM_ROOT", folder.resolve("files").toString()),
        Map.entry("HOME", folder.path().toString()),
        Map.entry("TMPDIR", folder.folder("tmp").toString()),
        Map.entry("PYTHONDONTWRITEBYTECODE", ""),
        Map.entry("PATH", Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin")));
  }
}
