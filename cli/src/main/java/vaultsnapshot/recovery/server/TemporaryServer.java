package vaultsnapshot.recovery.server;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.SnapshotDownload;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.restore.RewrittenPayload;
import vaultsnapshot.recovery.restore.check.TargetCheck;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.NodeApi;
import vaultsnapshot.vault.NodeApi.InitialKeys;
import vaultsnapshot.vault.VaultVariables;

/**
 * A Vault or OpenBao server on this machine that serves a snapshot's data and contacts no other
 * system. Closing it ends its process and deletes its data.
 *
 * <p>It listens only on this machine. The snapshot is rewritten without everything that could
 * contact other systems, because old leases would make the server delete the source cluster's
 * database users.
 */
public final class TemporaryServer implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  /** OpenBao 2.7 needs 3.2 times a snapshot's size in free disk space to load it. */
  private static final double DISK_SPACE_FACTOR = 3.5;

  private static final int MAX_ENTRY_BYTES = 256 << 20;

  private final Path parentDirectory;
  private final ServerProcess process;
  private final InitialKeys keys;
  private final VaultSession session;

  private TemporaryServer(
      Path parentDirectory, ServerProcess process, InitialKeys keys, VaultSession session) {
    this.parentDirectory = parentDirectory;
    this.process = process;
    this.keys = keys;
    this.session = session;
  }

  public static TemporaryServer start(ServerBinary binary, Path parentDirectory)
      throws IOException, InterruptedException {
    List<Integer> ports = findFreePorts();
    URI address = URI.create("http://127.0.0.1:" + ports.getFirst());
    Path serverDirectory =
        parentDirectory.toAbsolutePath().resolve("vault-snapshot-" + UUID.randomUUID());
    // A random cluster name lets the CLI recognize this server. It must differ from the directory's
    // name, because other users can see that name, but can't read the configuration.
    String clusterName = UUID.randomUUID().toString();
    JsonObject configuration = configuration(serverDirectory, ports, binary.version().isOpenBao());
    configuration.addProperty("cluster_name", clusterName);
    ServerProcess process = ServerProcess.start(binary.program(), serverDirectory, configuration);
    Instant deadline = Instant.now().plus(START_TIMEOUT);
    // Ignore the user's environment, whose settings, such as a proxy, are for the real cluster.
    Environment environment =
        new Environment(Map.of("VAULT_ADDR", address.toString()), new InputProblems());
    VaultClient vault = new VaultClient(VaultVariables.readSettings(environment), deadline);
    try {
      awaitReady(process, () -> NodeApi.of(vault).readSealStatus(address).sealed());
      InitialKeys keys = NodeApi.of(vault).initialize(address);
      NodeApi.of(vault).unseal(address, keys.unsealKey());
      awaitReady(process, () -> vault.findActiveNode().address().equals(address));
      // Verify the cluster name, because another user's program can take the port first.
      if (!NodeApi.of(vault).readSealStatus(address).clusterName().equals(clusterName)) {
        throw new ExplainedException(
            "The temporary server's port is taken: another server is listening at %s. No data was sent to it. Run the command again to use another port."
                .formatted(address));
      }
      VaultSession session = vault.login(vault.findActiveNode(), new Login.Token(keys.rootToken()));
      return new TemporaryServer(parentDirectory, process, keys, session);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      vault.close();
      process.close();
      throw failure;
    }
  }

  private static List<Integer> findFreePorts() throws IOException {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    try (ServerSocket apiSocket = new ServerSocket(0, 1, loopback);
        ServerSocket clusterSocket = new ServerSocket(0, 1, loopback)) {
      return List.of(apiSocket.getLocalPort(), clusterSocket.getLocalPort());
    }
  }

  private static JsonObject configuration(Path directory, List<Integer> ports, boolean isOpenBao) {
    String apiAddress = "127.0.0.1:" + ports.getFirst();
    String clusterAddress = "127.0.0.1:" + ports.getLast();
    JsonObject raft =
        Json.of("path", directory + "/data", "node_id", "temporary", "performance_multiplier", "1");
    // Raise the entry size limit. Vault stores the whole mount table in one entry, and the source
    // cluster may have had a higher limit than the default.
    raft.addProperty("max_entry_size", Integer.toString(MAX_ENTRY_BYTES));
    // Keep autopilot from running: Vault deadlocks if it runs just as a restore begins, and a
    // single node doesn't need it.
    raft.addProperty("autopilot_update_interval", "24h");
    raft.addProperty("autopilot_reconcile_interval", "24h");
    JsonObject listener =
        Json.of("address", apiAddress, "cluster_address", clusterAddress, "tls_disable", true);
    // Raise the timeout, because by default a server stops reading an uploaded snapshot after 30 s.
    listener.addProperty("http_read_timeout", "24h");
    JsonObject json =
        Json.of("storage", Json.of("raft", raft), "listener", List.of(Json.of("tcp", listener)));
    json.addProperty("api_addr", "http://" + apiAddress);
    json.addProperty("cluster_addr", "https://" + clusterAddress);
    json.addProperty("default_max_request_duration", "24h");
    json.addProperty("log_level", "error");
    json.addProperty("ui", true);
    if (!isOpenBao) {
      // Disable mlock for Vault, because it requires a privilege. OpenBao doesn't use mlock.
      json.addProperty("disable_mlock", true);
    }
    return json;
  }

  private static void awaitReady(ServerProcess process, IoSupplier<Boolean> readinessCheck)
      throws IOException, InterruptedException {
    IoSupplier<Boolean> isReady =
        () -> {
          process.requireRunning();
          return readinessCheck.get();
        };
    if (!PollTimer.REAL_TIME.pollUntil(START_TIMEOUT, isReady)) {
      throw new ExplainedException(
          "The temporary server isn't ready after %d s. Last log lines:\n%s"
              .formatted(START_TIMEOUT.toSeconds(), process.lastLogLines()));
    }
  }

  /** Loads a snapshot, and reports what was left out. */
  public RewriteReport load(
      UnsealedSnapshot snapshot, ServerVersion snapshotVersion, Instant deadline)
      throws IOException, InterruptedException {
    VaultSession cluster = session.withDeadline(deadline);
    try (UnsealedSnapshot emptySnapshot = openSnapshotOfEmptyServer(cluster)) {
      RewrittenPayload payload =
          RewrittenPayload.prepare(
              snapshot,
              snapshotVersion,
              emptySnapshot,
              SnapshotRewriter.Purpose.ISOLATED_COPY,
              // Claim that the server has every plugin built in, which is version "".
              /* plugins= */ _ -> Set.of(""),
              /* operatorAccessor= */ Optional.empty());
      TargetCluster target = TargetCluster.read(cluster);
      // Ignore the warnings about risks to a cluster's data, because this server has none to lose.
      TargetCheck.runAll(cluster, target, payload.incomingSnapshot());
      requireSpace(payload.sizeBytes());
      try {
        payload.restoreWith(
            new Restore(cluster, target, NetworkSpeed.LOCAL, _ -> {}, PollTimer.REAL_TIME),
            /* beforeLastBytes= */ () -> {});
        LogicalApi api = LogicalApi.of(cluster, "");
        // Delete any quotas left by a pause. Their original rates don't matter here.
        for (String quotaPath : PauseState.endLeftoverPause(api).quotasNotReverted()) {
          api.delete(quotaPath);
        }
        return payload.report();
      } catch (ExplainedException failure) {
        process.requireRunning();
        // Replace the failure's message, whose advice is meant for a real cluster.
        throw new ExplainedException(
            "The temporary server couldn't load the snapshot. Last log lines:\n"
                + process.lastLogLines(),
            failure);
      }
    }
  }

  private void requireSpace(long snapshotBytes) throws IOException {
    double neededBytes = snapshotBytes * DISK_SPACE_FACTOR;
    long usableBytes = parentDirectory.toFile().getUsableSpace();
    if (usableBytes < neededBytes) {
      throw new ExplainedException(
          ("Not enough space in %s: the temporary server needs %s, but only %s is free. Set"
                  + " TMPDIR to another directory.")
              .formatted(
                  parentDirectory,
                  Amounts.formatSize((long) neededBytes),
                  Amounts.formatSize(usableBytes)));
    }
  }

  private UnsealedSnapshot openSnapshotOfEmptyServer(VaultSession cluster)
      throws IOException, InterruptedException {
    byte[] archiveBytes;
    try (SnapshotDownload download = cluster.startDownload()) {
      archiveBytes = download.readAllBytes();
    }
    byte[] key = Base64.getDecoder().decode(keys.unsealKey().value());
    return new SealedSnapshot(new PackedArchive(() -> new ByteArrayInputStream(archiveBytes)))
        .unseal(List.of(key));
  }

  public URI address() {
    return session.node().address();
  }

  public Secret rootToken() {
    return keys.rootToken();
  }

  public boolean hasWebUi(Instant deadline) throws IOException, InterruptedException {
    return NodeApi.of(session.client().withDeadline(deadline)).hasWebUi(address());
  }

  /** Waits until the server ends by itself, which it only does after an error. */
  public void awaitExit() throws IOException, InterruptedException {
    process.awaitExit();
    process.requireRunning();
  }

  @Override
  public void close() {
    session.client().close();
    process.close();
  }
}
