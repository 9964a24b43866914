package vaultsnapshot.recovery.recover.pause;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.pause.CurrentCluster;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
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
  final SnapshotMounts older;
  final PlanDraft draft;
  public final IdIndexes ids;

  /**
   * Tests whether the item that a storage record belongs to could also be recovered through the
   * API.
   */
  final BiPredicate<NamespacedMount, ParsedStorageKey> isWritableByApi;

  private final Task<CurrentCluster> clusterReader;
  private @Nullable CurrentCluster current;

  public PausePlanner(
      RecoveryRequest request,
      SnapshotMounts older,
      PlanDraft draft,
      BiPredicate<NamespacedMount, ParsedStorageKey> isWritableByApi,
      Task<CurrentCluster> clusterReader) {
    this.request = request;
    this.older = older;
    this.draft = draft;
    this.isWritableByApi = isWritableByApi;
    this.clusterReader = clusterReader;
    this.ids = new IdIndexes(older, this::currentMounts);
  }

  public boolean isWhole(NamespacedMount mount) {
    return draft.isAssignedToPause(mount.pathText());
  }

  /**
   * Plans to recover a mount as a whole in the pause, with all its storage records except those of
   * excluded items.
   *
   * @param hasApi whether the mount's data would be written through the API if the run needed no
   *     pause
   */
  public void planWhole(NamespacedMount mount, boolean hasApi)
      throws IOException, InterruptedException {
    String path = mount.pathText();
    draft.removeDecisionsBelow(path);
    List<MountItem> leftOut = findExcluded(mount);
    draft.assignToPause(
        path,
        new PauseContent(
            List.of(mount),
            leftOut.stream().flatMap(item -> item.keys().stream()).collect(Collectors.toSet()),
            Map.of(),
            List.of(),
            List.of()),
        hasApi);
    if (!MountConflicts.hasNamespaceOf(mount, older, currentMounts())) {
      draft.refuse(path, MergeSkipReason.NAMESPACE_DELETED.note());
      return;
    }
    Difference difference = MountItem.describeMount(older, mount, leftOut);
    List<NamespacedMount> replaced =
        MountConflicts.find(currentMounts(), mount, Set.of()).replaceableMounts();
    for (NamespacedMount empty : replaced) {
      Note remark = SideEffect.REPLACES_EMPTY_MOUNT.note(empty.entry().type());
      difference =
          difference.withRemarks(State.MISSING, List.of(remark)).withLiveValuesHashed(empty.uuid());
      difference = empty.uuid().equals(mount.uuid()) ? difference : difference.asRecreated();
    }
    draft.add(path, difference, false, ids.changeOfWholeMount(mount, replaced));
  }

  private List<MountItem> findExcluded(NamespacedMount mount) throws IOException {
    Selection selection = request.selection();
    if (!selection.excludesPartOf(mount.pathText())) {
      return List.of();
    }
    draft.matches().markFound(selection, mount.pathText());
    return MountItem.allOf(older, mount).stream()
        .filter(
            each -> !draft.matches().recordAndTestSelected(selection, each.item().path().text()))
        .toList();
  }

  /**
   * Plans to recover a mount as a whole instead of through the API, if it was disabled since the
   * snapshot, had data, and nothing blocks its path.
   */
  public void planWholeIfDisabled(NamespacedMount mount) throws IOException, InterruptedException {
    SnapshotMounts now = currentMounts();
    if (!isWhole(mount)
        && now.byUuid(mount.uuid()).isEmpty()
        && MountConflicts.hasNamespaceOf(mount, older, now)
        && MountConflicts.find(now, mount, Set.of()).obstacles().isEmpty()
        && !older.namespaceContaining(mount).isEmpty(mount.entry())) {
      planWhole(mount, true);
    }
  }

  /** Plans to recover the items at these paths by writing their storage records in the pause. */
  public void planRecords(Map<WantedPath, NamespacedMount> paths)
      throws IOException, InterruptedException {
    if (!paths.isEmpty()) {
      new RecordPlanner(this, paths).planAll();
    }
  }

  /**
   * Among the items at these paths, assigns to the pause those that the API can't recover exactly.
   * Skips mounts that the running cluster doesn't have in the same namespace.
   */
  public void planWhereApiIsNotExact(Map<WantedPath, NamespacedMount> paths)
      throws IOException, InterruptedException {
    Map<WantedPath, NamespacedMount> mounted = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, NamespacedMount> path : paths.entrySet()) {
      NamespacedMount mount = path.getValue();
      if (currentMounts()
          .byUuid(mount.uuid())
          .filter(now -> now.namespace().equals(mount.namespace()))
          .isPresent()) {
        mounted.put(path.getKey(), mount);
      }
    }
    if (!mounted.isEmpty()) {
      new RecordPlanner(this, mounted).planWhereApiIsNotExact();
    }
  }

  public CurrentCluster current() throws IOException, InterruptedException {
    if (current == null) {
      current = clusterReader.run();
    }
    return current;
  }

  public boolean hasReadCluster() {
    return current != null;
  }

  public SnapshotMounts currentMounts() throws IOException, InterruptedException {
    return current().mounts();
  }
}
