package vaultsnapshot.support.servers.vault;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;

/** A server of OpenBao or HashiCorp Vault. You can kill, freeze and restart it. */
public final class LocalNode {

  private final Product product;
  private final String id;
  private final WorkFolder clusterFolder;
  private final Path folder;
  private final URI address;
  private final BaoApi api;
  private final int clusterPort;
  private final Consumer<JsonObject> changes;

  /** With more memory, the server spends less time on collecting garbage. */
  private final Map<String, String> variables = new HashMap<>(Map.of("GOGC", "400"));

  private Path program;
  private boolean runsAutopilot;
  private volatile Instant seenAsLeader = Instant.MIN;
  private Optional<LocalProcess> process = Optional.empty();

  LocalNode(
      Product product,
      Path program,
      String id,
      WorkFolder clusterFolder,
      int port,
      int clusterPort,
      LocalCa ca,
      Consumer<JsonObject> changes,
      String... keys) {
    this.product = product;
    this.program = program;
    this.id = id;
    this.clusterFolder = clusterFolder;
    this.clusterPort = clusterPort;
    this.folder = clusterFolder.folder(id);
    this.address = URI.create("https://127.0.0.1:" + port);
    this.changes = changes;
    this.api = BaoApi.at(address, ca.sslContext(ca.clientCertificate("operator")));
    HeldCertificate certificate = ca.serverCertificate(id);
    clusterFolder.folder(id + "/data");
    clusterFolder.write(id + "/server.pem", certificate.certificatePem());
    clusterFolder.write(id + "/server.key", certificate.privateKeyPkcs8Pem());
    clusterFolder.write(id + "/ca.pem", ca.pem());
    configure(List.of(), keys);
  }

  /**
   * Writes the configuration for the next start.
   *
   * @param leaders the nodes that this one joins by itself
   * @param keys the IDs of the present and the previous key for auto-unseal; none for Shamir. The
   *     same ID always means the same key
   */
  public void configure(List<URI> leaders, String... keys) {
    clusterFolder.write(id + "/server.json", configuration(leaders, keys));
  }

  /**
   * Sets whether Vault's autopilot runs periodically after the next start. It promotes new nodes to
   * voters, but is idle by default: Vault deadlocks if autopilot runs just as a restore begins.
   * OpenBao doesn't, so its autopilot always runs.
   *
   * @param keys as in {@link #configure}
   */
  void configureAutopilot(boolean runs, String... keys) {
    runsAutopilot = runs;
    configure(List.of(), keys);
  }

  /** Returns the Raft node ID. */
  public String id() {
    return id;
  }

  /** Returns the folder with the Raft data. */
  public Path dataFolder() {
    return folder.resolve("data");
  }

  /** Returns the host and port for the other nodes. */
  public String clusterAddress() {
    return "127.0.0.1:" + clusterPort;
  }

  /** Returns the https address for clients. */
  public URI address() {
    return address;
  }

  /** Returns the node's API without a token. */
  public BaoApi api() {
    return api;
  }

  /** Returns whether the process exists. It can be frozen. */
  public boolean isRunning() {
    return process.map(LocalProcess::isAlive).orElse(false);
  }

  /** Starts the server and waits until it answers. It is sealed then. */
  public void start() {
    List<String> command =
        List.of(program.toString(), "server", "-config=" + folder.resolve("server.json"));
    process = Optional.of(LocalProcess.start(id, clusterFolder, command, variables));
    process().awaitReady(() -> api.statusOf("sys/seal-status").equals(Optional.of(200)));
  }

  /** Makes the next start one of the product's newest server. */
  public void upgrade() {
    program = product.program();
  }

  /** Makes the next start one of the product's oldest server. */
  public void downgrade() {
    program = product.oldProgram();
  }

  /** Kills the server with SIGKILL. Its data remains. */
  public void kill() {
    seenAsLeader = Instant.MIN;
    process.ifPresent(LocalProcess::close);
  }

  /** Stops the server with SIGSTOP. It keeps its connections but doesn't answer. */
  public void freeze() {
    process().signal("STOP");
  }

  /** Continues a frozen server. */
  public void unfreeze() {
    process().signal("CONT");
  }

  public boolean isSealed() {
    return api.get("sys/seal-status").body().get("sealed").getAsBoolean();
  }

  /** Returns whether the server is active or a standby. */
  public boolean isUnsealed() {
    return api.isHealthy("?standbyok=true");
  }

  /** Returns whether the server reports itself as the leader. */
  public boolean isLeader() {
    boolean isLeader = api.isHealthy("");
    seenAsLeader = isLeader ? Instant.now() : Instant.MIN;
    return isLeader;
  }

  /**
   * Spares a series of requests their health checks. The answer expires quickly, because a command
   * can seal the node or restore it.
   */
  boolean wasJustLeader() {
    return seenAsLeader.isAfter(Instant.now().minusMillis(100));
  }

  /** Sends the unseal keys. The server isn't ready immediately after that. */
  public void unseal(ClusterKeys keys) {
    seenAsLeader = Instant.MIN;
    for (String key : keys.quorum()) {
      api.post("sys/unseal", Json.of("key", key));
    }
  }

  /**
   * Waits until the server is unsealed. Even a single node is a standby at first, so send requests
   * to {@link LocalCluster#leader}.
   */
  public void awaitUnsealed() {
    process().awaitReady(this::isUnsealed);
  }

  String endOfLog() {
    return id + ": " + process().endOfLog();
  }

  private LocalProcess process() {
    return process.orElseThrow();
  }

  /** Makes the server fail to write beyond this size of a file, as if its disk was full. */
  public void limitFileSize(long bytes) {
    process().limitFileSize(bytes);
  }

  private String configuration(List<URI> leaders, String... keys) {
    Map<String, Object> configuration = new HashMap<>();
    if (keys.length > 0) {
      configuration.put(
          "seal", isVault() ? Map.of("awskms", kmsSeal(keys[0])) : Map.of("static", seal(keys)));
    }
    Map<String, String> listener =
        Map.of(
            "address", "127.0.0.1:" + address.getPort(),
            "cluster_address", clusterAddress(),
            "tls_cert_file", folder.resolve("server.pem").toString(),
            "tls_key_file", folder.resolve("server.key").toString());
    Map<String, Object> raft = new HashMap<>();
    raft.put("path", dataFolder().toString());
    raft.put("node_id", id);
    if (isVault() && !runsAutopilot) {
      raft.put("autopilot_update_interval", "24h");
      raft.put("autopilot_reconcile_interval", "24h");
    }
    if (!leaders.isEmpty()) {
      raft.put("retry_join", leaders.stream().map(this::joinTo).toList());
    }
    configuration.put("storage", Map.of("raft", raft));
    configuration.put("listener", List.of(Map.of("tcp", listener)));
    configuration.put("api_addr", address.toString());
    configuration.put("cluster_addr", "https://" + clusterAddress());
    configuration.put("log_level", "info");
    if (isVault()) {
      // HashiCorp Vault 1.20 and later need it, and OpenBao refuses it.
      configuration.put("disable_mlock", true);
    }
    JsonObject json = new Gson().toJsonTree(configuration).getAsJsonObject();
    changes.accept(json);
    return json.toString();
  }

  private Map<String, String> joinTo(URI leader) {
    return Map.of(
        "leader_api_addr", leader.toString(),
        "leader_ca_cert_file", folder.resolve("ca.pem").toString());
  }

  private boolean isVault() {
    return product == Product.VAULT;
  }

  /** Vault Community has no static seal, and OpenBao needs a plugin for AWS KMS. */
  private Map<String, String> kmsSeal(String key) {
    LocalAws aws = LocalAws.shared();
    variables.putAll(aws.environment());
    variables.put("AWS_CA_BUNDLE", aws.caFile().toString());
    return Map.of("kms_key_id", aws.kmsKey(key), "endpoint", aws.endpoint().toString());
  }

  /** Returns the key for auto-unseal with this ID, in base64. */
  public static String sealKey(String id) {
    return Base64.getEncoder().encodeToString("%-32s".formatted(id).getBytes(UTF_8));
  }

  private static Map<String, String> seal(String... keys) {
    Map<String, String> seal = new HashMap<>();
    List<String> fields = List.of("current_key", "previous_key");
    for (int i = 0; i < keys.length; i++) {
      seal.put(fields.get(i), sealKey(keys[i]));
      seal.put(fields.get(i) + "_id", keys[i]);
    }
    return seal;
  }
}
