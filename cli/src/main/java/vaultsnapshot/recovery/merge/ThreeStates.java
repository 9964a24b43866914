package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.NamespacedMount;

/** The three states that are merged: before the incident, after it, and now. */
public final class ThreeStates {
  public final ClusterState from;
  public final ClusterState to;
  public final ClusterState now;
  public final UndoMode mode;
  private final Map<String, MountState> oldByFolder = new HashMap<>();

  public ThreeStates(ClusterState from, ClusterState to, ClusterState now) {
    this(from, to, now, UndoMode.INCIDENT);
  }

  public ThreeStates(ClusterState from, ClusterState to, ClusterState now, UndoMode mode) {
    this.from = from;
    this.to = to;
    this.now = now;
    this.mode = mode;
    from.workingMounts().forEach(mount -> oldByFolder.put(mount.folder(), mount));
  }

  /** Returns the mount that had this storage prefix before the incident. */
  Optional<MountState> oldMountIn(String folder) {
    return Optional.ofNullable(oldByFolder.get(folder));
  }

  /**
   * Returns whether the incident deleted a mount, and the running cluster has that same mount
   * again, for example from an earlier run.
   */
  boolean hasComeBack(MountState old) {
    return to.mount(old.uuid()).isEmpty() && now.mount(old.uuid()).isPresent();
  }

  boolean isChosen(UndoSelection selection, MountState old, ItemRef item) {
    return to.mount(old.uuid()).isEmpty()
        ? selection.wantsWith(old.path(), item)
        : selection.wants(item);
  }

  /**
   * Runs the merge of an item, passing it the item's mount in the running cluster. If that mount or
   * its namespace is no longer available, it reports that instead, unless the item is recovered
   * with its mount.
   */
  Merge inMount(MountState old, ItemRef item, Function<NamespacedMount, Merge> merge) {
    Optional<MountState> current = now.mount(old.uuid());
    if (current.isPresent() && current.get().folder().equals(old.folder())) {
      Merge merged = merge.apply(current.get().mount());
      boolean wasElsewhere =
          to.mount(old.uuid()).filter(after -> !after.folder().equals(old.folder())).isPresent();
      return wasElsewhere && !merged.isDone()
          ? Merge.leaving(item, MergeSkipReason.NOT_COMPARED)
          : merged;
    }
    if (!now.hasNamespaceOf(old)) {
      return Merge.leaving(item, MergeSkipReason.NAMESPACE_DELETED);
    }
    if (to.mount(old.uuid()).filter(after -> after.folder().equals(old.folder())).isEmpty()) {
      return Merge.NOTHING; // The item is recovered with its mount.
    }
    MergeSkipReason reason =
        current.isEmpty() ? MergeSkipReason.ENGINE_DISABLED : MergeSkipReason.ENGINE_ELSEWHERE;
    return Merge.leaving(item, reason, old.path().text());
  }
}
