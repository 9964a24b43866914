package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.config.VaultAddressParser;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.RaftPeer;
import vaultsnapshot.core.vault.SnapshotDownload;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotOrigin;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * The cluster whose data a restore replaces.
 *
 * @param node the active node, with the address that reaches it from here
 * @param address the active node's own address. Through a tunnel, it differs from {@code
 *     VAULT_ADDR}
 * @param standbys the addresses of the other nodes by their IDs
 * @param raftAddresses the host and port of each node for traffic between nodes
 * @param hostNames the names that people may use for the cluster, the best one first
 * @param newestVersion the newest server version that ever ran with this data. After a downgrade,
 *     it differs from {@link #version}
 * @param nonVoters the IDs of OpenBao's nodes that must never vote
 */
public record TargetCluster(
    ActiveNode node,
    URI address,
    Map<String, URI> standbys,
    Set<String> raftAddresses,
    List<String> hostNames,
    ClusterContents contents,
    Seal seal,
    ServerVersion newestVersion,
    Set<String> nonVoters,
    PluginCatalog plugins) {
  /** Standbys send the active node a heartbeat every 5 seconds. */
  private static final Duration HEARTBEAT_WAIT = Duration.ofSeconds(10);

  /** Reads what a restore would replace. */
  public static TargetCluster read(VaultSession cluster) throws IOException, InterruptedException {
    ActiveNode node = cluster.node();
    List<RaftPeer> peers = cluster.raft().peers();
    URI address = ownAddress(cluster);
    awaitHeartbeats(cluster, peers);
    Map<String, URI> standbys = standbys(cluster, peers, address);
    SnapshotOrigin origin = readOrigin(cluster);
    if (!standbys.isEmpty()) {
      // The aborted download has closed the connection to the active node, and an OpenBao standby
      // can have outdated mounts and quotas.
      cluster.vault().refreshRaftIndex(node);
    }
    return new TargetCluster(
        node,
        address,
        standbys,
        peers.stream().map(RaftPeer::address).collect(Collectors.toSet()),
        hostNames(cluster, addresses(standbys, address)),
        ClusterContents.read(cluster),
        origin.seal(),
        origin.newestVersion(),
        origin.nonVoters(),
        new PluginCatalog(cluster));
  }

  /** Reads only {@link #hostNames}, with any token. A limited token doesn't see the standbys. */
  public static List<String> readHostNames(VaultSession cluster)
      throws IOException, InterruptedException {
    URI address = ownAddress(cluster);
    Map<String, URI> standbys =
        Task.unlessRefused(() -> standbys(cluster, cluster.raft().peers(), address))
            .orElse(Map.of());
    return hostNames(cluster, addresses(standbys, address));
  }

  public boolean openBao() {
    return newestVersion.openBao();
  }

  /** Returns the version that the active node runs. */
  public ServerVersion version() {
    return newestVersion.reporting(node.version());
  }

  /** Returns the nodes' own addresses for clients. The active node's is the last. */
  public List<URI> addresses() {
    return addresses(standbys, address);
  }

  private static List<URI> addresses(Map<String, URI> standbys, URI active) {
    return Stream.concat(standbys.values().stream(), Stream.of(active)).toList();
  }

  /**
   * Returns VAULT_ADDR for printed commands. Behind a gateway or a load balancer, the node's own
   * address is often out of reach. But a tunnel's port can later lead to another cluster.
   */
  public URI addressForCommands() {
    URI reached = node.address();
    return VaultAddressParser.isLoopback(reached) && reached.getRawPath().isEmpty()
        ? address
        : reached;
  }

  /** Returns the name of the server's CLI binary, for printed commands. */
  public String program() {
    return openBao() ? "bao" : "vault";
  }

  /**
   * Checks that the cluster is new, because a restore with {@code --new-cluster} takes no backup.
   *
   * @throws InvalidInputException if the cluster is in use
   */
  public void requireNew() throws InvalidInputException {
    if (!standbys.isEmpty()) {
      throw notNew(
          ("belongs to a cluster of %s nodes, but --new-cluster requires a single node."
                  + " Initialize one node with an empty data directory and restore into it. Then"
                  + " join the other nodes")
              .formatted(addresses().size()));
    }
    if (!contents.complete()) {
      throw notNew(
          "may be in use: your token can't list the cluster's policies and mounts to confirm that it is new. Use the root token that 'vault operator init' printed");
    }
    if (!contents.isEmpty()) {
      throw notNew(
          ("isn't new, and --new-cluster would overwrite it without a backup. It has %s."
                  + " Check VAULT_ADDR. To replace this cluster's data, omit --new-cluster")
              .formatted(contents.describe()));
    }
  }

  /** Returns the refusal of {@code --new-cluster}. */
  public InvalidInputException notNew(String reason) {
    return new InvalidInputException(
        "--new-cluster", address() + " " + reason + ". The cluster was not changed.");
  }

  /**
   * Reads the seal from the beginning of a new snapshot, because Vault's API doesn't show its key.
   */
  private static SnapshotOrigin readOrigin(VaultSession cluster)
      throws IOException, InterruptedException {
    try (SnapshotDownload snapshot = cluster.download()) {
      return SnapshotOrigin.readBeginning(snapshot);
    } catch (DamagedArchiveException damaged) {
      throw damaged.ofRunningCluster();
    }
  }

  private static List<String> hostNames(VaultSession cluster, List<URI> addresses) {
    boolean local = VaultAddressParser.isLoopback(addresses.getLast());
    return Stream.of(
            List.of(cluster.node().address()), addresses.reversed(), cluster.vault().addresses())
        .flatMap(List::stream)
        // Through a tunnel, VAULT_ADDR is this machine, which says nothing about the cluster.
        .filter(address -> local || !VaultAddressParser.isLoopback(address))
        .map(VaultAddressParser::host)
        .distinct()
        .toList();
  }

  private static URI ownAddress(VaultSession cluster) throws VaultException, InterruptedException {
    URI reached = cluster.node().address();
    return cluster
        .vault()
        .system()
        .leaderAddress(reached)
        .flatMap(TargetCluster::parse)
        .map(cluster.vault()::locate)
        // Some servers keep the example 127.0.0.1 in their configuration.
        .filter(
            own -> VaultAddressParser.isLoopback(reached) || !VaultAddressParser.isLoopback(own))
        .orElse(reached);
  }

  /**
   * Just after an election, the active node doesn't know the standbys' API addresses yet. A wrong
   * guess would leave them sealed after a restore. A node that is down never reports, so the wait
   * is limited.
   */
  private static void awaitHeartbeats(VaultSession cluster, List<RaftPeer> peers)
      throws IOException, InterruptedException {
    Polling.REAL_TIME.until(
        HEARTBEAT_WAIT,
        () -> {
          int reported = reportedAddresses(cluster).size();
          // If even the active node is missing, the token or the server can't list nodes.
          return reported == 0 || reported >= peers.size();
        });
  }

  /** Returns the nodes' API addresses by their Raft addresses. */
  private static Map<String, URI> reportedAddresses(VaultSession cluster)
      throws VaultException, InterruptedException {
    Map<String, URI> known = new HashMap<>();
    JsonObject nodes = cluster.read(VaultOperation.NODES).orElseGet(JsonObject::new);
    for (JsonObject node : Json.objects(nodes, "nodes")) {
      Optional<String> raft = address(node, "cluster_address").map(URI::getRawAuthority);
      address(node, "api_address").ifPresent(api -> raft.ifPresent(own -> known.put(own, api)));
    }
    return known;
  }

  private static Map<String, URI> standbys(VaultSession cluster, List<RaftPeer> peers, URI active)
      throws VaultException, InterruptedException {
    Map<String, URI> known = reportedAddresses(cluster);
    Map<String, URI> standbys = new LinkedHashMap<>();
    for (RaftPeer peer : peers) {
      if (!peer.leader()) {
        URI reported = known.computeIfAbsent(peer.address(), _ -> withHostOf(peer, active));
        standbys.put(peer.nodeId(), cluster.vault().locate(reported));
      }
    }
    return standbys;
  }

  private static Optional<URI> address(JsonObject node, String name) {
    return Json.text(node, name).flatMap(TargetCluster::parse);
  }

  /**
   * Guesses a standby's API address from its Raft host, because all nodes usually listen on the
   * same port.
   */
  private static URI withHostOf(RaftPeer peer, URI active) {
    String port = active.getRawAuthority().substring(VaultAddressParser.host(active).length());
    return URI.create(active.getScheme() + "://" + peer.address().replaceFirst(":\\d+$", port));
  }

  private static Optional<URI> parse(String address) {
    try {
      return Optional.of(new URI(address)).filter(uri -> uri.getRawAuthority() != null);
    } catch (URISyntaxException invalid) {
      return Optional.empty();
    }
  }
}
