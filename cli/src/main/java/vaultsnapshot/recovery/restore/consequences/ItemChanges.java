package vaultsnapshot.recovery.restore.consequences;

import java.util.List;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/**
 * The numbers of items that were added, changed and deleted since a snapshot, and that a restore
 * therefore reverts.
 *
 * @param addedCount the number of added items, including the entries inside added mounts
 * @param deletedCount the number of deleted items, including the entries inside deleted mounts
 * @param countInsideMounts the number of entries inside added or deleted mounts, which {@code diff}
 *     doesn't count
 * @param addedOrChangedItems the added and changed items, whose current data the restore takes away
 * @param uncomparedNamespaces the namespaces that have changed, but can't be compared because they
 *     have their own unseal keys
 */
public record ItemChanges(
    long addedCount,
    long changedCount,
    long deletedCount,
    long countInsideMounts,
    List<Change> addedOrChangedItems,
    List<String> uncomparedNamespaces) {

  /** Counts the changes in a diff from the snapshot to the current data. */
  static ItemChanges of(SnapshotDiff diff) {
    return new ItemChanges(
        count(diff, Change.Kind.ADDED),
        count(diff, Change.Kind.CHANGED),
        count(diff, Change.Kind.DELETED),
        diff.changes().stream()
            .filter(change -> !isLockedNamespace(change))
            .mapToLong(change -> change.entries().orElse(0L))
            .sum(),
        diff.changes().stream()
            .filter(change -> change.kind() != Change.Kind.DELETED && !isLockedNamespace(change))
            .toList(),
        diff.changes().stream()
            .filter(ItemChanges::isLockedNamespace)
            .map(Change::path)
            .distinct()
            .toList());
  }

  private static long count(SnapshotDiff diff, Change.Kind kind) {
    return diff.changes().stream()
        .filter(change -> change.kind() == kind && !isLockedNamespace(change))
        .mapToLong(change -> 1 + change.entries().orElse(0L))
        .sum();
  }

  private static boolean isLockedNamespace(Change change) {
    return change.subject() == Change.Subject.LOCKED_NAMESPACE;
  }
}
