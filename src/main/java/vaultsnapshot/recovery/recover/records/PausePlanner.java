package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.recover.paused.MergedItem;
import vaultsnapshot.recovery.recover.paused.PauseContent;
import vaultsnapshot.recovery.recover.paused.PresentCluster;
import vaultsnapshot.recovery.recover.plan.Decisions;
import vaultsnapshot.recovery.recover.plan.Difference;
import vaultsnapshot.recovery.recover.plan.Matches;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.recover.references.ReferenceChange;
import vaultsnapshot.recovery.recover.references.ReferenceIndex;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;

/**
 * Plans what comes back in the pause: whole engines ({@link WholeEngines}), items as their records
 * ({@link RecordPlanner}), and entities and groups ({@link IdentityPlanner}). It holds what these
 * share, and takes a snapshot of the cluster only when one of them needs it.
 */
public final class PausePlanner {
  final RecoveryRequest request;
  final Engines snapshot;
  final Decisions decisions;
  final Matches matches;

  /** Whether the API could write the item of a record too. */
  final BiPredicate<Engine, RecordName> isWritableByApi;

  private final Task<PresentCluster> clusterReader;
  private @Nullable PresentCluster present;
  private @Nullable ReferenceIndex oldIds;
  private @Nullable ReferenceIndex presentIds;
  private @Nullable RecordNames names;

  private final WholeEngines wholeEngines = new WholeEngines(this);
  private final List<IdentityPlanner> identities = new ArrayList<>();
  private final Map<String, MergedItem> items = new TreeMap<>();
  private final Map<String, List<RecordChange>> alongside = new HashMap<>();
  private final Set<String> compared = new HashSet<>();
  private final Set<String> insteadOfApi = new HashSet<>();

  public PausePlanner(
      RecoveryRequest request,
      Engines snapshot,
      Decisions decisions,
      Matches matches,
      BiPredicate<Engine, RecordName> isWritableByApi,
      Task<PresentCluster> clusterReader) {
    this.request = request;
    this.snapshot = snapshot;
    this.decisions = decisions;
    this.matches = matches;
    this.isWritableByApi = isWritableByApi;
    this.clusterReader = clusterReader;
  }

  /** Plans an engine as a whole. */
  public void planWhole(Engine engine) throws IOException, InterruptedException {
    wholeEngines.add(engine, false);
  }

  /** Plans an engine as a whole instead of through the API, if it was disabled and has room. */
  public void planWholeIfDisabled(Engine engine) throws IOException, InterruptedException {
    if (wholeEngines.hasRoom(engine)) {
      wholeEngines.add(engine, true);
    }
  }

  public boolean isWhole(Engine engine) {
    return wholeEngines.contains(engine);
  }

  /** Plans the items at these paths as their records. */
  public void planRecords(Map<WantedPath, Engine> paths) throws IOException, InterruptedException {
    Set<String> settings = new HashSet<>();
    paths.forEach((path, engine) -> {
      if (ItemTable.namesSettings(
          engine.mount(), path.path().substring(engine.fullPath().length()))) {
        settings.add(path.path());
      }
    });
    new RecordPlanner(this, paths).planAll(settings);
  }

  /** Plans those items at these paths that records bring back more exactly than the API. */
  public void planWhereApiIsNotExact(Map<WantedPath, Engine> paths)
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
    if (!mounted.isEmpty()) {
      new RecordPlanner(this, mounted).planWhereApiIsNotExact();
    }
    for (Map.Entry<Engine, List<WantedPath>> engine : ofIdentities.entrySet()) {
      IdentityPlanner planner = new IdentityPlanner(this, engine.getKey(), engine.getValue());
      planner.plan();
      identities.add(planner);
    }
  }

  /** Returns whether this planner has decided about the item at a complete path. */
  public boolean hasCompared(String path) {
    return compared.contains(path);
  }

  /** Returns whether anything is written in the pause. */
  public boolean hasWork() {
    return compared.stream().anyMatch(decisions::writes);
  }

  /** Returns whether it writes something that a run without a pause would write through the API. */
  public boolean replacesApi() {
    return insteadOfApi.stream().anyMatch(decisions::writes);
  }

  /** Refuses identities that would share a name. Returns whether there were any. */
  public boolean refuseDuplicates() {
    boolean hasRefused = false;
    for (IdentityPlanner planner : identities) {
      hasRefused |= planner.refuseDuplicates();
    }
    return hasRefused;
  }

  /** Returns what is in the way of whole engines, by their complete paths. */
  public Map<String, String> obstacles() {
    return wholeEngines.obstacles();
  }

  /** Returns what the pause writes, after all refusals. */
  public PauseContent content() throws IOException, InterruptedException {
    List<MergedItem> planned = new ArrayList<>();
    List<RecordChange> others = new ArrayList<>();
    items.forEach((path, item) -> {
      if (decisions.writes(path)) {
        planned.add(item);
        others.addAll(alongside.getOrDefault(path, List.of()));
      }
    });
    for (IdentityPlanner planner : identities) {
      planned.addAll(planner.mergedItems());
    }
    return new PauseContent(wholeEngines.planned(), wholeEngines.movedAside(), planned, others);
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

  void markCompared(String path) {
    compared.add(path);
  }

  void refuse(String path, String reason) {
    markCompared(path);
    decisions.refuse(path, reason);
  }

  void add(
      String path,
      Difference difference,
      boolean isNamed,
      ReferenceChange references,
      boolean hasApi) {
    markCompared(path);
    decisions.add(path, difference, isNamed, references);
    if (hasApi) {
      insteadOfApi.add(path);
    }
  }

  void addRecords(String path, MergedItem item, List<RecordChange> ofOtherItems) {
    items.put(path, item);
    alongside.put(path, ofOtherItems);
  }
}
