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
  private final Map<FullPath, FullPath> originals = new HashMap<>();

  /** The deleted items in moved mounts, by the paths that they would have now. */
  private final Map<FullPath, FullPath> deleted = new HashMap<>();

  private final List<ChangedItem> changes;

  RenamedPaths(
      List<ChangedItem> changes,
      String namespace,
      SnapshotMounts older,
      ClusterState after,
      UndoMode mode) {
    this.changes = changes;
    for (ChangedItem item : changes) {
      FullPath original = FullPath.of(namespace, item.change().path());
      if (item.paths().contains(original.text())) {
        originals.put(original, original);
        item.paths().stream()
            .map(FullPath::new)
            // A mount's tuning also has the mount's path, but is a change of its own.
            .filter(path -> path.isPrefix() == original.isPrefix())
            .forEach(path -> originals.putIfAbsent(path, original));
        // A run lists its paths under their former names.
        if (item.change().kind() == Change.Kind.DELETED && !mode.revertsEarlierRun()) {
          inMovedMount(original, older, after).ifPresent(path -> deleted.put(path, original));
        }
      }
    }
    deleted.keySet().removeAll(originals.keySet());
  }

  private static Optional<FullPath> inMovedMount(
      FullPath item, SnapshotMounts older, ClusterState after) {
    return older
        .findMountOf(item.text())
        .flatMap(old -> after.mount(old.uuid()).map(moved -> moved.mount().pathOf(item, old)));
  }

  Set<FullPath> ofDeletedItems() {
    return deleted.keySet();
  }

  UndoSelection toOriginalPaths(UndoSelection typed) {
    Set<FullPath> lines = new HashSet<>();
    typed.exactPaths().forEach(line -> lines.add(originals.getOrDefault(line, line)));
    if (deleted.isEmpty()) {
      return typed.with(lines, typed.excluded());
    }
    Set<FullPath> paths =
        unmatchedPaths(
            typed.paths(),
            changes.stream()
                .filter(item -> item.change().kind() != Change.Kind.ADDED)
                .map(item -> FullPath.of(typed.namespace(), item.change().path())));
    Set<FullPath> exclusions = unmatchedPaths(typed.excluded(), originals.keySet().stream());
    Set<FullPath> excluded = new HashSet<>(typed.excluded());
    deleted.forEach((name, original) -> {
      if (selects(exclusions, name)) {
        excluded.add(original);
      } else if ((typed.exactPaths().contains(name) || selects(paths, name))
          && !selects(typed.excluded(), name)) {
        lines.add(original);
      }
    });
    return typed.with(lines, excluded);
  }

  private static Set<FullPath> unmatchedPaths(Set<FullPath> typed, Stream<FullPath> items) {
    Set<FullPath> rest = new HashSet<>(typed);
    items.forEach(item -> UndoSelection.pathsThatSelect(item).forEach(rest::remove));
    return rest;
  }

  private static boolean selects(Set<FullPath> typed, FullPath item) {
    return !Collections.disjoint(typed, UndoSelection.pathsThatSelect(item));
  }
}
