package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;

/**
 * The running cluster with a fresh snapshot of it. Reading it changes nothing, and plans that only
 * compare through the API don't need it.
 *
 * @param limits as they were before the snapshot, so that each later change is noticed
 * @param downloadTime how long the cluster needed to send the snapshot
 * @param sizeBytes the size of the snapshot without compression
 */
public record CurrentCluster(
    VaultSession session,
    TargetCluster target,
    RateLimits limits,
    SnapshotMounts mounts,
    Duration downloadTime,
    long sizeBytes) {

  public OpenSnapshot snapshot() {
    return mounts.snapshot();
  }

  /**
   * Returns the API of the node that is active at its first use, which can be long after the plan.
   */
  public Task<DataApi> activeNode() {
    return Task.once(
        () -> session.at(session.within(Duration.ofMinutes(1)).vault().findActiveNode()).data(""));
  }

  /**
   * Returns whether a pause that happens anyway also writes the policies and identities of this
   * snapshot, so that all access changes at once. A policy from another server version goes through
   * the API, which validates it, and grants must then wait for that.
   */
  public boolean takesAccessInPause(OpenSnapshot older) throws IOException {
    return ServerVersion.of(older).equals(ServerVersion.of(snapshot()));
  }
}
