package vaultsnapshot.core.vault.discovery;

import java.net.URI;
import vaultsnapshot.core.vault.http.VaultErrorHints;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * The cluster's active node, which {@code sys/leader} reports as the leader.
 *
 * @param address the address that reached the node. Behind a load balancer, it can reach others too
 * @param version empty if the listener hides it ({@code redact_version})
 * @param raftAppliedIndex the highest Raft index that any node of the cluster reported; a snapshot
 *     with a lower index is stale
 * @param keyShares the number of unseal keys, or of recovery keys with auto-unseal
 * @param keyThreshold the number of keys that are needed
 */
public record ActiveNode(
    URI address,
    String clusterId,
    String version,
    long raftAppliedIndex,
    String sealType,
    int keyShares,
    int keyThreshold) {
  /** Returns this node with {@code index} if it is higher than the current one. */
  public ActiveNode withIndexAtLeast(long index) {
    long highest = Math.max(raftAppliedIndex, index);
    return new ActiveNode(address, clusterId, version, highest, sealType, keyShares, keyThreshold);
  }

  /** Checks that a snapshot with this index contains all that the node had applied before. */
  public void requireFresh(long index) throws VaultException {
    if (index < raftAppliedIndex) {
      // OpenBao standbys return 200 with stale data, even after they were removed from the cluster.
      throw VaultException.temporary(
          "The snapshot just downloaded from %s was rejected because it is stale: its Raft index is %d, but the active node had already applied index %d. A standby or a removed node may have served the request. %s"
              .formatted(address, index, raftAppliedIndex, VaultErrorHints.BALANCER));
    }
  }

  /** Returns this node with the address to which a redirect led. */
  public ActiveNode withAddress(URI other) {
    return new ActiveNode(
        other, clusterId, version, raftAppliedIndex, sealType, keyShares, keyThreshold);
  }
}
