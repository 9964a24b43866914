package vaultsnapshot.recovery.restore;

import java.net.URI;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import vaultsnapshot.core.config.VaultAddressParser;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.vault.RaftPeer;

/**
 * A node that the operator may have to restart.
 *
 * @param raftAddress the node's host and port for traffic between nodes
 * @param apiAddress the node's {@code api_addr}
 * @param isAddressShared whether other nodes have the same {@code api_addr}, which means that it is
 *     a load balancer's address
 */
public record Node(String id, String raftAddress, URI apiAddress, boolean isAddressShared) {
  /** Returns the nodes of a cluster. The active one is the last. */
  static List<Node> allOf(TargetCluster target, List<RaftPeer> peers) {
    return peers.stream()
        .sorted(Comparator.comparing(peer -> !target.standbyAddresses().containsKey(peer.nodeId())))
        .map(peer -> {
          URI address =
              target.standbyAddresses().getOrDefault(peer.nodeId(), target.advertisedAddress());
          boolean isAddressShared = Collections.frequency(target.addresses(), address) > 1;
          return new Node(peer.nodeId(), peer.address(), address, isAddressShared);
        })
        .toList();
  }

  /** Prefers the host of the Raft address, which nodes never share, unlike the API address. */
  public String host() {
    String host = raftAddress.replaceFirst(":\\d+$", "");
    // A single node often keeps 127.0.0.1 from an example configuration as its Raft address. That
    // doesn't identify the machine, so use the host of the API address instead.
    return !isAddressShared && host.matches("127\\.[\\d.]+|localhost|\\[::1]")
        ? VaultAddressParser.host(apiAddress)
        : host;
  }
}
