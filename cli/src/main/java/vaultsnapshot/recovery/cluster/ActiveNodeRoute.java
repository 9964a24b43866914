package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.discovery.ClusterDiscovery;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.tasks.IoFunction;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.SessionPinning;

/** Makes sure that requests reach the active node, where a standby would give a wrong result. */
public final class ActiveNodeRoute {
  private static final ServerVersion UNKNOWN_OPENBAO =
      new ServerVersion(/* isOpenBao= */ true, /* number= */ Optional.empty());
  private static final ServerVersion FIRST_THAT_FORWARDS_READS =
      UNKNOWN_OPENBAO.withNumber("2.7.0");

  private ActiveNodeRoute() {}

  /**
   * Returns a client for the reads that decide a write to OpenBao, whose standbys can lag.
   *
   * @param version the server's version, or an empty string if the listener hides it
   * @param findActiveAddress only called if the standbys may be too old to forward reads. If it
   *     finds nothing, as through a tunnel to a standby, the client keeps its address
   */
  public static LogicalApi forCurrentReads(
      LogicalApi api, String clusterId, String version, IoSupplier<Optional<URI>> findActiveAddress)
      throws IOException, InterruptedException {
    LogicalApi forwarded = api.servedByActiveNode(clusterId);
    return UNKNOWN_OPENBAO.withNumber(version).isOlderThan(FIRST_THAT_FORWARDS_READS)
        ? findActiveAddress.get().map(forwarded::sentToActiveNode).orElse(forwarded)
        : forwarded;
  }

  /** Fails if a load balancer sends the requests on one connection to different nodes. */
  public static VaultSession pinForPause(VaultSession session, TargetCluster target)
      throws IOException, InterruptedException {
    return tryPinIfNeeded(session, target)
        .orElseThrow(() ->
            unsafeAddressError(
                "Pausing clients through %s is unsafe: that address also routes requests to standbys, which can't tell whether a client is still writing."
                    .formatted(session.node().address()),
                session,
                target));
  }

  /**
   * Like {@link #pinForPause}, but fails only for OpenBao. HashiCorp Vault keeps the given session,
   * because its standbys redirect a snapshot upload.
   */
  public static VaultSession pinForRestore(VaultSession session, TargetCluster target)
      throws IOException, InterruptedException {
    Optional<VaultSession> pinned = tryPinIfNeeded(session, target);
    if (pinned.isEmpty() && target.isOpenBao()) {
      throw unsafeAddressError(
          "Restoring through %s is unsafe: that address also routes requests to standbys, and a standby that receives a snapshot seals itself. The cluster was not changed."
              .formatted(session.node().address()),
          session,
          target);
    }
    return pinned.orElse(session);
  }

  /**
   * Runs an idempotent task on the node that is active now. If VAULT_ADDR fails, it runs the task
   * again at the node's own address. A load balancer that takes nodes out after a 5xx does so
   * throughout a pause, and then also blocks the requests that would end it.
   *
   * @param ownAddresses the addresses that the nodes advertise. Untrusted ones are skipped
   */
  public static <T> T runDespiteGateway(
      VaultSession session,
      List<URI> ownAddresses,
      Duration searchTimeout,
      IoFunction<VaultSession, T> task)
      throws IOException, InterruptedException {
    try {
      ActiveNode node = session.withTimeout(searchTimeout).client().findActiveNode();
      return task.apply(session.withNode(node));
    } catch (VaultException failure) {
      if (failure.outcome() == VaultException.Outcome.REFUSED) {
        throw failure; // Vault itself has responded.
      }
      ActiveNode node =
          findWithoutGateway(session.withTimeout(searchTimeout), ownAddresses)
              .orElseThrow(() -> failure);
      return task.apply(session.withNode(node));
    }
  }

  private static Optional<ActiveNode> findWithoutGateway(
      VaultSession session, List<URI> ownAddresses) throws InterruptedException {
    VaultClient vault = session.client();
    List<URI> candidates =
        ownAddresses.stream()
            .filter(address -> vault.isTrusted(address) && !vault.addresses().contains(address))
            .distinct()
            .toList();
    if (candidates.isEmpty()) {
      return Optional.empty();
    }

    try {
      // From this machine, an advertised address can lead to another cluster.
      return Optional.of(new ClusterDiscovery(candidates, vault.sender()).findActiveNode())
          .filter(node -> node.clusterId().equals(session.node().clusterId()));
    } catch (VaultException unreachable) {
      return Optional.empty();
    }
  }

  /** Without standbys, no pin is needed. Empty if a load balancer routes each request anew. */
  private static Optional<VaultSession> tryPinIfNeeded(VaultSession session, TargetCluster target)
      throws IOException, InterruptedException {
    if (SessionPinning.isPinned(session) || target.standbyAddresses().isEmpty()) {
      return Optional.of(session);
    }
    return SessionPinning.detectsPerRequestBalancing(session.client(), session.node())
        ? Optional.empty()
        : Optional.of(SessionPinning.pinned(session));
  }

  private static ExplainedException unsafeAddressError(
      String problem, VaultSession session, TargetCluster target) {
    // Suggest the active node's advertised address only if it differs from the one in use, because
    // a node can advertise the load balancer's address as its own.
    boolean advertisesOtherAddress = !target.advertisedAddress().equals(session.node().address());
    return new ExplainedException(
        "%s Set VAULT_ADDR to the active node's own address%s, or to a tunnel or TCP load balancer that reaches it. Or let this load balancer route only to the active node: use /v1/sys/health without standbyok as its health check."
            .formatted(
                problem, advertisesOtherAddress ? " (" + target.advertisedAddress() + ")" : ""));
  }
}
