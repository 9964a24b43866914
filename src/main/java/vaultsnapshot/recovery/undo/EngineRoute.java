package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.merge.EngineMerge;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.EngineItem;

/**
 * Plans engines and login methods. A deleted one comes back in the pause, with its records as they
 * were. A moved one goes back through the API, because that also revokes its leases.
 */
final class EngineRoute {
  /** These can hold new data, and do nothing by themselves at another path. */
  private static final Set<String> MOVABLE =
      Set.of("kv", "generic", "transit", "pki", "ssh", "totp");

  private final Engines older;
  private final Engines fresh;
  private final Choice choice;
  private final IdIndexes ids;

  EngineRoute(Engines older, Engines fresh, Choice choice, IdIndexes ids) {
    this.older = older;
    this.fresh = fresh;
    this.choice = choice;
    this.ids = ids;
  }

  PlannedWrite plan(Wanted.Move move) throws IOException {
    Engine now = move.expected();
    List<Note> remarks = new ArrayList<>(List.of(SideEffect.MOVES_MOUNT.about(now.path())));
    long leases = fresh.countLeases(now);
    if (leases > 0) {
      remarks.add(SideEffect.REVOKES_LEASES.note(leases));
    }
    return PlannedWrite.simple(move, Difference.of(State.DIFFERENT, remarks).seeing(now.path()));
  }

  PlannedWrite plan(Wanted.WholeEngine wanted) throws IOException, InterruptedException {
    Engine original = wanted.original();
    List<EngineItem> leftOut = findLeftOut(wanted);
    Difference difference = EngineItem.describeMount(older, original, leftOut);
    List<Note> remarks = new ArrayList<>();
    Map<String, String> movedAside = new HashMap<>();
    List<Engine> replaced = new ArrayList<>();
    if (wanted.successor().isPresent()) {
      Engine successor = wanted.successor().get().engine();
      difference = difference.createdAgain().seeing(successor.uuid());
      if (wanted.successor().get().isNewAndEmpty()) {
        replaced.add(successor);
        remarks.add(SideEffect.REPLACES_EMPTY_MOUNT.note(successor.mount().type()));
      } else if (mayMoveAside(successor)) {
        Engine aside = successor.at(freePath(successor));
        movedAside.put(successor.uuid(), aside.mount().path());
        remarks.add(SideEffect.MOVES_MOUNT_ASIDE.about(aside.path()));
      }
    }
    PauseContent content =
        new PauseContent(
            List.of(wanted.waitsForMove() ? EngineMerge.waiting(original) : original),
            leftOut.stream().flatMap(item -> item.keys().stream()).collect(Collectors.toSet()),
            movedAside,
            List.of(),
            List.of());

    return new PlannedWrite(
        wanted, difference.plus(State.MISSING, remarks), content, ids.ofEngine(original, replaced));
  }

  /** A part of an engine comes back as the whole engine would, only without the other items. */
  private List<EngineItem> findLeftOut(Wanted.WholeEngine wanted) throws IOException {
    FullPath path = wanted.original().path();
    boolean wantsAll = choice.wants(wanted.item());
    if (wantsAll && !choice.excludesPartOf(path)) {
      return List.of();
    }
    return EngineItem.allOf(older, wanted.original()).stream()
        .filter(each ->
            choice.excludes(each.item())
                || !(wantsAll || each.isEnginesOwn() || choice.wants(each.item())))
        .toList();
  }

  /** The pause changes only the table of engines, so leases would go to the original. */
  private boolean mayMoveAside(Engine successor) throws IOException {
    return MOVABLE.contains(successor.mount().type())
        && successor.mount().isSelfContained()
        && fresh.countLeases(successor) == 0;
  }

  /** Returns a path in its namespace that neither the cluster nor the snapshot uses. */
  private String freePath(Engine engine) throws IOException {
    List<String> used = new ArrayList<>(fresh.snapshot().namespaces());
    Stream.concat(fresh.all().stream(), older.all().stream())
        .forEach(other -> used.add(other.fullPath()));
    String name = engine.mount().path().replaceFirst("/$", "");
    return ReplacedName.of(
            name,
            free ->
                used.stream()
                    .noneMatch(other -> other.startsWith(engine.namespacePrefix() + free + "/")))
        + "/";
  }
}
