package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.RunningRequests;
import vaultsnapshot.recovery.cluster.SealableNamespace;
import vaultsnapshot.recovery.cluster.Standbys;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.contents.Mount;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.rewrite.AuditDevices;
import vaultsnapshot.recovery.contents.rewrite.MountMerge;

/**
 * What {@code recover} will do while the clients are paused. Computing it changes nothing. Closing
 * it erases the cluster's keys.
 *
 * @param namespace that of the mounts; empty for the root namespace
 * @param keys a recent snapshot of the cluster. Its data can't be read any more
 * @param tokenName the name of the token that will begin the pause
 * @param seesRequests whether the active node shows its running requests
 * @param auditDevices those that the active node must open again
 * @param silentStandbys the nodes that can't be asked now
 */
public record PausePlan(
    TargetCluster target,
    String namespace,
    List<Mount> mounts,
    MountMerge merge,
    OpenSnapshot keys,
    RateLimits limits,
    String tokenName,
    boolean seesRequests,
    List<String> auditDevices,
    List<Standbys.Problem> silentStandbys,
    List<SealableNamespace> sealable)
    implements AutoCloseable {
  /**
   * Checks that the mounts fit into the cluster, and that the token can begin and end a pause.
   *
   * @param fresh takes a snapshot of the cluster, and decrypts it
   */
  public static PausePlan of(
      VaultSession cluster,
      TargetCluster target,
      OpenSnapshot older,
      String namespace,
      List<Mount> mounts,
      Task<OpenSnapshot> fresh)
      throws IOException, InterruptedException {
    // They come before the snapshot, so that each later change is noticed.
    RateLimits limits = RateLimits.read(cluster.data(""));
    String tokenName = ClientPause.checkToken(cluster, limits);
    OpenSnapshot present = fresh.run();
    try {
      MountMerge merge = new MountMerge(present, older, namespace, mounts);
      RestoredMount.requirePlugins(target.plugins(), mounts);
      return new PausePlan(
          target,
          namespace,
          mounts,
          merge,
          present,
          limits,
          tokenName,
          new RunningRequests(cluster, Polling.REAL_TIME).areVisible(),
          AuditDevices.describe(present),
          new Standbys(cluster, target, Polling.REAL_TIME).findSilent(),
          SealableNamespace.findAll(cluster, target));
    } catch (IOException | InterruptedException | RuntimeException failure) {
      present.close();
      throw failure;
    }
  }

  @Override
  public void close() {
    keys.close();
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return "plan of a pause";
  }
}
