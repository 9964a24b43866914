package vaultsnapshot.recovery.merge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Decides which deleted mounts are recovered, and which remounts are reverted. Mounts are matched
 * by UUID.
 */
public final class MountMerge {
  private final ThreeStates states;
  private final UndoSelection selection;

  /** The planned moves of mounts back to their old paths, by mount UUID. */
  private final Map<String, WantedWrite.Move> moves = new TreeMap<>();

  MountMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
  }

  /**
   * Returns the mount with the temporary path {@code PATH-undo/}, at which it is recovered while
   * another mount still occupies its original path. If an interrupted run leaves the mount there,
   * the next run finishes the move.
   */
  public static NamespacedMount atTemporaryPath(NamespacedMount original) {
    return original.withPath(original.entry().path().replaceFirst("/$", "-undo/"));
  }

  MergeResult run() {
    List<MergeResult> results = new ArrayList<>();
    List<MountState> deletedMounts = new ArrayList<>();
    for (MountState old : states.before.mounts().values()) {
      boolean isGone =
          states.after.mount(old.uuid()).isEmpty() && states.now.mount(old.uuid()).isEmpty();
      if (old.mount().entry().isDefaultMount()) {
        continue;
      }
      if (isGone && isSelected(old)) {
        deletedMounts.add(old);
      } else if (!isGone && isSelected(old)) {
        results.add(queueMoveBackOrReport(old));
      }
    }
    results.add(dropBlockedMoves());
    moves.values().forEach(move -> results.add(MergeResult.ofWrite(move)));
    deletedMounts.forEach(old -> results.add(revertDeletion(old)));
    return MergeResult.join(results.stream());
  }

  /** Selecting an item also selects its mount if the incident deleted that mount. */
  private boolean isSelected(MountState old) {
    ItemRef item = refOf(old);
    return selection.selects(item)
        || (states.after.mount(old.uuid()).isEmpty()
            && selection.selectsPartOf(old.path())
            && !selection.excludes(item));
  }

  private ItemRef refOf(MountState old) {
    return ItemRef.of(old.uuid(), old.path())
        .withAlternativePath(states.after.mount(old.uuid()).map(MountState::path));
  }

  private MergeResult queueMoveBackOrReport(MountState old) {
    ItemRef item = refOf(old);
    Optional<FullPath> after = states.after.mount(old.uuid()).map(MountState::path);
    Optional<MountState> now = states.now.mount(old.uuid());
    Optional<FullPath> currentPath = now.map(MountState::path);
    boolean isAtTemporaryPath =
        currentPath.equals(Optional.of(atTemporaryPath(old.mount()).path()));
    boolean wasMoved = after.filter(path -> !path.equals(old.path())).isPresent();
    if ((!wasMoved && !(isAtTemporaryPath && after.isEmpty()))
        || currentPath.equals(Optional.of(old.path()))) {
      return MergeResult.NOTHING;
    }
    if (now.isEmpty()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.DELETED_LATER);
    }
    if (!currentPath.equals(after) && !isAtTemporaryPath) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.EDITED_LATER, "path");
    }
    if (!states.now.hasNamespaceOf(old)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.NAMESPACE_DELETED);
    }
    moves.put(old.uuid(), new WantedWrite.Move(item, now.get().mount(), old.mount()));
    return MergeResult.NOTHING;
  }

  /**
   * Gives up each move whose target path is taken, and returns those conflicts. This repeats,
   * because a mount that can't move keeps its current path, which may block another move.
   */
  private MergeResult dropBlockedMoves() {
    for (WantedWrite.Move move : moves.values()) {
      Optional<FullPath> blockingPath = findBlockingPath(move.original(), Optional.empty());
      if (blockingPath.isPresent()) {
        moves.remove(move.item().id());
        return MergeResult.join(
            Stream.of(
                MergeResult.ofUnreverted(
                    move.item(), MergeSkipReason.NAME_TAKEN, blockingPath.get().text()),
                dropBlockedMoves()));
      }
    }
    return MergeResult.NOTHING;
  }

  private MergeResult revertDeletion(MountState old) {
    ItemRef item = refOf(old);
    if (old.mount().entry().isTainted()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.INCOMPLETE_ENGINE);
    }
    if (!states.now.hasNamespaceOf(old)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.NAMESPACE_DELETED);
    }
    Optional<MountState> successor =
        mountsOverlapping(old.path())
            .filter(other -> other.path().equals(old.path()))
            .filter(other -> !states.before.mounts().containsKey(other.uuid()))
            .findFirst();
    if (successor.isPresent() && !mayBeDisplaced(successor.get())) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
    }
    if (successor.isPresent() && hasLaterWork(successor.get())) {
      return editedSuccessorConflict(item, old, successor.get());
    }
    Optional<FullPath> blockingPath = findBlockingPath(old.mount(), successor);
    if (blockingPath.isPresent()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.NAME_TAKEN, blockingPath.get().text());
    }
    boolean waitsForMove =
        mountsOverlapping(old.path()).anyMatch(other -> moves.containsKey(other.uuid()));
    return MergeResult.ofWrite(
        new WantedWrite.WholeMount(item, old.mount(), successor, waitsForMove));
  }

  /** A mount must give up the path if it is new and empty, or if the incident enabled it. */
  private boolean mayBeDisplaced(MountState successor) {
    return successor.isNewAndEmpty()
        || states
            .after
            .mount(successor.uuid())
            .filter(after -> after.path().equals(successor.path()))
            .isPresent();
  }

  /** Moving a mount aside deletes nothing, but clients would read the old values again. */
  private static boolean hasLaterWork(MountState successor) {
    return !successor.isNewAndEmpty() && !successor.pathsChangedLater().isEmpty();
  }

  private static MergeResult editedSuccessorConflict(
      ItemRef item, MountState old, MountState successor) {
    boolean areBothKv = isKv(old) && isKv(successor);
    return MergeResult.NOTHING.withUnrevertedIfAny(
        item,
        areBothKv ? MergeSkipReason.NEW_KV_MOUNT_EDITED : MergeSkipReason.NEW_MOUNT_EDITED,
        successor.pathsChangedLater().stream().map(FullPath::text).toList());
  }

  private static boolean isKv(MountState state) {
    return Set.of("kv", "generic").contains(state.mount().entry().type());
  }

  /**
   * Returns the path of a mount or namespace that will stay where it is, and that conflicts with
   * the original mount's path.
   */
  private Optional<FullPath> findBlockingPath(
      NamespacedMount original, Optional<MountState> successor) {
    Stream<FullPath> mounts =
        mountsOverlapping(original.path())
            .filter(other -> !moves.containsKey(other.uuid()))
            .filter(other -> !successor.equals(Optional.of(other)))
            .map(MountState::path);
    Stream<FullPath> namespaces =
        states.now.namespaces().values().stream()
            .filter(path -> !original.namespacePrefix().startsWith(path.text()))
            .filter(original.path()::overlaps);
    return Stream.concat(mounts, namespaces).sorted().findFirst();
  }

  private Stream<MountState> mountsOverlapping(FullPath path) {
    return states.now.mounts().values().stream()
        .filter(other -> other.path().overlaps(path) && !other.mount().entry().isTainted());
  }
}
