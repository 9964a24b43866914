package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.damage.UnreadableItems;
import vaultsnapshot.recovery.snapshot.damage.UnreadableItems.Unreadable;

/**
 * Refuses to recover the selected items whose storage records can't be decrypted. The planners
 * would otherwise mistake them for items that don't exist.
 */
record DamagedItemRefusals(UnreadableItems items) {
  static DamagedItemRefusals of(SnapshotMounts older, Optional<SnapshotMounts> fresh)
      throws IOException {
    return new DamagedItemRefusals(
        new UnreadableItems(
            older.snapshot(),
            fresh.stream().map(SnapshotMounts::snapshot).map(KnownDamage::hiddenBy).toList()));
  }

  Optional<Route> refusalOf(WantedPath path) {
    return items.all().stream()
        .filter(item -> item.covers(path.path()))
        .findFirst()
        .map(item -> new Route.Refused(MergeSkipReason.of(item).note()));
  }

  /**
   * Records a refusal for each selected item that has a damaged storage record.
   *
   * @param absent the requested paths that seem to be missing from the snapshot. This method
   *     removes those that select a damaged item
   */
  void refuseIn(PlanDraft draft, Selection selection, Set<WantedPath> absent) {
    for (Unreadable item : items.all()) {
      Set<String> refused = new HashSet<>(draft.decisions().keySet());
      selection.paths().stream()
          .map(WantedPath::path)
          .filter(selection::contains)
          .forEach(refused::add);
      refused.removeIf(path -> !item.covers(path));
      if (draft.matches().recordAndTestSelected(selection, item.path())) {
        refused.add(item.path());
      }
      refused.forEach(path -> draft.refuse(path, MergeSkipReason.of(item).note()));
      selection.pathsOf(item.path()).forEach(absent::remove);
    }
  }
}
