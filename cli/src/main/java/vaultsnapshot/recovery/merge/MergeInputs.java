package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.AliasCase;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/** The states before the incident, after it, and now. Anything "old" is from {@code before}. */
public final class MergeInputs {
  public final ClusterState before;
  public final ClusterState after;
  public final ClusterState now;
  public final UndoMode mode; // Whether the incident is an earlier recover or undo.
  private final Map<String, MountState> oldMountsByPrefix = new HashMap<>();

  public MergeInputs(ClusterState before, ClusterState after, ClusterState now) {
    this(before, after, now, UndoMode.INCIDENT);
  }

  public MergeInputs(ClusterState before, ClusterState after, ClusterState now, UndoMode mode) {
    // The merge compares aliases across the states, so all of them need the same rule.
    AliasCase aliasCase = before.aliasCase().and(after.aliasCase()).and(now.aliasCase());
    this.before = before.withAliasCase(aliasCase);
    this.after = after.withAliasCase(aliasCase);
    this.now = now.withAliasCase(aliasCase);
    this.mode = mode;
    before.activeMounts().forEach(mount -> oldMountsByPrefix.put(mount.storagePrefix(), mount));
  }

  Optional<MountState> oldMountAtPrefix(String prefix) {
    return Optional.ofNullable(oldMountsByPrefix.get(prefix));
  }

  /** Returns whether the incident deleted the mount, and it has already been recovered. */
  boolean wasMountRecovered(MountState old) {
    return after.activeMount(old.uuid()).isEmpty() && now.activeMount(old.uuid()).isPresent();
  }

  /** An item is also selected through its mount, if the incident deleted that mount. */
  boolean isSelected(UndoSelection selection, MountState old, ItemRef item) {
    return after.activeMount(old.uuid()).isEmpty()
        ? selection.selectsItemOrMount(old.path(), item)
        : selection.selects(item);
  }

  /**
   * Runs {@code merge} with the item's current mount. If the mount or its namespace is unavailable,
   * the item is reported as unreverted, unless recovering the mount brings it back.
   */
  MergeResult mergeIfMounted(
      MountState old, ItemRef item, Function<NamespacedMount, MergeResult> merge) {
    Optional<MountState> current = now.activeMount(old.uuid());
    Optional<MountState> mountAfter = after.activeMount(old.uuid());
    // A mount that moves to another namespace keeps its UUID, but gets another storage prefix.
    boolean hadLeftNamespace = mountAfter.isPresent() && !hasSamePrefix(mountAfter.get(), old);
    if (current.isPresent() && hasSamePrefix(current.get(), old)) {
      MergeResult merged = merge.apply(current.get().mount());
      // If the mount had left, the item's state after the incident is unknown. A remaining
      // difference could then be a later edit.
      return hadLeftNamespace && !merged.isDone()
          ? MergeResult.ofUnreverted(item, MergeSkipReason.NOT_COMPARED)
          : merged;
    }

    if (!now.hasNamespaceOf(old)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.NAMESPACE_DELETED);
    }
    if (mountAfter.isEmpty() || hadLeftNamespace) {
      return MergeResult.NOTHING; // The item is recovered with its mount.
    }
    MergeSkipReason reason =
        current.isEmpty() ? MergeSkipReason.ENGINE_DISABLED : MergeSkipReason.ENGINE_ELSEWHERE;
    return MergeResult.ofUnreverted(item, reason, old.path().text());
  }

  private static boolean hasSamePrefix(MountState one, MountState other) {
    return one.storagePrefix().equals(other.storagePrefix());
  }
}
