package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.InFlightRequests;
import vaultsnapshot.recovery.cluster.NamespaceWithSeal;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollingClock;
import vaultsnapshot.recovery.cluster.StandbyCheck;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.restore.check.TargetCheck;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.restore.check.UploadCheck;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.edit.AuditDevices;
import vaultsnapshot.recovery.snapshot.edit.MountTableSize;
import vaultsnapshot.recovery.snapshot.edit.SnapshotMerge;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * What {@code recover} or {@code undo} will do while the clients are paused. Computing it changes
 * no data.
 *
 * @param mounts the mounts that are recovered as a whole
 * @param items the items that are recovered individually
 * @param auditDevices the audit devices that the active node must reopen after the restore
 * @param unavailableStandbys the standbys that are unreachable or sealed
 */
public record PausePlan(
    CurrentCluster cluster,
    List<NamespacedMount> mounts,
    List<PauseItem> items,
    List<ExpectedItem> expectedItems,
    SnapshotMerge merge,
    boolean canListInFlightRequests,
    List<String> auditDevices,
    List<StandbyCheck.StandbyProblem> unavailableStandbys,
    List<NamespaceWithSeal> selfSealedNamespaces,
    List<TargetWarning> warnings,
    PauseSchedule schedule) {
  /** Plans the pause, and runs its preflight checks against the cluster. */
  public static PausePlan prepare(CurrentCluster cluster, OpenSnapshot older, PauseContent content)
      throws IOException, InterruptedException {
    return prepare(cluster, older, content, PollingClock.REAL_TIME);
  }

  static PausePlan prepare(
      CurrentCluster cluster, OpenSnapshot older, PauseContent content, PollingClock polling)
      throws IOException, InterruptedException {
    PauseDamageCheck.requireClusterCanUnseal(cluster);
    List<NamespacedMount> mounts = content.mounts();
    SnapshotMerge merge =
        SnapshotMerge.prepare(cluster.snapshot(), older, content.changes(cluster.mounts()));
    List<Mount> addedMounts = mounts.stream().map(NamespacedMount::entry).toList();
    VaultSession pinnedSession = ActiveNodeRoute.pinForPause(cluster.session(), cluster.target());
    List<TargetWarning> warnings =
        new ArrayList<>(
            TargetCheck.runAll(
                pinnedSession,
                cluster.target(),
                new IncomingSnapshot.MadeForTarget(
                    versionOfMergedRecords(cluster, older),
                    MountTableSize.afterAdding(cluster.snapshot(), addedMounts),
                    cluster.snapshot())));
    NetworkSpeed network =
        NetworkSpeed.measure(
            cluster.session(), cluster.sizeBytes() + merge.addedBytes(), polling.clock());
    PauseSchedule schedule = PauseSchedule.of(cluster, pinnedSession, network, polling);
    UploadCheck.run(pinnedSession, network, schedule.metricsWaitTime()).ifPresent(warnings::add);
    return new PausePlan(
        cluster,
        mounts,
        content.items(),
        ExpectedItem.allOf(content, older, cluster.mounts()),
        merge,
        new InFlightRequests(pinnedSession, polling).probeCanList(),
        AuditDevices.describeAll(cluster.snapshot()),
        new StandbyCheck(cluster.session(), cluster.target(), polling).findUnavailable(),
        NamespaceWithSeal.listAll(cluster.session(), cluster.target()),
        warnings,
        schedule);
  }

  /**
   * Returns the version whose format the recovered records have. That is never newer than the
   * cluster's, because {@link SnapshotMerge} refuses records in a newer format.
   */
  private static ServerVersion versionOfMergedRecords(CurrentCluster cluster, OpenSnapshot older)
      throws IOException {
    ServerVersion clusterVersion = ServerVersion.of(cluster.snapshot());
    ServerVersion snapshotVersion = ServerVersion.of(older);
    return clusterVersion.isOlderThan(snapshotVersion) ? clusterVersion : snapshotVersion;
  }

  /** Lets the last attempt restore the snapshot even if that loses clients' writes. */
  public PausePlan withLostWritesAllowed() {
    return new PausePlan(
        cluster,
        mounts,
        items,
        expectedItems,
        merge,
        canListInFlightRequests,
        auditDevices,
        unavailableStandbys,
        selfSealedNamespaces,
        warnings,
        schedule.withLostWritesAllowed());
  }

  public TargetCluster target() {
    return cluster.target();
  }

  /** OpenBao standbys serve reads themselves, and a restore doesn't clear their caches. */
  public boolean standbysServeReads() {
    return target().isOpenBao() && !target().standbyAddresses().isEmpty();
  }

  /** Returns the items that OpenBao standbys serve from a stale cache until they restart. */
  public List<String> pathsCachedByStandbys() {
    return standbysServeReads()
        ? items.stream().filter(PauseItem::isCachedByStandbys).map(PauseItem::path).toList()
        : List.of();
  }
}
