package vaultsnapshot.core.vault.discovery;

import java.net.URI;
import vaultsnapshot.core.vault.http.VaultErrorHints;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * The cluster's active node, which {@code sys/leader} reports as the leader.
 *
 * @param address the address at which the node was reached. If that is a load balancer, it can lead
 *     to other nodes too
 * @param version the server's version; empty if the listener hides it ({@code redact_version})
 * @param highestRaftIndex the highest applied Raft index that any node of the cluster reported. A
 *     snapshot with a lower index is stale
 * @param keyShares the number of unseal keys, or of recovery keys with auto-unseal
 * @param keyThreshold how many of the unseal or recovery keys make a quorum
 */
public record ActiveNode(
    URI address,
    String clusterId,
    String version,
    long highestRaftIndex,
    String sealType,
    int keyShares,
    int keyThreshold) {
  public ActiveNode withIndexAtLeast(long index) {
    long highest = Math.max(highestRaftIndex, index);
    return new ActiveNode(address, clusterId, version, highest, sealType, keyShares, keyThreshold);
  }

  /** Throws if a snapshot with this Raft index is older than what the cluster had applied. */
  public void requireFreshIndex(long index) throws VaultException {
    if (index < highestRaftIndex) {
      // A snapshot can be stale although its download succeeded: OpenBao standbys return 200 with
      // old data, even after they were removed from the cluster.
      throw VaultException.retryable(
          "The snapshot just downloaded from %s was rejected because it is stale: its Raft index is %d, but the active node had already applied index %d. A standby or a removed node may have served the request. %s"
              .formatted(address, index, highestRaftIndex, VaultErrorHints.BALANCER_ADVICE));
    }
  }

  public ActiveNode withAddress(URI newAddress) {
    return new ActiveNode(
        newAddress, clusterId, version, highestRaftIndex, sealType, keyShares, keyThreshold);
  }
}
