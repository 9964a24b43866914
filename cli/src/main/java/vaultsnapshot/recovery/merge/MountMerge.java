package vaultsnapshot.recovery.merge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;

/**
 * Decides which deleted mounts are recovered, and which remounts are reverted. Mounts are matched
 * by UUID.
 */
public final class MountMerge {
  private final ThreeStates states;
  private final UndoSelection selection;

  /** The planned moves of mounts back to their old paths, by mount UUID. */
  private final Map<String, Revert.Move> moves = new TreeMap<>();

  MountMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
  }

  /**
   * Returns the mount with the temporary path {@code PATH-undo/}, at which it is recovered while
   * another mount still occupies its original path. If an interrupted run leaves the mount there,
   * the next run finishes the move.
   */
  public static NamespacedMount waiting(NamespacedMount original) {
    return original.at(original.entry().path().replaceFirst("/$", "-undo/"));
  }

  Merge run() {
    List<Merge> parts = new ArrayList<>();
    List<MountState> deleted = new ArrayList<>();
    for (MountState old : states.from.mounts().values()) {
      boolean isGone =
          states.to.mount(old.uuid()).isEmpty() && states.now.mount(old.uuid()).isEmpty();
      if (old.mount().entry().isPermanent()) {
        continue;
      }
      if (isGone && wantsAnyOf(old)) {
        deleted.add(old);
      } else if (!isGone && wantsAnyOf(old)) {
        parts.add(mergePath(old));
      }
    }
    parts.add(dropBlockedMoves());
    moves.values().forEach(move -> parts.add(Merge.writing(move)));
    deleted.forEach(old -> parts.add(revertDeletion(old)));
    return Merge.join(parts.stream());
  }

  /**
   * Returns whether the user's selection includes a mount. Selecting an item also selects its mount
   * if the incident deleted that mount, but not if it only moved it.
   */
  private boolean wantsAnyOf(MountState old) {
    ItemRef item = refOf(old);
    return selection.wants(item)
        || (states.to.mount(old.uuid()).isEmpty()
            && selection.wantsPartOf(old.path())
            && !selection.excludes(item));
  }

  private ItemRef refOf(MountState old) {
    return ItemRef.of(old.uuid(), old.path())
        .alsoAt(states.to.mount(old.uuid()).map(MountState::path));
  }

  private Merge mergePath(MountState old) {
    ItemRef item = refOf(old);
    Optional<FullPath> after = states.to.mount(old.uuid()).map(MountState::path);
    Optional<MountState> now = states.now.mount(old.uuid());
    Optional<FullPath> current = now.map(MountState::path);
    boolean isWaiting = current.equals(Optional.of(waiting(old.mount()).path()));
    boolean wasMoved = after.filter(path -> !path.equals(old.path())).isPresent();
    if ((!wasMoved && !(isWaiting && after.isEmpty())) || current.equals(Optional.of(old.path()))) {
      return Merge.NOTHING;
    }
    if (now.isEmpty()) {
      return Merge.leaving(item, MergeSkipReason.DELETED_LATER);
    }
    if (!current.equals(after) && !isWaiting) {
      return Merge.leaving(item, MergeSkipReason.EDITED_LATER, "path");
    }
    if (!states.now.hasNamespaceOf(old)) {
      return Merge.leaving(item, MergeSkipReason.NAMESPACE_DELETED);
    }
    moves.put(old.uuid(), new Revert.Move(item, now.get().mount(), old.mount()));
    return Merge.NOTHING;
  }

  /**
   * Gives up each move whose target path is taken, and returns those conflicts. This repeats,
   * because a mount that can't move keeps its current path, which may block another move.
   */
  private Merge dropBlockedMoves() {
    for (Revert.Move move : moves.values()) {
      Optional<FullPath> blocker = findBlocker(move.original(), Optional.empty());
      if (blocker.isPresent()) {
        moves.remove(move.item().id());
        return Merge.join(
            Stream.of(
                Merge.leaving(move.item(), MergeSkipReason.NAME_TAKEN, blocker.get().text()),
                dropBlockedMoves()));
      }
    }
    return Merge.NOTHING;
  }

  private Merge revertDeletion(MountState old) {
    ItemRef item = refOf(old);
    if (old.mount().entry().isHalfRemoved()) {
      return Merge.leaving(item, MergeSkipReason.INCOMPLETE_ENGINE);
    }
    if (!states.now.hasNamespaceOf(old)) {
      return Merge.leaving(item, MergeSkipReason.NAMESPACE_DELETED);
    }
    Optional<MountState> successor =
        mountsNear(old.path())
            .filter(other -> other.path().equals(old.path()))
            .filter(other -> !states.from.mounts().containsKey(other.uuid()))
            .findFirst();
    if (successor.isPresent() && !givesWay(successor.get())) {
      return Merge.leaving(item, MergeSkipReason.CREATED_AGAIN);
    }
    if (successor.isPresent() && hasLaterWork(successor.get())) {
      return leaveToSuccessor(item, old, successor.get());
    }
    Optional<FullPath> blocker = findBlocker(old.mount(), successor);
    if (blocker.isPresent()) {
      return Merge.leaving(item, MergeSkipReason.NAME_TAKEN, blocker.get().text());
    }
    boolean waits = mountsNear(old.path()).anyMatch(other -> moves.containsKey(other.uuid()));
    return Merge.writing(new Revert.WholeMount(item, old.mount(), successor, waits));
  }

  /**
   * Returns whether a deleted mount may take its path back from the mount that is there now. It may
   * if that mount is new and empty, or if the incident enabled it.
   */
  private boolean givesWay(MountState successor) {
    return successor.isNewAndEmpty()
        || states
            .to
            .mount(successor.uuid())
            .filter(after -> after.path().equals(successor.path()))
            .isPresent();
  }

  /**
   * Returns whether the mount that has taken the path was written to after the incident. Moving a
   * mount aside deletes nothing, but clients would read the old values again.
   */
  private static boolean hasLaterWork(MountState successor) {
    return !successor.isNewAndEmpty() && !successor.laterChanges().isEmpty();
  }

  private static Merge leaveToSuccessor(ItemRef item, MountState old, MountState successor) {
    boolean areBothKv = isKv(old) && isKv(successor);
    return Merge.NOTHING.noting(
        item,
        areBothKv ? MergeSkipReason.NEW_KV_MOUNT_EDITED : MergeSkipReason.NEW_MOUNT_EDITED,
        successor.laterChanges().stream().map(FullPath::text).toList());
  }

  private static boolean isKv(MountState state) {
    return Set.of("kv", "generic").contains(state.mount().entry().type());
  }

  /**
   * Returns the path of a mount or namespace that will stay where it is, and that conflicts with
   * the original mount's path.
   */
  private Optional<FullPath> findBlocker(NamespacedMount original, Optional<MountState> successor) {
    Stream<FullPath> mounts =
        mountsNear(original.path())
            .filter(other -> !moves.containsKey(other.uuid()))
            .filter(other -> !successor.equals(Optional.of(other)))
            .map(MountState::path);
    Stream<FullPath> namespaces =
        states.now.namespaces().values().stream()
            .filter(path -> !original.namespacePrefix().startsWith(path.text()))
            .filter(original.path()::overlaps);
    return Stream.concat(mounts, namespaces).sorted().findFirst();
  }

  private Stream<MountState> mountsNear(FullPath path) {
    return states.now.mounts().values().stream()
        .filter(other -> other.path().overlaps(path) && !other.mount().entry().isHalfRemoved());
  }
}
