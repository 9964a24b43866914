package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.references.ReferenceIndex;

/**
 * The steps that plan what comes back in the pause: whole engines ({@link WholeEngines}), items as
 * their records ({@link RecordPlanner}), and entities and groups ({@link IdentityPlanner}). Each
 * takes what earlier steps have planned, and returns that with its own part. A snapshot of the
 * cluster is taken only when one of them needs it.
 */
public final class PausePlanner {
  final RecoveryRequest request;
  final Engines snapshot;
  final Runnable onCompared;

  /** Whether the API could write the item of a record too. */
  final BiPredicate<Engine, RecordName> isWritableByApi;

  private final Task<PresentCluster> clusterReader;
  private @Nullable PresentCluster present;
  private @Nullable ReferenceIndex oldIds;
  private @Nullable ReferenceIndex presentIds;
  private @Nullable RecordNames names;

  public PausePlanner(
      RecoveryRequest request,
      Engines snapshot,
      Runnable onCompared,
      BiPredicate<Engine, RecordName> isWritableByApi,
      Task<PresentCluster> clusterReader) {
    this.request = request;
    this.snapshot = snapshot;
    this.onCompared = onCompared;
    this.isWritableByApi = isWritableByApi;
    this.clusterReader = clusterReader;
  }

  /** Plans engines as a whole. */
  public PausePart planWhole(Collection<Engine> engines) throws IOException, InterruptedException {
    return new WholeEngines(this, PausePart.NONE).plan(engines, false);
  }

  /** Plans those engines as a whole instead of through the API that were disabled and have room. */
  public PausePart planWholeIfDisabled(Collection<Engine> engines, PausePart earlier)
      throws IOException, InterruptedException {
    WholeEngines planner = new WholeEngines(this, earlier);
    List<Engine> disabled = new ArrayList<>();
    for (Engine engine : engines) {
      if (!earlier.isWhole(engine) && planner.hasRoom(engine)) {
        disabled.add(engine);
      }
    }
    return earlier.plus(planner.plan(disabled, true));
  }

  /** Plans the items at these paths as their records. */
  public PausePart planRecords(Map<WantedPath, Engine> paths, PausePart earlier)
      throws IOException, InterruptedException {
    if (paths.isEmpty()) {
      return earlier;
    }
    Set<String> settings = new HashSet<>();
    paths.forEach((path, engine) -> {
      if (ItemTable.namesSettings(
          engine.mount(), path.path().substring(engine.fullPath().length()))) {
        settings.add(path.path());
      }
    });
    return earlier.plus(new RecordPlanner(this, paths, earlier).planAll(settings));
  }

  /** Plans those items at these paths that records bring back more exactly than the API. */
  public PausePart planWhereApiIsNotExact(Map<WantedPath, Engine> paths, PausePart earlier)
      throws IOException, InterruptedException {
    Map<WantedPath, Engine> mounted = new LinkedHashMap<>();
    Map<Engine, List<WantedPath>> ofIdentities = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Engine> path : paths.entrySet()) {
      Engine engine = path.getValue();
      if (presentEngines()
          .byUuid(engine.uuid())
          .filter(now -> now.namespace().equals(engine.namespace()))
          .isPresent()) {
        mounted.put(path.getKey(), engine);
        if (engine.mount().rootType().equals("identity")) {
          ofIdentities.computeIfAbsent(engine, _ -> new ArrayList<>()).add(path.getKey());
        }
      }
    }
    PausePart all =
        mounted.isEmpty()
            ? earlier
            : earlier.plus(new RecordPlanner(this, mounted, earlier).planWhereApiIsNotExact());
    for (Map.Entry<Engine, List<WantedPath>> engine : ofIdentities.entrySet()) {
      all = all.plus(new IdentityPlanner(this, engine.getKey(), engine.getValue()).plan(all));
    }
    return all;
  }

  public PresentCluster present() throws IOException, InterruptedException {
    if (present == null) {
      present = clusterReader.run();
    }
    return present;
  }

  public boolean hasReadCluster() {
    return present != null;
  }

  public Engines presentEngines() throws IOException, InterruptedException {
    return present().engines();
  }

  public ReferenceIndex oldIds() throws IOException {
    if (oldIds == null) {
      oldIds = new ReferenceIndex(snapshot);
    }
    return oldIds;
  }

  public ReferenceIndex presentIds() throws IOException, InterruptedException {
    if (presentIds == null) {
      presentIds = new ReferenceIndex(presentEngines());
    }
    return presentIds;
  }

  /**
   * Returns the names of the older snapshot. With them, items of moved engines keep their paths.
   */
  RecordNames names() throws IOException {
    if (names == null) {
      names = new RecordNames(snapshot.snapshot());
    }
    return names;
  }
}
