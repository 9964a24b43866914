package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.merge.MountMerge;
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
 * the API, because that also revokes its leases.
 */
final class MountWritePlanner {
  /**
   * The engine types that may be renamed to free their path for a recovered mount. Such a mount can
   * hold new data that is worth keeping, and does nothing on its own at the new path.
   */
  private static final Set<String> MOVABLE =
      Set.of("kv", "generic", "transit", "pki", "ssh", "totp");

  private final SnapshotMounts older;
  private final SnapshotMounts fresh;
  private final UndoSelection selection;
  private final IdIndexes ids;

  MountWritePlanner(
      SnapshotMounts older, SnapshotMounts fresh, UndoSelection selection, IdIndexes ids) {
    this.older = older;
    this.fresh = fresh;
    this.selection = selection;
    this.ids = ids;
  }

  PlannedWrite plan(WantedWrite.Move move) throws IOException {
    NamespacedMount now = move.current();
    List<Note> remarks = new ArrayList<>(List.of(SideEffect.MOVES_MOUNT.noteAbout(now.path())));
    long leases = fresh.countLeases(now);
    if (leases > 0) {
      remarks.add(SideEffect.REVOKES_LEASES.note(leases));
    }
    return PlannedWrite.simple(
        move, Difference.of(State.DIFFERENT, remarks).withLiveValuesHashed(now.path()));
  }

  PlannedWrite plan(WantedWrite.WholeMount wanted) throws IOException, InterruptedException {
    NamespacedMount original = wanted.original();
    List<MountItem> leftOut = findLeftOut(wanted);
    Difference difference = MountItem.describeMount(older, original, leftOut);
    List<Note> remarks = new ArrayList<>();
    Map<String, String> movedAside = new HashMap<>();
    List<NamespacedMount> replaced = new ArrayList<>();
    Optional<MountHash> movedContents = Optional.empty();
    if (wanted.successor().isPresent()) {
      NamespacedMount successor = wanted.successor().get().mount();
      difference = difference.asRecreated().withLiveValuesHashed(successor.uuid());
      if (wanted.successor().get().isNewAndEmpty()) {
        replaced.add(successor);
        remarks.add(SideEffect.REPLACES_EMPTY_MOUNT.note(successor.entry().type()));
      } else if (mayMoveAside(successor)) {
        NamespacedMount aside = successor.withPath(freePath(successor));
        movedAside.put(successor.uuid(), aside.entry().path());
        remarks.add(SideEffect.MOVES_MOUNT_ASIDE.noteAbout(aside.path()));
        MountContents contents = new MountContents(fresh, successor);
        remarks.addAll(SideEffect.MOVES_ITEMS_ASIDE.noteIfAny(contents.items()));
        movedContents = Optional.of(contents.hash());
      }
    }
    PauseContent content =
        new PauseContent(
            List.of(wanted.waitsForMove() ? MountMerge.atTemporaryPath(original) : original),
            leftOut.stream().flatMap(item -> item.keys().stream()).collect(Collectors.toSet()),
            movedAside,
            List.of(),
            List.of());

    return new PlannedWrite(
        wanted,
        difference.withRemarks(State.MISSING, remarks),
        content,
        ids.changeOfWholeMount(original, replaced),
        movedContents);
  }

  /**
   * Returns the items to omit when a deleted mount is recovered, because the user excluded them or
   * selected only other items in the mount.
   */
  private List<MountItem> findLeftOut(WantedWrite.WholeMount wanted) throws IOException {
    FullPath path = wanted.original().path();
    boolean wantsAll = selection.wants(wanted.item());
    if (wantsAll && !selection.excludesPartOf(path)) {
      return List.of();
    }
    return MountItem.allOf(older, wanted.original()).stream()
        .filter(each ->
            selection.excludes(each.item())
                || !(wantsAll || each.belongsToWholeMount() || selection.wants(each.item())))
        .toList();
  }

  /**
   * Returns whether the mount that now occupies a deleted mount's path can be renamed to make room.
   * The pause renames it only in the mount table, so it must have no leases: they would stay at the
   * old path and end up with the recovered mount.
   */
  private boolean mayMoveAside(NamespacedMount successor) throws IOException {
    return hasMovableType(successor) && fresh.countLeases(successor) == 0;
  }

  static boolean hasMovableType(NamespacedMount mount) {
    return MOVABLE.contains(mount.entry().type()) && mount.entry().isSelfContained();
  }

  /**
   * Returns a new path, such as {@code kv-replaced/}, for a mount that must make room. Neither the
   * running cluster nor the snapshot from before the incident uses that path.
   */
  private String freePath(NamespacedMount mount) throws IOException {
    List<String> used = new ArrayList<>(fresh.snapshot().namespaces());
    Stream.concat(fresh.all().stream(), older.all().stream())
        .forEach(other -> used.add(other.pathText()));
    String name = mount.entry().path().replaceFirst("/$", "");
    return ReplacedName.of(
            name,
            free ->
                used.stream()
                    .noneMatch(other -> other.startsWith(mount.namespacePrefix() + free + "/")))
        + "/";
  }
}
