package vaultsnapshot.recovery.undo;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.UndoMode;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Translates the paths that items have after an incident to the original ones, which {@code diff}
 * prints. If {@code kv/} was moved to {@code new/}, the user may type {@code new/a} for {@code
 * kv/a}. An original path always means itself, because two mounts can have swapped paths.
 */
final class RenamedPaths {
  private final Map<FullPath, FullPath> originalByAnyPath = new HashMap<>();

  /** The deleted items in moved mounts, by the paths that they would have now. */
  private final Map<FullPath, FullPath> deletedByMovedPath = new HashMap<>();

  private final List<ChangedItem> changes;

  RenamedPaths(
      List<ChangedItem> changes,
      String namespace,
      SnapshotMounts oldMounts,
      ClusterState after,
      UndoMode mode) {
    this.changes = changes;
    for (ChangedItem item : changes) {
      FullPath originalPath = FullPath.of(namespace, item.change().path());
      // fullPaths() has the item's paths in both snapshots. This skips items outside the namespace.
      if (item.fullPaths().contains(originalPath.text())) {
        originalByAnyPath.put(originalPath, originalPath);
        item.fullPaths().stream()
            .map(FullPath::new)
            // A mount's tuning also lists the mount's path, with a final slash. Leave that out.
            .filter(path -> path.endsWithSlash() == originalPath.endsWithSlash())
            .forEach(path -> originalByAnyPath.putIfAbsent(path, originalPath));
        // The command that undoes a recover or undo already has the original paths.
        if (item.change().kind() == Change.Kind.DELETED && !mode.revertsEarlierRun()) {
          findPathInMovedMount(originalPath, oldMounts, after)
              .ifPresent(path -> deletedByMovedPath.put(path, originalPath));
        }
      }
    }
    deletedByMovedPath.keySet().removeAll(originalByAnyPath.keySet());
  }

  private static Optional<FullPath> findPathInMovedMount(
      FullPath item, SnapshotMounts oldMounts, ClusterState after) {
    Optional<NamespacedMount> old = oldMounts.findMountOf(item.text());
    Optional<MountState> moved = old.flatMap(mount -> after.activeMount(mount.uuid()));
    return moved.map(state -> state.mount().pathAfterMove(item, old.orElseThrow()));
  }

  Set<FullPath> movedPathsOfDeletedItems() {
    return deletedByMovedPath.keySet();
  }

  /** Translates {@code listedPaths} ({@code --paths}), and adds deleted items by moved path. */
  UndoSelection toOriginalPaths(UndoSelection requested) {
    Set<FullPath> listedPaths = new HashSet<>();
    requested
        .listedPaths()
        .forEach(path -> listedPaths.add(originalByAnyPath.getOrDefault(path, path)));
    if (deletedByMovedPath.isEmpty()) {
      return requested.withListedAndExcluded(listedPaths, requested.exclusions());
    }
    // Only a subtree (--path) or exclusion that matches no change as typed can mean a moved path.
    Set<FullPath> unmatchedSubtrees =
        unmatchedPaths(
            requested.subtrees(),
            changes.stream()
                .filter(item -> item.change().kind() != Change.Kind.ADDED)
                .map(item -> FullPath.of(requested.namespace(), item.change().path())));
    Set<FullPath> unmatchedExclusions =
        unmatchedPaths(requested.exclusions(), originalByAnyPath.keySet().stream());
    Set<FullPath> excludedPaths = new HashSet<>(requested.exclusions());
    deletedByMovedPath.forEach((movedPath, originalPath) -> {
      if (selects(unmatchedExclusions, movedPath)) {
        excludedPaths.add(originalPath);
      } else if ((requested.listedPaths().contains(movedPath)
              || selects(unmatchedSubtrees, movedPath))
          && !selects(requested.exclusions(), movedPath)) {
        listedPaths.add(originalPath);
      }
    });
    return requested.withListedAndExcluded(listedPaths, excludedPaths);
  }

  private static Set<FullPath> unmatchedPaths(Set<FullPath> givenPaths, Stream<FullPath> items) {
    Set<FullPath> unmatchedPaths = new HashSet<>(givenPaths);
    items.forEach(item -> UndoSelection.pathAndAncestors(item).forEach(unmatchedPaths::remove));
    return unmatchedPaths;
  }

  private static boolean selects(Set<FullPath> givenPaths, FullPath item) {
    return !Collections.disjoint(givenPaths, UndoSelection.pathAndAncestors(item));
  }
}
