package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.RepairRequests;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.PkiIssuerChecks;
import vaultsnapshot.vault.LogicalApi;

/**
 * Finds the repairs that items still need after an undo has recovered them: CRL rebuilds for CAs,
 * password rotations for static roles, and check-ins for LDAP libraries. Also finds the deleted CAs
 * that have since been revoked.
 *
 * @param inputs only the changed and related items: before the incident, after it, and now
 */
record RepairFinder(
    SnapshotMounts mountsBefore,
    MergeInputs inputs,
    ClusterWithSnapshot cluster,
    UndoSelection selection) {

  /** Returns the deleted CAs that their parent has since revoked. A revocation can't be undone. */
  List<UnrevertedChange> findRevokedIssuers() throws IOException, InterruptedException {
    LiveMounts liveMounts = new LiveMounts(LogicalApi.of(cluster.session(), /* namespace= */ ""));
    Set<ItemRef> revokedIssuers =
        PkiIssuerChecks.findRevoked(
                mountsBefore, mountsBefore.all(), this::isSelectedAndDeleted, liveMounts)
            .keySet();
    return revokedIssuers.stream()
        .map(issuer -> new UnrevertedChange(issuer, MergeSkipReason.REVOKED, List.of()))
        .toList();
  }

  private boolean isSelectedAndDeleted(NamespacedMount mount, ItemRef item) {
    boolean wasMountDeleted = inputs.after.activeMount(mount.uuid()).isEmpty();
    if (wasMountDeleted) {
      return selection.selectsItemOrMount(mount.path(), item);
    }
    return selection.selects(item)
        && takesPartInMerge(item.id())
        && !inputs.after.items().containsKey(item.id());
  }

  /**
   * If the incident extends to the present ({@code endsNow}), all selected items are checked,
   * because one that an interrupted undo has already recreated no longer shows up as changed.
   */
  MergeResult findRepairs(boolean endsNow) throws IOException, InterruptedException {
    RepairRequests requests =
        new RepairRequests(
            mountsBefore,
            new LiveMounts(LogicalApi.of(cluster.session(), /* namespace= */ "")),
            Optional.of(cluster.mounts()),
            (mount, item) -> mayNeedRepair(mount, item, endsNow),
            role -> hasStalePassword(role, endsNow));
    return new MergeResult(List.copyOf(requests.find(mountsBefore.all())), List.of());
  }

  private boolean mayNeedRepair(NamespacedMount mount, ItemRef item, boolean endsNow) {
    if (endsNow) {
      // Any mount may have been deleted, and already recovered by an interrupted undo.
      return selection.selectsItemOrMount(mount.path(), item);
    }
    return isSelectedAndDeleted(mount, item)
        || (selection.selects(item) && takesPartInMerge(item.id()));
  }

  /** True of changed and deleted items, and of related ones, such as an engine's other CAs. */
  private boolean takesPartInMerge(String id) {
    return inputs.before.items().containsKey(id);
  }

  /** Returns whether the incident deleted this static role or rotated its password. */
  private boolean hasStalePassword(StoredItem role, boolean endsNow) {
    if (endsNow && !takesPartInMerge(role.id())) {
      // The role is unchanged, so the inputs omit it, which the test below would take for deleted.
      return false;
    }
    StoredItem roleAfter = inputs.after.items().get(role.id());
    return roleAfter == null || !RepairRequests.hasSameLastRotation(role, roleAfter);
  }
}
