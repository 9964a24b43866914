package vaultsnapshot.recovery.recover.pause;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PresentCluster;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.write.EngineItem;

/**
 * The steps that plan what comes back in the pause: whole engines, and items as their records
 * ({@link RecordPlanner}). A snapshot of the cluster is taken only when one of them needs it.
 */
public final class PausePlanner {
  final RecoveryRequest request;
  final Engines older;
  final Findings findings;
  public final IdIndexes ids;

  /** Whether the API could write the item of a record too. */
  final BiPredicate<Engine, RecordName> isWritableByApi;

  private final Task<PresentCluster> clusterReader;
  private @Nullable PresentCluster present;

  public PausePlanner(
      RecoveryRequest request,
      Engines older,
      Findings findings,
      BiPredicate<Engine, RecordName> isWritableByApi,
      Task<PresentCluster> clusterReader) {
    this.request = request;
    this.older = older;
    this.findings = findings;
    this.isWritableByApi = isWritableByApi;
    this.clusterReader = clusterReader;
    this.ids = new IdIndexes(older, this::presentEngines);
  }

  public boolean isWhole(Engine engine) {
    return findings.isInPause(engine.fullPath());
  }

  /**
   * Plans an engine or login method as a whole.
   *
   * @param hasApi whether the API would have written its data, had the run not paused
   */
  public void planWhole(Engine engine, boolean hasApi) throws IOException, InterruptedException {
    String path = engine.fullPath();
    findings.forgetFolder(path);
    List<EngineItem> leftOut = findExcluded(engine);
    findings.putInPause(
        path,
        new PauseContent(
            List.of(engine),
            leftOut.stream().flatMap(item -> item.keys().stream()).collect(Collectors.toSet()),
            Map.of(),
            List.of(),
            List.of()),
        hasApi);
    if (!MountConflicts.hasNamespaceOf(engine, older, presentEngines())) {
      findings.refuse(path, Reason.NAMESPACE_DELETED.note());
      return;
    }
    Difference difference = EngineItem.describeMount(older, engine, leftOut);
    List<Engine> replaced = MountConflicts.find(presentEngines(), engine, Set.of()).remains();
    for (Engine empty : replaced) {
      Note remark = SideEffect.REPLACES_EMPTY_MOUNT.note(empty.mount().type());
      difference = difference.plus(State.MISSING, List.of(remark)).seeing(empty.uuid());
      difference = empty.uuid().equals(engine.uuid()) ? difference : difference.createdAgain();
    }
    findings.add(path, difference, false, ids.ofEngine(engine, replaced));
  }

  private List<EngineItem> findExcluded(Engine engine) throws IOException {
    Selection selection = request.selection();
    if (!selection.excludesPartOf(engine.fullPath())) {
      return List.of();
    }
    findings.markFound(selection, engine.fullPath());
    return EngineItem.allOf(older, engine).stream()
        .filter(each -> !findings.wants(selection, each.item().path().text()))
        .toList();
  }

  /** Plans an engine as a whole instead of through the API, if it was disabled and has room. */
  public void planWholeIfDisabled(Engine engine) throws IOException, InterruptedException {
    Engines now = presentEngines();
    if (!isWhole(engine)
        && now.byUuid(engine.uuid()).isEmpty()
        && MountConflicts.hasNamespaceOf(engine, older, now)
        && MountConflicts.find(now, engine, Set.of()).obstacles().isEmpty()
        && !older.home(engine).isEmpty(engine.mount())) {
      planWhole(engine, true);
    }
  }

  /** Plans the items at these paths as their records. */
  public void planRecords(Map<WantedPath, Engine> paths) throws IOException, InterruptedException {
    if (!paths.isEmpty()) {
      new RecordPlanner(this, paths).planAll();
    }
  }

  /** Plans those items at these paths that records bring back more exactly than the API. */
  public void planWhereApiIsNotExact(Map<WantedPath, Engine> paths)
      throws IOException, InterruptedException {
    Map<WantedPath, Engine> mounted = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Engine> path : paths.entrySet()) {
      Engine engine = path.getValue();
      if (presentEngines()
          .byUuid(engine.uuid())
          .filter(now -> now.namespace().equals(engine.namespace()))
          .isPresent()) {
        mounted.put(path.getKey(), engine);
      }
    }
    if (!mounted.isEmpty()) {
      new RecordPlanner(this, mounted).planWhereApiIsNotExact();
    }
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
}
