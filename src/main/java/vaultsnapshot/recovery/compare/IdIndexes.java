package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;

/**
 * The IDs in the old and in the fresh snapshot. Most plans need neither, so they are indexed
 * lazily.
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

  /** Returns what happens to IDs if a mount is recovered as a whole, and replaces empty ones. */
  public ReferenceChange ofMount(NamespacedMount original, List<NamespacedMount> replaced)
      throws IOException, InterruptedException {
    Set<String> removed = new HashSet<>();
    for (NamespacedMount mount : replaced) {
      removed.addAll(current().idsIn(mount));
    }
    return ReferenceChange.NONE.withOwnIds(removed, old().idsIn(original));
  }
}
