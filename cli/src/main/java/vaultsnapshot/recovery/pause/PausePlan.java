package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.InFlightRequests;
import vaultsnapshot.recovery.cluster.NamespaceWithSeal;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.gate.StandbyCheck;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.restore.check.TargetCheck;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.restore.check.UploadCheck;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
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
 * @param uncheckableStandbys the standbys that are unreachable or sealed
 */
public record PausePlan(
    ClusterWithSnapshot cluster,
    List<NamespacedMount> mounts,
    List<PauseItem> items,
    List<ItemToVerify> itemsToVerify,
    SnapshotMerge snapshotMerge,
    boolean canListInFlightRequests,
    List<String> auditDevices,
    List<StandbyCheck.StandbyProblem> uncheckableStandbys,
    List<NamespaceWithSeal> namespacesWithSeal,
    List<TargetWarning> warnings,
    PauseSchedule schedule) {
  private static final Set<String> PASSWORD_METHODS = Set.of("userpass", "ldap", "okta", "radius");

  /** Plans the pause, and runs its preflight checks against the cluster. */
  public static PausePlan prepare(
      ClusterWithSnapshot cluster, UnsealedSnapshot source, PauseContent content)
      throws IOException, InterruptedException {
    return prepare(cluster, source, content, PollTimer.REAL_TIME);
  }

  static PausePlan prepare(
      ClusterWithSnapshot cluster, UnsealedSnapshot source, PauseContent content, PollTimer timer)
      throws IOException, InterruptedException {
    PauseDamageCheck.requireClusterCanUnseal(cluster);
    List<NamespacedMount> mounts = content.mounts();
    SnapshotMerge merge =
        SnapshotMerge.prepare(cluster.snapshot(), source, content.toMergeChanges(cluster.mounts()));
    List<Mount> addedMounts = mounts.stream().map(NamespacedMount::tableEntry).toList();
    VaultSession pinnedSession = ActiveNodeRoute.pinForPause(cluster.session(), cluster.target());
    List<TargetWarning> warnings =
        new ArrayList<>(
            TargetCheck.runAll(
                pinnedSession,
                cluster.target(),
                new IncomingSnapshot.Rewritten(
                    versionOfMergedRecords(cluster, source),
                    MountTableSize.afterAdding(cluster.snapshot(), addedMounts),
                    cluster.snapshot())));
    NetworkSpeed network =
        NetworkSpeed.measure(
            cluster.session(), cluster.sizeBytes() + merge.addedBytes(), timer.clock());
    PauseSchedule schedule = PauseSchedule.of(cluster, pinnedSession, network, timer);
    UploadCheck.run(pinnedSession, network).ifPresent(warnings::add);
    return new PausePlan(
        cluster,
        mounts,
        content.items(),
        ItemToVerify.allOf(content, source, cluster.mounts()),
        merge,
        new InFlightRequests(pinnedSession, timer).canList(),
        AuditDevices.describeAll(cluster.snapshot()),
        new StandbyCheck(cluster.session(), cluster.target(), timer).findUncheckable(),
        NamespaceWithSeal.listWithChildren(cluster.session(), cluster.target()),
        warnings,
        schedule);
  }

  /**
   * Returns the version whose format the recovered records have. That is never newer than the
   * cluster's, because {@link SnapshotMerge} refuses records in a newer format.
   */
  private static ServerVersion versionOfMergedRecords(
      ClusterWithSnapshot cluster, UnsealedSnapshot source) throws IOException {
    ServerVersion clusterVersion = ServerVersion.lastInstalled(cluster.snapshot());
    ServerVersion snapshotVersion = ServerVersion.lastInstalled(source);
    return clusterVersion.isOlderThan(snapshotVersion) ? clusterVersion : snapshotVersion;
  }

  /** Lets the pause go on without a gate, and its last attempt despite a rotation. */
  public PausePlan withLostWritesAllowed() {
    return new PausePlan(
        cluster,
        mounts,
        items,
        itemsToVerify,
        snapshotMerge,
        canListInFlightRequests,
        auditDevices,
        uncheckableStandbys,
        namespacesWithSeal,
        warnings,
        schedule.withLostWritesAllowed());
  }

  /**
   * Returns whether the server lists in-flight requests, as since Vault 1.10, but not for this
   * token.
   */
  public boolean isDeniedInFlightRequests() {
    ServerVersion version = target().version();
    return !canListInFlightRequests && !version.isOlderThan(version.withNumber("1.10.0"));
  }

  /**
   * Returns the auth methods that the gate leaves open, for an administrator who must end a killed
   * pause without a token. Only a token of the root namespace can do that. They come from the
   * snapshot, because the policy for a pause can't read {@code sys/auth}.
   */
  public List<String> passwordLoginMounts() {
    return cluster.mounts().all().stream()
        .filter(mount -> mount.namespace().isEmpty() && mount.tableEntry().isAuthMethod())
        .filter(mount -> PASSWORD_METHODS.contains(mount.tableEntry().type()))
        .map(NamespacedMount::fullPathText)
        .sorted()
        .toList();
  }

  public TargetCluster target() {
    return cluster.target();
  }

  /** OpenBao standbys serve reads themselves, and a restore doesn't clear their caches. */
  public boolean standbysServeReads() {
    return target().isOpenBao() && !target().standbyAddresses().isEmpty();
  }

  public List<String> pathsStaleOnStandbys() {
    return standbysServeReads()
        ? items.stream().filter(PauseItem::isStaleOnStandbys).map(PauseItem::path).toList()
        : List.of();
  }
}
