package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * The indexes of item IDs in the snapshot being recovered from, and in a fresh snapshot of the
 * running cluster. Most plans need neither, so each is built on first use.
 */
public final class IdIndexes {
  final IoSupplier<ReferenceIndex> olderIndex;
  final IoSupplier<ReferenceIndex> currentIndex;

  public IdIndexes(SnapshotMounts olderMounts, IoSupplier<SnapshotMounts> currentMounts) {
    this.olderIndex = IoSupplier.memoize(() -> new ReferenceIndex(olderMounts));
    this.currentIndex = IoSupplier.memoize(() -> new ReferenceIndex(currentMounts.get()));
  }

  /**
   * Returns the IDs that are created and removed by recovering a whole mount.
   *
   * @param replacedMounts the empty mounts in the running cluster that the recovered mount replaces
   */
  public IdChanges idChangesForMount(
      NamespacedMount originalMount, List<NamespacedMount> replacedMounts)
      throws IOException, InterruptedException {
    Set<String> removedIds = new HashSet<>();
    for (NamespacedMount mount : replacedMounts) {
      removedIds.addAll(currentIndex.get().idsIn(mount));
    }
    return IdChanges.NONE.withItemIds(removedIds, olderIndex.get().idsIn(originalMount));
  }
}
