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
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.damage.UnreadableItems;
import vaultsnapshot.recovery.snapshot.damage.UnreadableItems.UnreadableItem;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Keeps items with damaged records out of the merge, which would treat them as deleted. */
final class DamagedItemFilter {
  /** The items to report. Damage in the cluster counts only where the incident made a change. */
  private final Set<UnreadableItem> damagedIncidentItems;

  private final Set<UnreadableItem> allDamagedItems;

  /** {@code unreadableInSnapshots} are the damaged items of the incident's two snapshots. */
  DamagedItemFilter(
      List<UnreadableItem> unreadableInSnapshots,
      List<ChangedItem> changes,
      OpenSnapshot olderSnapshot,
      OpenSnapshot freshSnapshot)
      throws IOException {
    damagedIncidentItems = new LinkedHashSet<>(unreadableInSnapshots);
    allDamagedItems = new HashSet<>(unreadableInSnapshots);
    // The older snapshot translates the cluster's damaged records into the paths that undo uses.
    KnownDamage clusterDamage = KnownDamage.hiddenIn(freshSnapshot);
    for (UnreadableItem item : new UnreadableItems(olderSnapshot, List.of(clusterDamage)).all()) {
      allDamagedItems.add(item);
      if (changes.stream().anyMatch(change -> touches(change, item))) {
        damagedIncidentItems.add(item);
      }
    }
  }

  /** Returns whether the change is to the damaged item, or to a mount that contains it. */
  private static boolean touches(ChangedItem change, UnreadableItem item) {
    return change.paths().stream()
        .anyMatch(path ->
            item.covers(path) || (change.change().isMount() && item.path().startsWith(path)));
  }

  UndoSelection excludeDamagedItems(UndoSelection selection) {
    Set<FullPath> excludedPrefixes = new HashSet<>(selection.excludedPaths());
    Set<FullPath> excludedItemPaths = new HashSet<>();
    for (UnreadableItem item : allDamagedItems) {
      FullPath path = new FullPath(item.path());
      // Leave out a single item by its exact path. An ordinary exclusion of "a/b" would also
      // exclude everything under "a/b/".
      (path.isPrefix() ? excludedPrefixes : excludedItemPaths).add(path);
    }
    return new UndoSelection(
        selection.namespace(),
        selection.paths(),
        selection.exactPaths(),
        excludedPrefixes,
        selection.oldCredentialPaths(),
        selection.unwritableIds(),
        selection.droppedPaths().mergedWith(DroppedPaths.excluding(excludedItemPaths)));
  }

  /** Returns the selected damaged items that the incident changed, or may have changed. */
  List<UnrevertedChange> unrevertedChanges(UndoSelection selection) {
    List<UnrevertedChange> unrevertedChanges = new ArrayList<>();
    for (UnreadableItem damagedItem : damagedIncidentItems) {
      ItemRef item = ItemRef.of(damagedItem.path(), new FullPath(damagedItem.path()));
      boolean isPartlySelected = item.path().isPrefix() && selection.selectsPartOf(item.path());
      if (selection.selects(item) || (isPartlySelected && !selection.excludes(item))) {
        unrevertedChanges.add(
            new UnrevertedChange(item, MergeSkipReason.of(damagedItem), List.of()));
      }
    }
    return unrevertedChanges;
  }
}
