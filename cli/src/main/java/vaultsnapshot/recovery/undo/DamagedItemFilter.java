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
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.damage.UnreadableItems;
import vaultsnapshot.recovery.snapshot.damage.UnreadableItems.Unreadable;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Keeps items with damaged storage records out of the merge, which would otherwise treat them as
 * deleted.
 */
final class DamagedItemFilter {
  private final Set<Unreadable> ofIncident;
  private final Set<Unreadable> all;

  /**
   * Collects the damaged items in the incident's two snapshots and in the running cluster.
   *
   * @param ofSnapshots the items that are unreadable in the snapshot from before the incident or in
   *     the one from after it
   */
  DamagedItemFilter(
      List<Unreadable> ofSnapshots,
      List<ChangedItem> changes,
      OpenSnapshot from,
      OpenSnapshot fresh)
      throws IOException {
    ofIncident = new LinkedHashSet<>(ofSnapshots);
    all = new HashSet<>(ofSnapshots);
    for (Unreadable item : new UnreadableItems(from, List.of(KnownDamage.hiddenBy(fresh))).all()) {
      all.add(item);
      if (changes.stream().anyMatch(change -> touches(change, item))) {
        ofIncident.add(item);
      }
    }
  }

  private static boolean touches(ChangedItem change, Unreadable item) {
    return change.paths().stream()
        .anyMatch(path ->
            item.covers(path) || (change.change().isMount() && item.path().startsWith(path)));
  }

  UndoSelection removeFrom(UndoSelection selection) {
    Set<FullPath> prefixes = new HashSet<>(selection.excluded());
    Set<FullPath> items = new HashSet<>();
    for (Unreadable item : all) {
      FullPath path = new FullPath(item.path());
      // Leave out a single item by its exact path. An ordinary exclusion of "a/b" would also
      // exclude everything under "a/b/".
      (path.isPrefix() ? prefixes : items).add(path);
    }
    return new UndoSelection(
        selection.namespace(),
        selection.paths(),
        selection.exactPaths(),
        prefixes,
        selection.oldCredentials(),
        selection.unwritableIds(),
        selection.leftOut().and(PathsLeftOut.excluding(items)));
  }

  /**
   * Returns the selected items that the incident changed, or may have changed, but that can't be
   * reverted because they are damaged.
   */
  List<UnrevertedChange> leftovers(UndoSelection selection) {
    List<UnrevertedChange> unreverted = new ArrayList<>();
    for (Unreadable each : ofIncident) {
      ItemRef item = ItemRef.of(each.path(), new FullPath(each.path()));
      if (selection.wants(item)
          || (item.path().isPrefix()
              && selection.wantsPartOf(item.path())
              && !selection.excludes(item))) {
        unreverted.add(new UnrevertedChange(item, MergeSkipReason.of(each), List.of()));
      }
    }
    return unreverted;
  }
}
