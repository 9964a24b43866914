package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.Link;
import vaultsnapshot.recovery.cluster.Polling;
import vaultsnapshot.recovery.cluster.RunningRequests;
import vaultsnapshot.recovery.cluster.SealableNamespace;
import vaultsnapshot.recovery.cluster.Standbys;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.restore.check.TargetCheck;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.restore.check.UploadCheck;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.edit.AuditDevices;
import vaultsnapshot.recovery.snapshot.edit.MountTableSize;
import vaultsnapshot.recovery.snapshot.edit.SnapshotMerge;

/**
 * What {@code recover} or {@code undo} will do while the clients are paused. Computing it changes
 * no data.
 *
 * @param mounts the mounts that are recovered as a whole
 * @param items the items that are recovered individually
 * @param expected the items that the API must return afterwards
 * @param seesRequests whether the active node lets this command list its in-flight requests
 * @param auditDevices the audit devices that the active node must reopen after the restore
 * @param silentStandbys the standbys that are unreachable or sealed
 */
public record PausePlan(
    CurrentCluster cluster,
    List<NamespacedMount> mounts,
    List<MergedItem> items,
    List<ExpectedItem> expected,
    SnapshotMerge merge,
    boolean seesRequests,
    List<String> auditDevices,
    List<Standbys.Problem> silentStandbys,
    List<SealableNamespace> sealable,
    List<TargetWarning> warnings,
    PauseSchedule schedule) {
  /** Plans the pause, and runs its preflight checks against the cluster. */
  public static PausePlan of(CurrentCluster cluster, OpenSnapshot older, PauseContent content)
      throws IOException, InterruptedException {
    return of(cluster, older, content, Polling.REAL_TIME);
  }

  static PausePlan of(
      CurrentCluster cluster, OpenSnapshot older, PauseContent content, Polling time)
      throws IOException, InterruptedException {
    PauseDamage.requireSafe(cluster);
    List<NamespacedMount> mounts = content.mounts();
    SnapshotMerge merge =
        SnapshotMerge.prepare(cluster.snapshot(), older, content.changes(cluster.mounts()));
    List<Mount> added = mounts.stream().map(NamespacedMount::entry).toList();
    VaultSession active = ActiveNodeRoute.forPause(cluster.session(), cluster.target());
    List<TargetWarning> warnings =
        new ArrayList<>(
            TargetCheck.runAll(
                active,
                cluster.target(),
                new IncomingSnapshot.MadeForTarget(
                    versionOfMerge(cluster, older),
                    MountTableSize.with(cluster.snapshot(), added),
                    cluster.snapshot())));
    Link link =
        Link.measure(cluster.session(), cluster.sizeBytes() + merge.addedBytes(), time.clock());
    PauseSchedule schedule = PauseSchedule.of(cluster, active, link, time);
    UploadCheck.run(active, link, schedule.countingTime()).ifPresent(warnings::add);
    return new PausePlan(
        cluster,
        mounts,
        content.items(),
        ExpectedItem.allOf(content, older, cluster.mounts()),
        merge,
        new RunningRequests(active, time).areVisible(),
        AuditDevices.describe(cluster.snapshot()),
        new Standbys(cluster.session(), cluster.target(), time).findSilent(),
        SealableNamespace.findAll(cluster.session(), cluster.target()),
        warnings,
        schedule);
  }

  /**
   * Returns the version whose format the recovered records have. From a newer version than the
   * cluster's, {@link SnapshotMerge} accepts only records in the cluster's own format.
   */
  private static ServerVersion versionOfMerge(CurrentCluster cluster, OpenSnapshot older)
      throws IOException {
    ServerVersion own = ServerVersion.of(cluster.snapshot());
    ServerVersion recovered = ServerVersion.of(older);
    return own.isOlderThan(recovered) ? own : recovered;
  }

  /**
   * Returns a copy of this plan whose last attempt restores the snapshot even if that loses
   * clients' writes.
   */
  public PausePlan allowingLostWrites() {
    return new PausePlan(
        cluster,
        mounts,
        items,
        expected,
        merge,
        seesRequests,
        auditDevices,
        silentStandbys,
        sealable,
        warnings,
        schedule.allowingLostWrites());
  }

  public TargetCluster target() {
    return cluster.target();
  }

  /**
   * Returns whether the cluster has OpenBao standbys. They serve reads themselves, and a restore
   * doesn't clear their caches.
   */
  public boolean hasReadingStandbys() {
    return target().openBao() && !target().standbys().isEmpty();
  }

  /**
   * Returns the paths of the items that OpenBao standbys serve from a stale cache until they are
   * restarted.
   */
  public List<String> cachedItems() {
    return hasReadingStandbys()
        ? items.stream().filter(MergedItem::isCachedByStandbys).map(MergedItem::path).toList()
        : List.of();
  }
}
