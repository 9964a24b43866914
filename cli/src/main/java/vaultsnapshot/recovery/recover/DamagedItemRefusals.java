package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.damage.DamagedItems;
import vaultsnapshot.recovery.snapshot.damage.DamagedItems.DamagedItem;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;

/**
 * Refuses to recover the selected items whose storage records can't be decrypted. The planners
 * would otherwise mistake them for items that don't exist.
 */
record DamagedItemRefusals(DamagedItems damagedItems) {
  /** Damage in either snapshot counts. Items are named by their paths in the older one. */
  static DamagedItemRefusals of(SnapshotMounts olderMounts, Optional<SnapshotMounts> freshMounts)
      throws IOException {
    return new DamagedItemRefusals(
        new DamagedItems(
            olderMounts.snapshot(),
            freshMounts.stream()
                .map(SnapshotMounts::snapshot)
                .map(DamagedRecords::knownIn)
                .toList()));
  }

  /** Refuses a path before planning. {@link #refuseDamagedItems} covers items under a prefix. */
  Optional<Route> findRefusal(RequestedPath path) {
    return damagedItems.all().stream()
        .filter(item -> item.covers(path.path()))
        .findFirst()
        .map(item -> new Route.Refused(MergeSkipReason.of(item).note()));
  }

  /**
   * Records a refusal for each selected item that has a damaged storage record. Call it after the
   * planners, because it replaces their decisions.
   *
   * @param absentPaths the requested paths that seem to be missing from the snapshot. This method
   *     removes those that select a damaged item
   */
  void refuseDamagedItems(PlanDraft draft, Selection selection, Set<RequestedPath> absentPaths) {
    List<String> pathsNotExcluded =
        selection.paths().stream().map(RequestedPath::path).filter(selection::selects).toList();
    for (DamagedItem item : damagedItems.all()) {
      Set<String> refusedPaths = new HashSet<>(draft.decisions().keySet());
      refusedPaths.addAll(pathsNotExcluded);
      refusedPaths.removeIf(path -> !item.covers(path));
      // No planner could read the item, so record that it matches a requested or excluded path.
      if (draft.pathMatches().trySelect(selection, item.path())) {
        refusedPaths.add(item.path());
      }
      refusedPaths.forEach(path -> draft.refuse(path, MergeSkipReason.of(item).note()));
      selection.pathsSelecting(item.path()).forEach(absentPaths::remove);
    }
  }
}
