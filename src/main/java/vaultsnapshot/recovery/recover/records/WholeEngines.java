package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.recovery.recover.plan.Difference;
import vaultsnapshot.recovery.recover.plan.Difference.State;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.references.ReferenceChange;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;

/**
 * Plans the engines and login methods that come back as a whole, and finds what is in their way.
 */
final class WholeEngines {
  /** These can hold new data, and do nothing by themselves at another path. */
  private static final Set<String> MOVABLE =
      Set.of("kv", "generic", "transit", "pki", "ssh", "totp");

  private final PausePlanner pause;
  private final Map<String, Engine> byPath = new TreeMap<>();

  /** The new paths of the present engines that give way, by their UUIDs. */
  private final Map<String, String> movedAside = new HashMap<>();

  private final Map<String, String> obstacles = new TreeMap<>();

  WholeEngines(PausePlanner pause) {
    this.pause = pause;
  }

  boolean contains(Engine engine) {
    return byPath.containsKey(engine.fullPath());
  }

  /** Returns whether a disabled engine can come back whole, instead of going into its successor. */
  boolean hasRoom(Engine engine) throws IOException, InterruptedException {
    Engines present = pause.presentEngines();
    if (present.byUuid(engine.uuid()).isPresent()
        || !MountConflicts.hasNamespaceOf(engine, pause.snapshot, present)) {
      return false;
    }
    return pause.request.may(Permission.PREFER_ORIGINALS)
        || (MountConflicts.find(present, engine, Set.of()).obstacles().isEmpty()
            && !pause.snapshot.home(engine).isEmpty(engine.mount()));
  }

  /**
   * @param hasApi whether the API would have written its data, had the run not paused
   */
  void add(Engine engine, boolean hasApi) throws IOException, InterruptedException {
    if (byPath.putIfAbsent(engine.fullPath(), engine) != null) {
      return;
    }
    String path = engine.fullPath();
    pause.decisions.forgetFolder(path);
    Engines present = pause.presentEngines();
    if (!MountConflicts.hasNamespaceOf(engine, pause.snapshot, present)) {
      pause.refuse(
          path,
          "Its namespace was deleted since the snapshot, so only 'restore' can bring it back.");
      return;
    }
    Difference difference = Difference.MISSING;
    Optional<Engine> successor =
        present.owning(path).filter(other -> other.fullPath().equals(path));
    if (successor.isPresent() && mayMoveAside(engine, successor.get())) {
      String newPath = freePath(successor.get());
      movedAside.put(successor.get().uuid(), newPath);
      String shown = pause.request.show(engine.namespacePrefix() + newPath);
      difference =
          difference
              .plus(State.MISSING, List.of("the present engine moves to " + shown))
              .createdAgain();
    }
    MountConflicts conflicts = MountConflicts.find(present, engine, movedAside.keySet());
    if (!conflicts.obstacles().isEmpty()) {
      obstacles.put(path, String.join("\n", conflicts.obstacles()));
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
    pause.add(path, difference, false, references, hasApi);
  }

  private boolean mayMoveAside(Engine original, Engine successor)
      throws IOException, InterruptedException {
    Engines present = pause.presentEngines();
    Mount mount = successor.mount();
    return pause.request.may(Permission.PREFER_ORIGINALS)
        && !successor.uuid().equals(original.uuid())
        && MOVABLE.contains(mount.type())
        && mount.isSelfContained()
        && !mount.isHalfRemoved()
        && !present.home(successor).isEmpty(mount)
        && present.countLeases(successor) == 0;
  }

  /** Returns a path in its namespace that neither the cluster nor the snapshot uses. */
  private String freePath(Engine engine) throws IOException, InterruptedException {
    String name = engine.mount().path().replaceFirst("/$", "") + RecordPlanner.REPLACED;
    List<String> used = new ArrayList<>(pause.present().snapshot().namespaces());
    Stream.concat(pause.presentEngines().all().stream(), pause.snapshot.all().stream())
        .forEach(other -> used.add(other.fullPath()));
    for (int number = 1; true; number++) {
      String path = name + (number == 1 ? "" : "-" + number) + "/";
      if (used.stream().noneMatch(other -> other.startsWith(engine.namespacePrefix() + path))) {
        return path;
      }
    }
  }

  /** Returns those that come back. */
  List<Engine> planned() {
    return byPath.values().stream()
        .filter(engine -> pause.decisions.writes(engine.fullPath()))
        .toList();
  }

  Map<String, String> movedAside() {
    return Map.copyOf(movedAside);
  }

  /** Returns what is in the way of each engine, by its complete path. */
  Map<String, String> obstacles() {
    return Collections.unmodifiableMap(obstacles);
  }
}
