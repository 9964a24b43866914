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
 * @param countInWholeMounts the number of entries inside added or deleted mounts, which {@code
 *     diff} doesn't count
 * @param addedOrChangedItems the added and changed items, whose current data the restore takes away
 * @param uncomparedNamespaces the namespaces that have changed, but can't be compared because they
 *     have their own unseal keys
 */
public record ItemChanges(
    long addedCount,
    long changedCount,
    long deletedCount,
    long countInWholeMounts,
    List<Change> addedOrChangedItems,
    List<String> uncomparedNamespaces) {

  /** Counts the changes in a diff from the snapshot to the current data. */
  static ItemChanges of(SnapshotDiff diff) {
    List<Change> compared =
        diff.changes().stream().filter(change -> !hasSeparateKeyring(change)).toList();
    List<Change> uncompared =
        diff.changes().stream().filter(ItemChanges::hasSeparateKeyring).toList();
    return new ItemChanges(
        count(compared, Change.Kind.ADDED),
        count(compared, Change.Kind.CHANGED),
        count(compared, Change.Kind.DELETED),
        compared.stream().mapToLong(change -> change.entries().orElse(0L)).sum(),
        compared.stream().filter(change -> change.kind() != Change.Kind.DELETED).toList(),
        uncompared.stream().map(Change::path).distinct().toList());
  }

  private static long count(List<Change> changes, Change.Kind kind) {
    return changes.stream()
        .filter(change -> change.kind() == kind)
        .mapToLong(change -> 1 + change.entries().orElse(0L))
        .sum();
  }

  private static boolean hasSeparateKeyring(Change change) {
    return change.subject() == Change.Subject.LOCKED_NAMESPACE;
  }
}
