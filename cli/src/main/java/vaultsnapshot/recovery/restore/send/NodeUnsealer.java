package vaultsnapshot.recovery.restore.send;

import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.vault.NodeApi;

/** Unseals the nodes that have sealed themselves in a restore, and remembers which ones. */
final class NodeUnsealer {
  private final VaultSession session;
  private final TargetCluster target;

  /** The unsealed nodes, by advertised address. They have reloaded all data, so need no restart. */
  private final Set<URI> unsealedAddresses = new HashSet<>();

  /** The session must be unpinned, because a pinned one can only reach an active node. */
  NodeUnsealer(VaultSession session, TargetCluster target) {
    this.session = session;
    this.target = target;
  }

  /** A shared address doesn't count, because a load balancer hides which node was unsealed. */
  boolean hasUnsealed(URI node) {
    return unsealedAddresses.contains(node) && Collections.frequency(target.addresses(), node) == 1;
  }

  /** Returns whether every trusted node has been found sealed and sent the keys, in any call. */
  boolean unsealNodes(List<byte[]> keys) throws IOException, InterruptedException {
    boolean haveAllGotKeys = true;
    for (URI address : target.addresses()) {
      // Through a tunnel, the active node isn't reachable at the address that it advertises.
      URI node = address.equals(target.advertisedAddress()) ? session.node().address() : address;
      if (session.client().isTrusted(node)) {
        if (sendKeysIfSealed(node, keys)) {
          unsealedAddresses.add(address);
        }
        haveAllGotKeys &= unsealedAddresses.contains(address);
      }
    }
    return haveAllGotKeys;
  }

  private boolean sendKeysIfSealed(URI node, List<byte[]> keys)
      throws IOException, InterruptedException {
    try {
      if (!NodeApi.of(session.withTimeout(Restore.SHORT_TIMEOUT).client()).isSealed(node)) {
        return false;
      }
      for (byte[] key : keys) {
        NodeApi.of(session.client())
            .unseal(node, new Secret(Base64.getEncoder().encodeToString(key)));
      }
      return true;
    } catch (VaultException nodeUnavailable) {
      // Skip a node that fails. The other nodes may be enough for a quorum, and the result lists
      // the nodes that weren't unsealed.
      return false;
    }
  }
}
