package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.vault.LogicalApi;

/**
 * The running cluster, together with a fresh snapshot of it. Creating this object changes nothing
 * in the cluster, and plans that only compare items through the API don't need it.
 *
 * @param rateLimits the rate limit quotas, which are read before the snapshot is taken so that any
 *     later change is noticed
 * @param downloadTime how long the cluster needed to send the snapshot
 * @param sizeBytes the size of the snapshot without compression
 */
public record ClusterWithSnapshot(
    VaultSession session,
    TargetCluster target,
    RateLimits rateLimits,
    SnapshotMounts mounts,
    Duration downloadTime,
    long sizeBytes) {

  public UnsealedSnapshot snapshot() {
    return mounts.snapshot();
  }

  /** Finds the active node on first use, because the writes can begin long after planning. */
  public IoSupplier<LogicalApi> lazyActiveNodeApi() {
    return IoSupplier.memoize(() -> {
      VaultSession lookup = session.withTimeout(Duration.ofMinutes(1));
      ActiveNode node = lookup.client().findActiveNodeOrDiagnose();
      LogicalApi api = LogicalApi.of(session.withNode(node), "");
      return target.isOpenBao()
          ? ActiveNodeRoute.forCurrentReads(
              api, session.node().clusterId(), node.version(), () -> Optional.of(node.address()))
          : api;
    });
  }

  /**
   * Returns whether a pause that is needed anyway should also write the given snapshot's policies,
   * entities and groups, so that they take effect together. This requires that the snapshot is from
   * the same server version as the cluster. Otherwise policies go through the API, which validates
   * them, and the writes that attach them must wait for that.
   */
  public boolean pauseCanWriteAccess(UnsealedSnapshot source) throws IOException {
    return ServerVersion.lastInstalled(source).equals(ServerVersion.lastInstalled(snapshot()));
  }
}
