package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.MountItem;

/**
 * Plans what {@code recover} writes directly to storage in a pause: whole mounts, and single items
 * as their storage records ({@link RecordPlanner}). It takes a fresh snapshot of the running
 * cluster only when it first needs one.
 */
public final class PausePlanner {
  final RecoveryRequest request;
  final SnapshotMounts oldMounts;
  final PlanDraft draft;
  public final IdIndexes idIndexes;

  final BiPredicate<NamespacedMount, ParsedStorageKey> apiSupportsRecord;

  private final IoSupplier<ClusterWithSnapshot> clusterReader;
  private @Nullable ClusterWithSnapshot currentCluster;

  public PausePlanner(
      RecoveryRequest request,
      SnapshotMounts oldMounts,
      PlanDraft draft,
      BiPredicate<NamespacedMount, ParsedStorageKey> apiSupportsRecord,
      IoSupplier<ClusterWithSnapshot> clusterReader) {
    this.request = request;
    this.oldMounts = oldMounts;
    this.draft = draft;
    this.apiSupportsRecord = apiSupportsRecord;
    this.clusterReader = clusterReader;
    this.idIndexes = new IdIndexes(oldMounts, this::loadCurrentMounts);
  }

  public boolean isRecoveredWhole(NamespacedMount mount) {
    return draft.isAssignedToPause(mount.fullPathText());
  }

  /**
   * Plans all of a mount's storage records, except those of excluded items. The flag says whether
   * the API would have written the data if the run needed no pause.
   */
  public void planWholeMount(NamespacedMount mount, boolean isDataWritableByApi)
      throws IOException, InterruptedException {
    String path = mount.fullPathText();
    draft.removeDecisionsBelow(path);
    List<MountItem> excludedItems = matchExclusions(mount);
    Set<String> excludedStorageKeys = new HashSet<>();
    excludedItems.forEach(item -> excludedStorageKeys.addAll(item.storageKeys()));
    PauseContent content =
        PauseContent.ofMount(mount, excludedStorageKeys, /* movedAsidePaths= */ Map.of());
    // Assign even a mount that is refused below, so that the API planner leaves it alone.
    draft.assignToPause(path, content, isDataWritableByApi);

    if (!MountConflicts.namespaceStillExists(mount, oldMounts, loadCurrentMounts())) {
      draft.refuse(path, MergeSkipReason.NAMESPACE_DELETED.note());
      return;
    }
    Difference difference = MountItem.wholeMountDifference(oldMounts, mount, excludedItems);
    List<NamespacedMount> replaced =
        MountConflicts.find(loadCurrentMounts(), mount, /* movedAsideUuids= */ Set.of())
            .replaceableMounts();
    // Only an empty mount may be replaced, so the recovered one still counts as missing. Hashing
    // the empty mount's UUID shows if someone recreates it after planning.
    for (NamespacedMount emptyMount : replaced) {
      Note remark = SideEffect.REPLACES_EMPTY_MOUNT.note(emptyMount.tableEntry().type());
      difference =
          difference
              .plusRemarks(State.MISSING, List.of(remark))
              .plusLiveValuesHash(emptyMount.uuid());
      difference = emptyMount.uuid().equals(mount.uuid()) ? difference : difference.asRecreated();
    }
    draft.add(
        path, difference, /* hasExactPath= */ false, idIndexes.idChangesForMount(mount, replaced));
  }

  private List<MountItem> matchExclusions(NamespacedMount mount) throws IOException {
    Selection selection = request.selection();
    if (!selection.excludesPartOf(mount.fullPathText())) {
      return List.of();
    }
    draft.pathMatches().markFound(selection, mount.fullPathText());
    return MountItem.listIn(oldMounts, mount).stream()
        .filter(each -> !draft.pathMatches().trySelect(selection, each.item().path().text()))
        .toList();
  }

  /** Takes over a disabled mount from the API planner, if it had data and its path is free. */
  public void planWholeMountIfDisabled(NamespacedMount mount)
      throws IOException, InterruptedException {
    SnapshotMounts now = loadCurrentMounts();
    if (!isRecoveredWhole(mount)
        && now.byUuid(mount.uuid()).isEmpty()
        && MountConflicts.namespaceStillExists(mount, oldMounts, now)
        && MountConflicts.find(now, mount, /* movedAsideUuids= */ Set.of())
            .blockerMessages()
            .isEmpty()
        && !oldMounts.namespaceReaderOf(mount).isMountEmpty(mount.tableEntry())) {
      planWholeMount(mount, /* isDataWritableByApi= */ true);
    }
  }

  public void planPathsRoutedToPause(Map<RequestedPath, NamespacedMount> paths)
      throws IOException, InterruptedException {
    if (!paths.isEmpty()) {
      new RecordPlanner(this, paths).planPathsRoutedToPause();
    }
  }

  /** Runs only if the run may pause. Skips mounts that are gone from their namespace. */
  public void planApiItemsNeedingPause(Map<RequestedPath, NamespacedMount> paths)
      throws IOException, InterruptedException {
    Map<RequestedPath, NamespacedMount> stillMountedPaths = new LinkedHashMap<>();
    for (Map.Entry<RequestedPath, NamespacedMount> path : paths.entrySet()) {
      NamespacedMount mount = path.getValue();
      Optional<NamespacedMount> current = loadCurrentMounts().byUuid(mount.uuid());
      if (current.isPresent() && current.get().namespace().equals(mount.namespace())) {
        stillMountedPaths.put(path.getKey(), mount);
      }
    }
    if (!stillMountedPaths.isEmpty()) {
      new RecordPlanner(this, stillMountedPaths).planApiItemsNeedingPause();
    }
  }

  public ClusterWithSnapshot loadCluster() throws IOException, InterruptedException {
    if (currentCluster == null) {
      currentCluster = clusterReader.get();
    }
    return currentCluster;
  }

  public boolean hasClusterSnapshot() {
    return currentCluster != null;
  }

  public SnapshotMounts loadCurrentMounts() throws IOException, InterruptedException {
    return loadCluster().mounts();
  }
}
