package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.Difference.State;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/**
 * Plans the engines and login methods that come back as a whole, and finds what is in their way.
 */
final class WholeEngines {
  private final PausePlanner pause;
  private final PausePartBuilder part;

  WholeEngines(PausePlanner pause, PausePart earlier) {
    this.pause = pause;
    this.part = new PausePartBuilder(pause, earlier);
  }

  /** Returns whether a disabled engine can come back whole, instead of going into its successor. */
  boolean hasRoom(Engine engine) throws IOException, InterruptedException {
    Engines present = pause.presentEngines();
    if (present.byUuid(engine.uuid()).isPresent()
        || !MountConflicts.hasNamespaceOf(engine, pause.snapshot, present)) {
      return false;
    }
    return MountConflicts.find(present, engine, Set.of()).obstacles().isEmpty()
        && !pause.snapshot.home(engine).isEmpty(engine.mount());
  }

  /**
   * @param hasApi whether the API would have written their data, had the run not paused
   */
  PausePart plan(Collection<Engine> engines, boolean hasApi)
      throws IOException, InterruptedException {
    for (Engine engine : engines) {
      if (part.engines.putIfAbsent(engine.fullPath(), engine) == null) {
        add(engine, hasApi);
      }
    }
    return part.build();
  }

  private void add(Engine engine, boolean hasApi) throws IOException, InterruptedException {
    String path = engine.fullPath();

    Engines present = pause.presentEngines();
    if (!MountConflicts.hasNamespaceOf(engine, pause.snapshot, present)) {
      part.refuse(
          path,
          "Its namespace was deleted since the snapshot, so only 'restore' can bring it back.");
      return;
    }
    Difference difference = Difference.MISSING;
    MountConflicts conflicts = MountConflicts.find(present, engine, Set.of());
    if (!conflicts.obstacles().isEmpty()) {
      part.obstacles.put(path, String.join("\n", conflicts.obstacles()));
    }
    Set<String> removedIds = new HashSet<>();
    for (Engine empty : conflicts.remains()) {
      removedIds.addAll(pause.presentIds().idsIn(empty));
      String remark =
          "it replaces the present %s (%s), and its settings"
              .formatted(pause.request.show(path), empty.mount().type());
      difference = difference.plus(State.MISSING, List.of(remark));
      difference = empty.uuid().equals(engine.uuid()) ? difference : difference.createdAgain();
    }
    ReferenceChange references =
        ReferenceChange.NONE.withOwnIds(removedIds, pause.oldIds().idsIn(engine));
    part.add(path, difference, false, references, hasApi);
  }
}
