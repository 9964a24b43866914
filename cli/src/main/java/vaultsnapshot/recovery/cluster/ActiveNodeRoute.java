package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.vault.SessionPinning;

/** Makes sure that the requests of a pause or a restore reach the active node, and no standby. */
public final class ActiveNodeRoute {
  private ActiveNodeRoute() {}

  /**
   * Returns a session whose requests reach only the active node.
   *
   * @throws ExplainedException if a load balancer sends requests on one connection to different
   *     nodes
   */
  public static VaultSession pinForPause(VaultSession cluster, TargetCluster target)
      throws IOException, InterruptedException {
    return pin(cluster, target)
        .orElseThrow(() ->
            refusal(
                "Pausing clients through %s is unsafe: that address also routes requests to standbys, which can't tell whether a client is still writing."
                    .formatted(cluster.node().address()),
                cluster,
                target));
  }

  /**
   * Returns a session whose requests reach only the active node, as {@link #pinForPause} does. If a
   * load balancer makes that impossible, this fails only for OpenBao. HashiCorp Vault keeps the
   * given session, because its standbys redirect a snapshot upload.
   */
  public static VaultSession pinForRestore(VaultSession cluster, TargetCluster target)
      throws IOException, InterruptedException {
    Optional<VaultSession> pinned = pin(cluster, target);
    if (pinned.isEmpty() && target.isOpenBao()) {
      throw refusal(
          "Restoring through %s is unsafe: that address also routes requests to standbys, and a standby that receives a snapshot seals itself."
              .formatted(cluster.node().address()),
          cluster,
          target);
    }
    return pinned.orElse(cluster);
  }

  private static Optional<VaultSession> pin(VaultSession cluster, TargetCluster target)
      throws IOException, InterruptedException {
    if (SessionPinning.isPinned(cluster) || target.standbys().isEmpty()) {
      return Optional.of(cluster);
    }
    return cluster.vault().isBalancedPerRequest(cluster.node())
        ? Optional.empty()
        : Optional.of(SessionPinning.pinned(cluster));
  }

  private static ExplainedException refusal(
      String problem, VaultSession cluster, TargetCluster target) {
    // Suggest the active node's advertised address only if it differs from the one in use, because
    // a node can advertise the load balancer's address as its own.
    boolean hasOwnAddress = !target.address().equals(cluster.node().address());
    return new ExplainedException(
        "%s The cluster was not changed. Set VAULT_ADDR to the active node's own address%s, or to a tunnel or TCP load balancer that reaches it. Or let this load balancer route only to the active node: use /v1/sys/health without standbyok as its health check."
            .formatted(problem, hasOwnAddress ? " (" + target.address() + ")" : ""));
  }
}
