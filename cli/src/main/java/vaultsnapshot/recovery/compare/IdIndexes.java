package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * The indexes of item IDs in the snapshot being recovered from, and in a fresh snapshot of the
 * running cluster. Most plans need neither, so each is built on first use.
 */
public final class IdIndexes {
  private final SnapshotMounts older;
  private final Task<SnapshotMounts> fresh;
  private @Nullable ReferenceIndex old;
  private @Nullable ReferenceIndex current;

  public IdIndexes(SnapshotMounts older, Task<SnapshotMounts> fresh) {
    this.older = older;
    this.fresh = fresh;
  }

  ReferenceIndex old() throws IOException {
    if (old == null) {
      old = new ReferenceIndex(older);
    }
    return old;
  }

  ReferenceIndex current() throws IOException, InterruptedException {
    if (current == null) {
      current = new ReferenceIndex(fresh.run());
    }
    return current;
  }

  /**
   * Returns the IDs that are created and removed by recovering a whole mount.
   *
   * @param original the mount in the snapshot being recovered from
   * @param replaced the empty mounts in the running cluster that the recovered mount replaces
   */
  public ReferenceChange changeOfWholeMount(
      NamespacedMount original, List<NamespacedMount> replaced)
      throws IOException, InterruptedException {
    Set<String> removed = new HashSet<>();
    for (NamespacedMount mount : replaced) {
      removed.addAll(current().idsIn(mount));
    }
    return ReferenceChange.NONE.withItemIds(removed, old().idsIn(original));
  }
}
