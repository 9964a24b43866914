package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.snapshot.Engine;

/** The three states that are merged: before the accident, after it, and now. */
public final class ThreeStates {
  public final ClusterState from;
  public final ClusterState to;
  public final ClusterState now;
  private final Map<String, MountedEngine> oldByFolder = new HashMap<>();

  public ThreeStates(ClusterState from, ClusterState to, ClusterState now) {
    this.from = from;
    this.to = to;
    this.now = now;
    from.workingEngines().forEach(engine -> oldByFolder.put(engine.folder(), engine));
  }

  /** Returns the engine that had the records in a folder before the accident. */
  Optional<MountedEngine> oldEngineIn(String folder) {
    return Optional.ofNullable(oldByFolder.get(folder));
  }

  /** Returns whether the accident deleted an engine, which exists again. */
  boolean hasComeBack(MountedEngine old) {
    return to.engine(old.uuid()).isEmpty() && now.engine(old.uuid()).isPresent();
  }

  boolean isChosen(Choice choice, MountedEngine old, ItemRef item) {
    return to.engine(old.uuid()).isEmpty()
        ? choice.wantsWith(old.path(), item)
        : choice.wants(item);
  }

  /** Merges an item in an engine, or says why the cluster has no place for it. */
  Merge inEngine(MountedEngine old, ItemRef item, Function<Engine, Merge> merge) {
    Optional<MountedEngine> present = now.engine(old.uuid());
    if (present.isPresent() && present.get().folder().equals(old.folder())) {
      Merge merged = merge.apply(present.get().engine());
      boolean wasElsewhere =
          to.engine(old.uuid()).filter(after -> !after.folder().equals(old.folder())).isPresent();
      return wasElsewhere && !merged.isDone() ? Merge.leaving(item, Reason.NOT_COMPARED) : merged;
    }
    if (!now.hasNamespaceOf(old)) {
      return Merge.leaving(item, Reason.NAMESPACE_DELETED);
    }
    if (to.engine(old.uuid()).filter(after -> after.folder().equals(old.folder())).isEmpty()) {
      return Merge.NOTHING; // It comes back with its engine.
    }
    Reason reason = present.isEmpty() ? Reason.ENGINE_DISABLED : Reason.ENGINE_ELSEWHERE;
    return Merge.leaving(item, reason, old.path().text());
  }
}
