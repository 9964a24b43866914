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
import vaultsnapshot.recovery.merge.UndoMode;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Translates the names that items have after an incident to those that {@code diff} prints. A path
 * that already names a change keeps that meaning, because two mounts can have swapped paths.
 */
final class RenamedPaths {
  private final Map<FullPath, FullPath> originalPaths = new HashMap<>();

  /** The deleted items in moved mounts, by the paths that they would have now. */
  private final Map<FullPath, FullPath> deletedItemPaths = new HashMap<>();

  private final List<ChangedItem> changes;

  RenamedPaths(
      List<ChangedItem> changes,
      String namespace,
      SnapshotMounts older,
      ClusterState after,
      UndoMode mode) {
    this.changes = changes;
    for (ChangedItem item : changes) {
      FullPath originalPath = FullPath.of(namespace, item.change().path());
      if (item.paths().contains(originalPath.text())) {
        originalPaths.put(originalPath, originalPath);
        item.paths().stream()
            .map(FullPath::new)
            // A mount's tuning also has the mount's path, but is a change of its own.
            .filter(path -> path.isPrefix() == originalPath.isPrefix())
            .forEach(path -> originalPaths.putIfAbsent(path, originalPath));
        // A run lists its paths under their former names.
        if (item.change().kind() == Change.Kind.DELETED && !mode.revertsEarlierRun()) {
          findPathInMovedMount(originalPath, older, after)
              .ifPresent(path -> deletedItemPaths.put(path, originalPath));
        }
      }
    }
    deletedItemPaths.keySet().removeAll(originalPaths.keySet());
  }

  private static Optional<FullPath> findPathInMovedMount(
      FullPath item, SnapshotMounts older, ClusterState after) {
    return older
        .findMountOf(item.text())
        .flatMap(oldMount ->
            after
                .mount(oldMount.uuid())
                .map(movedMount -> movedMount.mount().pathAfterMove(item, oldMount)));
  }

  Set<FullPath> pathsOfDeletedItems() {
    return deletedItemPaths.keySet();
  }

  UndoSelection toOriginalPaths(UndoSelection typed) {
    Set<FullPath> exactPaths = new HashSet<>();
    typed.exactPaths().forEach(line -> exactPaths.add(originalPaths.getOrDefault(line, line)));
    if (deletedItemPaths.isEmpty()) {
      return typed.withExactAndExcludedPaths(exactPaths, typed.excludedPaths());
    }
    Set<FullPath> paths =
        unmatchedPaths(
            typed.paths(),
            changes.stream()
                .filter(item -> item.change().kind() != Change.Kind.ADDED)
                .map(item -> FullPath.of(typed.namespace(), item.change().path())));
    Set<FullPath> unmatchedExclusions =
        unmatchedPaths(typed.excludedPaths(), originalPaths.keySet().stream());
    Set<FullPath> excludedPaths = new HashSet<>(typed.excludedPaths());
    deletedItemPaths.forEach((currentPath, originalPath) -> {
      if (selects(unmatchedExclusions, currentPath)) {
        excludedPaths.add(originalPath);
      } else if ((typed.exactPaths().contains(currentPath) || selects(paths, currentPath))
          && !selects(typed.excludedPaths(), currentPath)) {
        exactPaths.add(originalPath);
      }
    });
    return typed.withExactAndExcludedPaths(exactPaths, excludedPaths);
  }

  private static Set<FullPath> unmatchedPaths(Set<FullPath> typed, Stream<FullPath> items) {
    Set<FullPath> unmatchedPaths = new HashSet<>(typed);
    items.forEach(item -> UndoSelection.pathAndAncestors(item).forEach(unmatchedPaths::remove));
    return unmatchedPaths;
  }

  private static boolean selects(Set<FullPath> typed, FullPath item) {
    return !Collections.disjoint(typed, UndoSelection.pathAndAncestors(item));
  }
}
