package vaultsnapshot.recovery.merge;

import java.util.HashSet;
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
 * Decides which deleted mounts are recovered, and which remounts are reverted. It matches mounts by
 * UUID across the states before the incident ("old"), after it, and now.
 */
public final class MountMerge {
  private final MergeInputs inputs;
  private final UndoSelection selection;

  MountMerge(MergeInputs inputs, UndoSelection selection) {
    this.inputs = inputs;
    this.selection = selection;
  }

  /**
   * Returns the mount with the temporary path {@code PATH-undo/}, at which it is recovered while
   * another mount still occupies its original path. If an interrupted run leaves the mount there,
   * the next run finishes the move.
   */
  public static NamespacedMount atTemporaryPath(NamespacedMount oldMount) {
    return oldMount.withPath(oldMount.tableEntry().path().replaceFirst("/$", "-undo/"));
  }

  MergeResult run() {
    List<MountState> mounts =
        inputs.before.mounts().values().stream()
            .filter(old -> !old.mount().tableEntry().isBuiltIn() && isSelected(old))
            .toList();

    // The moves come first, because they decide which paths are free for the deleted mounts.
    Stream<MergeResult> candidateMoves =
        mounts.stream().filter(this::needsMoveBack).map(this::revertMove);
    MergeResult moves = withoutBlockedMoves(MergeResult.join(candidateMoves));

    Set<String> movingUuids = movesByUuid(moves).keySet();
    Stream<MergeResult> recoveries =
        mounts.stream().filter(this::isGone).map(old -> revertDeletion(old, movingUuids));
    return MergeResult.join(Stream.concat(Stream.of(moves), recoveries));
  }

  /** Selecting an item also selects its mount if the incident deleted it, but not if it moved. */
  private boolean isSelected(MountState old) {
    ItemRef item = refOf(old);
    return selection.selects(item)
        || (inputs.after.activeMount(old.uuid()).isEmpty()
            && selection.selectsInside(old.path())
            && !selection.mustNotWrite(item));
  }

  private ItemRef refOf(MountState old) {
    return ItemRef.of(old.uuid(), old.path()).withOtherPath(pathIn(inputs.after, old));
  }

  private boolean isGone(MountState old) {
    return inputs.after.activeMount(old.uuid()).isEmpty()
        && inputs.now.activeMount(old.uuid()).isEmpty();
  }

  private boolean needsMoveBack(MountState old) {
    Optional<FullPath> after = pathIn(inputs.after, old);
    boolean wasMoved = after.isPresent() && !after.get().equals(old.path());
    boolean isPartlyRecovered = after.isEmpty() && isAtTemporaryPath(old);
    boolean isBack = pathIn(inputs.now, old).equals(Optional.of(old.path()));
    return (wasMoved || isPartlyRecovered) && !isBack;
  }

  private boolean isAtTemporaryPath(MountState old) {
    return pathIn(inputs.now, old).equals(Optional.of(atTemporaryPath(old.mount()).path()));
  }

  private static Optional<FullPath> pathIn(ClusterState state, MountState old) {
    return state.activeMount(old.uuid()).map(MountState::path);
  }

  private MergeResult revertMove(MountState old) {
    ItemRef item = refOf(old);
    Optional<MountState> now = inputs.now.activeMount(old.uuid());
    if (now.isEmpty()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.DELETED_LATER);
    }
    boolean wasMovedLater = !pathIn(inputs.now, old).equals(pathIn(inputs.after, old));
    if (wasMovedLater && !isAtTemporaryPath(old)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.EDITED_LATER, "path");
    }
    if (!inputs.now.hasNamespaceOf(old)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.NAMESPACE_DELETED);
    }
    return MergeResult.ofWrite(new WantedWrite.MountMove(item, now.get().mount(), old.mount()));
  }

  /**
   * Turns each move whose target path is taken into a conflict, and sorts the others by UUID. It
   * starts over after each conflict, because a mount that stays where it is may block another move.
   */
  private MergeResult withoutBlockedMoves(MergeResult result) {
    Map<String, WantedWrite.MountMove> moves = movesByUuid(result);
    for (WantedWrite.MountMove move : moves.values()) {
      Optional<FullPath> blocker = findBlockingPath(move.original(), moves.keySet());
      if (blocker.isPresent()) {
        return withoutBlockedMoves(
            result.withWriteSkipped(
                move,
                MergeSkipReason.NAME_TAKEN,
                blocker.get().text(),
                move.current().fullPathText()));
      }
    }
    return new MergeResult(List.copyOf(moves.values()), result.unrevertedChanges());
  }

  private static Map<String, WantedWrite.MountMove> movesByUuid(MergeResult result) {
    Map<String, WantedWrite.MountMove> moves = new TreeMap<>();
    result
        .wantedWrites()
        .forEach(move -> moves.put(move.item().id(), (WantedWrite.MountMove) move));
    return moves;
  }

  private MergeResult revertDeletion(MountState old, Set<String> movingUuids) {
    ItemRef item = refOf(old);
    boolean wasBeingDisabled = old.mount().tableEntry().isTainted();
    if (wasBeingDisabled) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.INCOMPLETE_ENGINE);
    }
    if (!inputs.now.hasNamespaceOf(old)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.NAMESPACE_DELETED);
    }
    Optional<MountState> successor =
        mountsOverlapping(old.path())
            .filter(other -> other.path().equals(old.path()))
            .filter(other -> !inputs.before.mounts().containsKey(other.uuid()))
            .findFirst();
    if (successor.isPresent() && !mayBeDisplaced(successor.get())) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
    }
    if (successor.isPresent() && hasLaterWork(successor.get())) {
      return editedSuccessorConflict(item, old, successor.get());
    }
    Set<String> leavingUuids = new HashSet<>(movingUuids);
    successor.map(MountState::uuid).ifPresent(leavingUuids::add);
    Optional<FullPath> blocker = findBlockingPath(old.mount(), leavingUuids);
    if (blocker.isPresent()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.NAME_TAKEN, blocker.get().text());
    }
    boolean waitsForMove =
        mountsOverlapping(old.path()).anyMatch(other -> movingUuids.contains(other.uuid()));
    return MergeResult.ofWrite(
        new WantedWrite.MountRecovery(item, old.mount(), successor, waitsForMove));
  }

  /** Only a mount that is new and empty, or that the incident enabled, can lose its path. */
  private boolean mayBeDisplaced(MountState successor) {
    return successor.isNewAndEmpty()
        || inputs
            .after
            .activeMount(successor.uuid())
            .filter(after -> after.path().equals(successor.path()))
            .isPresent();
  }

  /** True if written to after the incident. Moving it aside would give clients the old values. */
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
    return Set.of("kv", "generic").contains(state.mount().tableEntry().type());
  }

  /** Finds a mount or namespace that isn't leaving, and overlaps the original's path. */
  private Optional<FullPath> findBlockingPath(NamespacedMount oldMount, Set<String> leavingUuids) {
    Stream<FullPath> mounts =
        mountsOverlapping(oldMount.path())
            .filter(other -> !leavingUuids.contains(other.uuid()))
            .map(MountState::path);
    // The namespaces that contain the mount always overlap its path, but aren't in its way.
    Stream<FullPath> namespaces =
        inputs.now.namespaces().values().stream()
            .filter(path -> !oldMount.namespacePrefix().startsWith(path.text()))
            .filter(oldMount.path()::overlaps);
    return Stream.concat(mounts, namespaces).sorted().findFirst();
  }

  private Stream<MountState> mountsOverlapping(FullPath path) {
    return inputs.now.mounts().values().stream()
        .filter(other -> other.path().overlaps(path) && !other.mount().tableEntry().isTainted());
  }
}
