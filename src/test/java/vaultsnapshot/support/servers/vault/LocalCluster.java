package vaultsnapshot.support.servers.vault;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.WorkFolder;

/**
 * A cluster of OpenBao or HashiCorp Vault with Raft storage and TLS. It is unsealed, and all nodes
 * are voters.
 *
 * <pre>{@code
 * try (LocalCluster cluster = LocalCluster.start(3)) {
 *   cluster.admin().post("sys/mounts/kv", ...);
 *   cluster.leader().kill();
 *   cluster.leader();
 * }
 * }</pre>
 *
 * <p>When you close the cluster, or when the JVM ends, its nodes are killed and their files
 * deleted.
 */
public final class LocalCluster implements AutoCloseable {
  private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);
  private static final int KEYS = 3;
  private static final int KEY_THRESHOLD = 2;
  private static final Duration VOTERS_LIMIT = Duration.ofSeconds(90);

  private final Product product;
  private final Path program;
  private final LocalCa ca;
  private final WorkFolder folder;
  private final List<LocalNode> nodes;
  private final ClusterKeys keys;
  private final Path caFile;

  private LocalCluster(
      Product product,
      Path program,
      LocalCa ca,
      WorkFolder folder,
      List<LocalNode> nodes,
      ClusterKeys keys) {
    this.product = product;
    this.program = program;
    this.ca = ca;
    this.folder = folder;
    this.nodes = nodes;
    this.keys = keys;
    this.caFile = ca.writePem(folder.resolve("cluster-ca.pem"));
  }

  /** Starts a cluster of {@link Product#chosen}. Two of its three keys unseal a node. */
  public static LocalCluster start(int nodes) {
    return builder().nodes(nodes).start();
  }

  /** For another product, version, seal or configuration. */
  public static ClusterBuilder builder() {
    return new ClusterBuilder();
  }

  static LocalCluster launch(
      Product product,
      Path program,
      int count,
      Consumer<JsonObject> changes,
      boolean withShares,
      String... keys) {
    WorkFolder folder = WorkFolder.forCluster();
    LocalCa ca = new LocalCa();
    List<LocalNode> nodes = new ArrayList<>();
    try {
      List<Integer> ports = LoopbackPorts.free(count * 2);
      for (int i = 0; i < count; i++) {
        nodes.add(
            new LocalNode(
                product,
                program,
                "node" + (i + 1),
                folder,
                ports.get(2 * i),
                ports.get(2 * i + 1),
                ca,
                raftTiming(count).andThen(changes),
                keys));
      }
      nodes.getFirst().configureAutopilot(count > 1, keys);
      ClusterKeys unsealKeys = initialize(nodes.getFirst(), keys.length > 0, withShares);
      LocalCluster cluster = new LocalCluster(product, program, ca, folder, nodes, unsealKeys);
      nodes.stream().skip(1).forEach(node -> cluster.join(node, nodes.getFirst()));
      cluster.awaitVoters(count);
      if (product == Product.VAULT && count > 1) {
        cluster.restartWithAutopilot(nodes.getFirst(), false, keys);
      }
      return cluster;
    } catch (RuntimeException failure) {
      folder.close();
      throw failure;
    }
  }

  /**
   * Elections are faster than by default. With the factor 1, a leader steps down if a busy machine
   * delays the other nodes by half a second, and in a restore it then seals itself.
   */
  private static Consumer<JsonObject> raftTiming(int nodes) {
    return node ->
        node.getAsJsonObject("storage")
            .getAsJsonObject("raft")
            .addProperty("performance_multiplier", nodes == 1 ? "1" : "3");
  }

  /** Returns the CA of the nodes' certificates. */
  public LocalCa ca() {
    return ca;
  }

  /** Returns the root token and the unseal keys. */
  public ClusterKeys keys() {
    return keys;
  }

  /** Returns all nodes, also those that were killed. */
  public List<LocalNode> nodes() {
    return List.copyOf(nodes);
  }

  /** Returns the addresses of all nodes. */
  public List<URI> addresses() {
    return nodes.stream().map(LocalNode::address).toList();
  }

  /** Returns the addresses of all nodes in the format of {@code VAULT_ADDR}. */
  public String vaultAddress() {
    return addresses().stream().map(URI::toString).collect(Collectors.joining(","));
  }

  /**
   * Returns {@code VAULT_ADDR}, {@code VAULT_CACERT} and the root token, in a map that you can
   * change.
   */
  public Map<String, String> variables() {
    return variables(Map.of());
  }

  /** Returns {@link #variables()} with others, which replace those of the same name. */
  public Map<String, String> variables(Map<String, String> others) {
    Map<String, String> variables = new HashMap<>();
    variables.put("VAULT_ADDR", vaultAddress());
    variables.put("VAULT_CACERT", caFile.toString());
    variables.put("VAULT_TOKEN", keys.rootToken());
    variables.putAll(others);
    return variables;
  }

  /** Returns the running nodes that aren't the leader. */
  public List<LocalNode> standbys() {
    LocalNode leader = leader();
    return nodes.stream().filter(node -> node != leader && node.isRunning()).toList();
  }

  /** Waits until the cluster has a leader, and returns it. */
  public LocalNode leader() {
    try {
      return Waiting.forValue("Cluster: a leader", LEADER_LIMIT, this::findLeader);
    } catch (TestServerException none) {
      String logs = nodes.stream().map(LocalNode::endOfLog).collect(Collectors.joining("\n"));
      throw new TestServerException(none.getMessage() + "\n" + logs, none);
    }
  }

  /** Returns the leader's API with the root token. */
  public BaoApi admin() {
    boolean isKnown = nodes.size() == 1 && nodes.getFirst().wasJustLeader();
    return (isKnown ? nodes.getFirst() : leader()).api().withToken(keys.rootToken());
  }

  /** Restarts the only node. */
  public void restart() {
    restart(nodes.getFirst());
  }

  /** Kills a node, and starts and unseals it again. */
  public void restart(LocalNode node) {
    node.kill();
    startNode(node);
  }

  /** Restarts a single node with the builder's current settings, and waits until it is active. */
  public void restartWithNewConfig() {
    LocalNode node = nodes.getFirst();
    node.kill();
    node.configure(List.of());
    startNode(node);
    leader();
  }

  /** Starts a killed node and unseals it. */
  public void startNode(LocalNode node) {
    node.start();
    node.unseal(keys);
    node.awaitUnsealed();
  }

  /**
   * Starts a new node, which joins the cluster, and waits until it is a voter.
   *
   * @param keys the keys for auto-unseal, as in {@link ClusterBuilder#autoUnseal}
   */
  public void addNode(String... keys) {
    List<Integer> ports = LoopbackPorts.free(2);
    String id = "node" + (nodes.size() + 1);
    LocalNode node =
        new LocalNode(
            product,
            program,
            id,
            folder,
            ports.getFirst(),
            ports.getLast(),
            ca,
            raftTiming(nodes.size() + 1),
            keys);
    join(node, leader());
    nodes.add(node);
    if (product == Product.VAULT) {
      restartWithAutopilot(leader(), true, keys);
    }
    awaitVoters(nodes.size());
  }

  /**
   * Starts a node with this cluster's CA that is neither initialized nor a member. The caller kills
   * it.
   */
  public LocalNode startUninitializedNode() {
    List<Integer> ports = LoopbackPorts.free(2);
    LocalNode node =
        new LocalNode(
            product,
            program,
            "uninitialized",
            folder,
            ports.getFirst(),
            ports.getLast(),
            ca,
            raftTiming(1));
    node.start();
    return node;
  }

  /**
   * Starts an empty node that the caller joins to the cluster. Unlike {@link #addNode}, this never
   * restarts another node.
   *
   * @param keys the keys for auto-unseal, as in {@link ClusterBuilder#autoUnseal}
   */
  public LocalNode startEmptyNode(Consumer<JsonObject> changes, String... keys) {
    List<Integer> ports = LoopbackPorts.free(2);
    String id = "node" + (nodes.size() + 1);
    LocalNode node =
        new LocalNode(
            product, program, id, folder, ports.getFirst(), ports.getLast(), ca, changes, keys);
    node.start();
    nodes.add(node);
    return node;
  }

  /** Restarts the only node on empty storage, initializes it, and returns its new keys. */
  public ClusterKeys startEmpty() throws IOException {
    LocalNode node = nodes.getFirst();
    node.kill();
    Files.move(node.dataFolder(), node.dataFolder().resolveSibling("data." + UUID.randomUUID()));
    Files.createDirectory(node.dataFolder());
    return initialize(node, false, true);
  }

  /** Removes a node from the Raft cluster. Its process continues. */
  public void removePeer(LocalNode node) {
    admin().post("sys/storage/raft/remove-peer", Json.of("server_id", node.id()));
  }

  @Override
  public void close() {
    folder.close();
  }

  private static ClusterKeys initialize(LocalNode first, boolean autoUnseal, boolean withShares) {
    first.start();
    JsonObject body = new JsonObject();
    body.addProperty(autoUnseal ? "recovery_shares" : "secret_shares", withShares ? KEYS : 0);
    body.addProperty(
        autoUnseal ? "recovery_threshold" : "secret_threshold", withShares ? KEY_THRESHOLD : 0);
    BaoAnswer answer = first.api().put("sys/init", body);
    ClusterKeys keys =
        new ClusterKeys(
            answer.body().get("root_token").getAsString(),
            answer.strings("keys_base64"),
            autoUnseal ? 0 : KEY_THRESHOLD,
            autoUnseal && withShares ? answer.strings("recovery_keys_base64") : List.of());
    first.unseal(keys);
    first.awaitUnsealed();
    promoteQuickly(first.api().withToken(keys.rootToken()));
    return keys;
  }

  /** By default, autopilot waits for 10 seconds before it makes a healthy node a voter. */
  private static void promoteQuickly(BaoApi admin) {
    Waiting.until(
        "Cluster: autopilot's settings",
        LEADER_LIMIT,
        () -> {
          JsonObject settings = Json.of("server_stabilization_time", "1s");
          try {
            return admin
                .call("POST", "sys/storage/raft/autopilot/configuration", Optional.of(settings))
                .isSuccess();
          } catch (TestServerException dropped) {
            // An old server can drop the connection until autopilot has started.
            return false;
          }
        });
  }

  private void join(LocalNode node, LocalNode first) {
    node.start();
    JsonObject body =
        Json.of("leader_api_addr", first.address().toString(), "leader_ca_cert", ca.pem());
    node.api().post("sys/storage/raft/join", body);
    node.unseal(keys);
    node.awaitUnsealed();
  }

  private void restartWithAutopilot(LocalNode node, boolean runs, String... sealKeys) {
    node.kill();
    node.configureAutopilot(runs, sealKeys);
    startNode(node);
    Waiting.until("Cluster: all nodes in sys/ha-status", VOTERS_LIMIT, this::listsAllNodes);
    Waiting.until("Cluster: the new leader's metrics", LEADER_LIMIT, this::metricsShowActiveNode);
  }

  /** They cover the last finished interval, in which the leader may still have been a standby. */
  private boolean metricsShowActiveNode() {
    List<Long> values =
        Json.objects(admin().get("sys/metrics").body(), "Gauges").stream()
            .filter(gauge -> gauge.get("Name").getAsString().endsWith(".core.active"))
            .map(gauge -> gauge.get("Value").getAsLong())
            .toList();
    return !values.isEmpty() && !values.contains(0L);
  }

  private boolean listsAllNodes() {
    BaoAnswer status = admin().call("GET", "sys/ha-status", Optional.empty());
    return status.isSuccess() && status.data().getAsJsonArray("nodes").size() == nodes.size();
  }

  private void awaitVoters(int count) {
    BaoApi admin = nodes.getFirst().api().withToken(keys.rootToken());
    Waiting.until("Cluster: " + count + " voters", VOTERS_LIMIT, () -> voters(admin) == count);
  }

  private static long voters(BaoApi admin) {
    BaoAnswer answer = admin.call("GET", "sys/storage/raft/configuration", Optional.empty());
    if (!answer.isSuccess()) {
      return 0;
    }
    return answer.data().getAsJsonObject("config").getAsJsonArray("servers").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(server -> server.get("voter").getAsBoolean())
        .count();
  }

  private Optional<LocalNode> findLeader() {
    return nodes.stream().filter(LocalNode::isRunning).filter(LocalNode::isLeader).findFirst();
  }
}
