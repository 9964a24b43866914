package vaultsnapshot.recovery.write.pause;

import java.time.Duration;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * The running cluster with a fresh snapshot of it. Only what needs a pause needs this. Reading it
 * changes nothing.
 *
 * @param limits as they were before the snapshot, so that each later change is noticed
 * @param downloadTime how long the cluster needed to send the snapshot
 * @param sizeBytes the size of the snapshot without compression
 */
public record PresentCluster(
    VaultSession session,
    TargetCluster target,
    RateLimits limits,
    Engines engines,
    Duration downloadTime,
    long sizeBytes) {

  public OpenSnapshot snapshot() {
    return engines.snapshot();
  }
}
