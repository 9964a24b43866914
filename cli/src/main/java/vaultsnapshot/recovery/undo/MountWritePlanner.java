package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.merge.MountMerge;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.MountHash;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.MountItem;

/**
 * Plans the writes that recover deleted mounts and move renamed mounts back. A deleted mount is
 * recovered during a pause, with its original storage records. A moved mount is moved back through
 * the API, because that also revokes its leases. Hashing the current path or the successor's UUID
 * lets a saved plan detect that it has changed.
 */
record MountWritePlanner(
    SnapshotMounts mountsBefore,
    SnapshotMounts currentMounts,
    UndoSelection selection,
    IdIndexes idIndexes) {
  /** These may be moved aside: they can hold valuable new data, and do nothing by themselves. */
  private static final Set<String> TYPES_MOVABLE_ASIDE =
      Set.of("kv", "generic", "transit", "pki", "ssh", "totp");

  RoutedWrite plan(WantedWrite.MountMove move) throws IOException {
    NamespacedMount currentMount = move.current();
    List<Note> remarks =
        new ArrayList<>(List.of(SideEffect.MOVES_MOUNT.noteAbout(currentMount.path())));
    long leaseCount = currentMounts.countLeases(currentMount);
    if (leaseCount > 0) {
      remarks.add(SideEffect.REVOKES_LEASES.note(leaseCount));
    }
    return RoutedWrite.throughApi(
        move, Difference.of(State.DIFFERENT, remarks).plusLiveValuesHash(currentMount.path()));
  }

  RoutedWrite plan(WantedWrite.MountRecovery write) throws IOException, InterruptedException {
    NamespacedMount original = write.original();
    List<MountItem> leftOutItems = findLeftOutItems(write);
    Difference difference = MountItem.wholeMountDifference(mountsBefore, original, leftOutItems);
    Displacement displacement = Displacement.NOTHING_DISPLACED;
    if (write.successor().isPresent()) {
      MountState successor = write.successor().get();
      difference = difference.asRecreated().plusLiveValuesHash(successor.mount().uuid());
      displacement = planDisplacement(successor);
    }

    // If another mount must move back first, this one waits at a temporary path: see MountMoves.
    NamespacedMount target = write.waitsForMove() ? MountMerge.atTemporaryPath(original) : original;
    Set<String> leftOutKeys =
        leftOutItems.stream()
            .flatMap(item -> item.storageKeys().stream())
            .collect(Collectors.toSet());
    return new RoutedWrite(
        write,
        difference.plusRemarks(/* stateIfDifferent= */ State.MISSING, displacement.remarks()),
        PauseContent.ofMount(target, leftOutKeys, displacement.movedAsidePaths()),
        idIndexes.idChangesForMount(original, displacement.replacedMounts()),
        displacement.movedMountHash());
  }

  /** What happens to the successor, which is the mount that now has a deleted mount's path. */
  private record Displacement(
      List<Note> remarks,
      List<NamespacedMount> replacedMounts,
      Map<String, String> movedAsidePaths,
      Optional<MountHash> movedMountHash) {
    static final Displacement NOTHING_DISPLACED =
        new Displacement(List.of(), List.of(), Map.of(), Optional.empty());
  }

  private Displacement planDisplacement(MountState successor) throws IOException {
    NamespacedMount mount = successor.mount();
    if (successor.isNewAndEmpty()) {
      Note remark = SideEffect.REPLACES_EMPTY_MOUNT.note(mount.tableEntry().type());
      return new Displacement(List.of(remark), List.of(mount), Map.of(), Optional.empty());
    }
    if (!mayMoveAside(mount)) {
      return Displacement.NOTHING_DISPLACED; // It stays, and BlockerFinder reports the conflict.
    }

    NamespacedMount renamed = mount.withPath(findFreePath(mount));
    MountContents contents = new MountContents(currentMounts, mount);
    List<Note> remarks = new ArrayList<>();
    remarks.add(SideEffect.MOVES_MOUNT_ASIDE.noteAbout(renamed.path()));
    remarks.addAll(SideEffect.MOVES_ITEMS_ASIDE.noteIfAny(contents.itemPaths()));
    Map<String, String> newPaths = Map.of(mount.uuid(), renamed.tableEntry().path());
    return new Displacement(remarks, List.of(), newPaths, Optional.of(contents.hash()));
  }

  /** Returns the items that the user excluded, or didn't select while selecting others. */
  private List<MountItem> findLeftOutItems(WantedWrite.MountRecovery write) throws IOException {
    FullPath path = write.original().path();
    boolean selectsAll = selection.selects(write.item());
    if (selectsAll && !selection.excludesInside(path)) {
      return List.of();
    }
    Predicate<MountItem> isSelected =
        each -> selectsAll || each.isMountWide() || selection.selects(each.item());
    return MountItem.listIn(mountsBefore, write.original()).stream()
        .filter(each -> selection.mustNotWrite(each.item()) || !isSelected.test(each))
        .toList();
  }

  /**
   * The pause renames a mount only in the mount table, so it must have no leases: they would stay
   * at the old path and end up with the recovered mount.
   */
  private boolean mayMoveAside(NamespacedMount successor) throws IOException {
    return isMovableAside(successor) && currentMounts.countLeases(successor) == 0;
  }

  static boolean isMovableAside(NamespacedMount mount) {
    return TYPES_MOVABLE_ASIDE.contains(mount.tableEntry().type())
        && mount.tableEntry().hasNoExternalDependency();
  }

  /** Returns a path, such as {@code kv-replaced/}, that neither snapshot uses. */
  private String findFreePath(NamespacedMount mount) throws IOException {
    List<String> usedPaths = new ArrayList<>(currentMounts.snapshot().namespacePathPrefixes());
    Stream.concat(currentMounts.all().stream(), mountsBefore.all().stream())
        .forEach(other -> usedPaths.add(other.fullPathText()));
    String name = mount.tableEntry().path().replaceFirst("/$", "");
    Predicate<String> isFree =
        candidate -> {
          String path = mount.namespacePrefix() + candidate + "/";
          return usedPaths.stream().noneMatch(used -> used.startsWith(path));
        };
    return MovedAsideNames.findFreeName(name, isFree) + "/";
  }
}
