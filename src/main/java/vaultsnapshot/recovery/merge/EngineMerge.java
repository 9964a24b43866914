package vaultsnapshot.recovery.merge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;

/** Merges which engines and login methods exist, and where. Each is known by its UUID. */
public final class EngineMerge {
  private final ThreeStates states;
  private final Choice choice;

  /** The engines that get their old paths, by their UUIDs. */
  private final Map<String, Wanted.Move> moves = new TreeMap<>();

  EngineMerge(ThreeStates states, Choice choice) {
    this.states = states;
    this.choice = choice;
  }

  /**
   * Returns where an engine waits while another one still has its path. A run that was interrupted
   * leaves it there, and the next one moves it on.
   */
  public static Engine waiting(Engine original) {
    return original.at(original.mount().path().replaceFirst("/$", "-undo/"));
  }

  Merge run() {
    List<Merge> parts = new ArrayList<>();
    List<MountedEngine> deleted = new ArrayList<>();
    for (MountedEngine old : states.from.engines().values()) {
      boolean isGone =
          states.to.engine(old.uuid()).isEmpty() && states.now.engine(old.uuid()).isEmpty();
      if (old.engine().mount().isPermanent()) {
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

  /** An item can't come back without its engine, but it can while that is at another path. */
  private boolean wantsAnyOf(MountedEngine old) {
    ItemRef item = refOf(old);
    return choice.wants(item)
        || (states.to.engine(old.uuid()).isEmpty()
            && choice.wantsPartOf(old.path())
            && !choice.excludes(item));
  }

  private ItemRef refOf(MountedEngine old) {
    return ItemRef.of(old.uuid(), old.path())
        .alsoAt(states.to.engine(old.uuid()).map(MountedEngine::path));
  }

  private Merge mergePath(MountedEngine old) {
    ItemRef item = refOf(old);
    Optional<FullPath> after = states.to.engine(old.uuid()).map(MountedEngine::path);
    Optional<MountedEngine> now = states.now.engine(old.uuid());
    Optional<FullPath> present = now.map(MountedEngine::path);
    boolean isWaiting = present.equals(Optional.of(waiting(old.engine()).path()));
    boolean wasMoved = after.filter(path -> !path.equals(old.path())).isPresent();
    if ((!wasMoved && !(isWaiting && after.isEmpty())) || present.equals(Optional.of(old.path()))) {
      return Merge.NOTHING;
    }
    if (now.isEmpty()) {
      return Merge.leaving(item, Reason.DELETED_LATER);
    }
    if (!present.equals(after) && !isWaiting) {
      return Merge.leaving(item, Reason.EDITED_LATER, "path");
    }
    if (!states.now.hasNamespaceOf(old)) {
      return Merge.leaving(item, Reason.NAMESPACE_DELETED);
    }
    moves.put(old.uuid(), new Wanted.Move(item, now.get().engine(), old.engine()));
    return Merge.NOTHING;
  }

  /** An engine that can't move keeps its path, and may block the next one. */
  private Merge dropBlockedMoves() {
    for (Wanted.Move move : moves.values()) {
      Optional<FullPath> blocker = findBlocker(move.original(), Optional.empty());
      if (blocker.isPresent()) {
        moves.remove(move.item().id());
        return Merge.join(
            Stream.of(
                Merge.leaving(move.item(), Reason.NAME_TAKEN, blocker.get().text()),
                dropBlockedMoves()));
      }
    }
    return Merge.NOTHING;
  }

  private Merge revertDeletion(MountedEngine old) {
    ItemRef item = refOf(old);
    if (old.engine().mount().isHalfRemoved()) {
      return Merge.leaving(item, Reason.INCOMPLETE_ENGINE);
    }
    if (!states.now.hasNamespaceOf(old)) {
      return Merge.leaving(item, Reason.NAMESPACE_DELETED);
    }
    Optional<MountedEngine> successor =
        enginesNear(old.path())
            .filter(other -> other.path().equals(old.path()))
            .filter(other -> !states.from.engines().containsKey(other.uuid()))
            .findFirst();
    if (successor.isPresent() && !givesWay(successor.get())) {
      return Merge.leaving(item, Reason.CREATED_AGAIN);
    }
    Optional<FullPath> blocker = findBlocker(old.engine(), successor);
    if (blocker.isPresent()) {
      return Merge.leaving(item, Reason.NAME_TAKEN, blocker.get().text());
    }
    boolean waits = enginesNear(old.path()).anyMatch(other -> moves.containsKey(other.uuid()));
    return Merge.writing(new Wanted.WholeEngine(item, old.engine(), successor, waits));
  }

  /** The accident's own successor may have newer data, because the plan only moves it aside. */
  private boolean givesWay(MountedEngine successor) {
    return successor.isNewAndEmpty()
        || states
            .to
            .engine(successor.uuid())
            .filter(after -> after.path().equals(successor.path()))
            .isPresent();
  }

  /** Returns the path of an engine or namespace that stays, and leaves no room for an engine. */
  private Optional<FullPath> findBlocker(Engine original, Optional<MountedEngine> successor) {
    Stream<FullPath> engines =
        enginesNear(original.path())
            .filter(other -> !moves.containsKey(other.uuid()))
            .filter(other -> !successor.equals(Optional.of(other)))
            .map(MountedEngine::path);
    Stream<FullPath> namespaces =
        states.now.namespaces().values().stream()
            .filter(path -> !original.namespacePrefix().startsWith(path.text()))
            .filter(original.path()::overlaps);
    return Stream.concat(engines, namespaces).sorted().findFirst();
  }

  private Stream<MountedEngine> enginesNear(FullPath path) {
    return states.now.engines().values().stream()
        .filter(other -> other.path().overlaps(path) && !other.engine().mount().isHalfRemoved());
  }
}
