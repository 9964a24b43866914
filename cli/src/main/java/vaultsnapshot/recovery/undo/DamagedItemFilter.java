package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedItems;
import vaultsnapshot.recovery.snapshot.damage.DamagedItems.DamagedItem;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Keeps items with damaged records out of the merge, which would treat them as deleted. */
final class DamagedItemFilter {
  /** The items to report. Damage in the cluster counts only where the incident made a change. */
  private final Set<DamagedItem> itemsToReport;

  private final Set<DamagedItem> allDamagedItems;

  DamagedItemFilter(
      List<DamagedItem> damagedInSnapshots,
      List<ChangedItem> changes,
      UnsealedSnapshot olderSnapshot,
      UnsealedSnapshot freshSnapshot)
      throws IOException {
    itemsToReport = new LinkedHashSet<>(damagedInSnapshots);
    allDamagedItems = new HashSet<>(damagedInSnapshots);
    // The fresh snapshot is a view that hides its damaged records. Name their items by the paths
    // from before the incident, which undo uses.
    DamagedRecords clusterDamage = DamagedRecords.knownIn(freshSnapshot);
    for (DamagedItem item : new DamagedItems(olderSnapshot, List.of(clusterDamage)).all()) {
      allDamagedItems.add(item);
      if (changes.stream().anyMatch(change -> touches(change, item))) {
        itemsToReport.add(item);
      }
    }
  }

  /** Returns whether the change is to the damaged item, or to a mount that contains it. */
  private static boolean touches(ChangedItem change, DamagedItem item) {
    return change.fullPaths().stream()
        .anyMatch(path ->
            item.covers(path) || (change.change().isMount() && item.path().startsWith(path)));
  }

  UndoSelection excludeDamagedItems(UndoSelection selection) {
    Set<FullPath> excludedPrefixes = new HashSet<>(selection.exclusions());
    Set<FullPath> excludedItemPaths = new HashSet<>();
    for (DamagedItem item : allDamagedItems) {
      FullPath path = new FullPath(item.path());
      // Leave out a single item by its exact path. An ordinary exclusion of "a/b" would also
      // exclude everything under "a/b/".
      (path.endsWithSlash() ? excludedPrefixes : excludedItemPaths).add(path);
    }
    return new UndoSelection(
        selection.namespace(),
        selection.subtrees(),
        selection.listedPaths(),
        excludedPrefixes,
        selection.oldCredentialPaths(),
        selection.unwritableIds(),
        selection.droppedPaths().mergedWith(DroppedPaths.ofExcluded(excludedItemPaths)));
  }

  /** Returns the selected damaged items that the incident changed, or may have changed. */
  List<UnrevertedChange> unrevertedChanges(UndoSelection selection) {
    List<UnrevertedChange> unreverted = new ArrayList<>();
    for (DamagedItem damagedItem : itemsToReport) {
      ItemRef item = ItemRef.of(damagedItem.path(), new FullPath(damagedItem.path()));
      boolean isPartlySelected =
          item.path().endsWithSlash() && selection.selectsInside(item.path());
      if (selection.selects(item) || (isPartlySelected && !selection.mustNotWrite(item))) {
        unreverted.add(new UnrevertedChange(item, MergeSkipReason.of(damagedItem), List.of()));
      }
    }
    return unreverted;
  }
}
