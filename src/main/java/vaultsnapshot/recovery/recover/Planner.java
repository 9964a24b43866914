package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.compare.ClusterIds;
import vaultsnapshot.recovery.compare.ReferenceCheck;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.pause.PauseDamage;
import vaultsnapshot.recovery.pause.PresentCluster;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.api.ApiIds;
import vaultsnapshot.recovery.recover.api.ApiKind;
import vaultsnapshot.recovery.recover.api.OnlinePlanner;
import vaultsnapshot.recovery.recover.identity.IdentityPlanner;
import vaultsnapshot.recovery.recover.identity.PlannedIdentities;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.recover.pause.PausePlanner;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.api.StoredIssuers;

/**
 * Makes the plan for one snapshot, in the steps that {@link #plan} lists. Each adds to the {@link
 * Findings}, and none writes.
 */
public final class Planner {
  private final RecoveryRequest request;
  private final PathsLeftOut withheld;
  private final Engines older;
  private final LiveEngines liveEngines;
  private final Runnable onCompared;
  private final Findings findings;
  private final PausePlanner pausePlanner;
  private final OnlinePlanner online;
  private final List<Note> notices = new ArrayList<>();

  /**
   * @param cluster is only read if a path needs a pause, or the request allows one
   * @param progress receives the number of compared items
   */
  public Planner(
      RecoveryRequest typed,
      PathsLeftOut withheld,
      OpenSnapshot opened,
      Task<PresentCluster> cluster,
      IntConsumer progress)
      throws IOException {
    opened.namespace(typed.api().namespace()); // Explains if it doesn't exist.
    this.withheld = withheld;
    this.older = new Engines(opened);
    this.request =
        new RecoveryRequest(
            typed.api(),
            spell(typed.selection()),
            spell(typed.typed()),
            spell(typed.oldCredentials()),
            typed.version(),
            typed.permissions());
    this.liveEngines = new LiveEngines(request.api());
    AtomicInteger compared = new AtomicInteger();
    this.onCompared = () -> progress.accept(compared.incrementAndGet());
    this.findings = new Findings(request, withheld, onCompared);
    this.pausePlanner =
        new PausePlanner(request, older, findings, Planner::isWritableByApi, cluster);
    this.online = new OnlinePlanner(request, older, liveEngines, findings);
  }

  /**
   * Compares the snapshot with the live cluster, and changes nothing.
   *
   * @param hasAllPaths false if the request has only the paths that a newer snapshot lacked
   */
  public RecoveryPlan plan(boolean hasAllPaths) throws IOException, InterruptedException {
    Map<WantedPath, Route> routes = chooseRoutes(hasAllPaths);
    Map<WantedPath, List<Note>> absent = planWhatNeedsAPause(routes);
    // The API makes new IDs, and the pause writes old ones, so one run must not mix them.
    boolean pauses = !findings.pause().isEmpty() || request.may(Permission.EXACT);
    if (pauses) {
      planWhatAPauseMakesExact(routes);
    }
    absent.putAll(planOnline(routes));
    // An empty engine can still be moved back.
    absent
        .keySet()
        .removeIf(path ->
            findings.decisions().containsKey(path.path())
                || withheld.contains(new FullPath(path.path())));
    RecoverDamage damage = RecoverDamage.of(older, freshIfRead());
    damage.refuseIn(findings, request.selection(), absent.keySet());
    online.wantedIdentities().keySet().removeIf(engine -> damage.items().covers(engine.fullPath()));
    PauseDamage.requireIntactMounts(older, findings.pause(), request.selection()::contains);
    requireUsedExclusions();
    checkRevocations(routes);
    return checkReferences(readIdentities(pauses), new SimilarPaths(older).suggest(absent));
  }

  /** Only the snapshot shows where a namespace ends, and how the server has stored a name. */
  private Selection spell(Selection typed) throws IOException {
    List<WantedPath> paths = typed.paths().stream().map(this::spell).toList();
    List<String> excluded =
        typed.excluded().stream().map(path -> spell(WantedPath.of(path)).path()).toList();
    Map<String, String> stored =
        new SimilarPaths(older)
            .resolve(
                Stream.concat(paths.stream().map(WantedPath::path), excluded.stream())
                    .collect(Collectors.toSet()));
    return new Selection(
        paths.stream()
            .map(path -> path.storedAs(stored.getOrDefault(path.path(), path.path())))
            .toList(),
        excluded.stream().map(path -> stored.getOrDefault(path, path)).toList());
  }

  private WantedPath spell(WantedPath typed) {
    String namespace = older.namespaceOf(typed.path());
    WantedPath path = typed.spelledIn(FullPath.prefixOf(namespace));
    Optional<Engine> engine = older.owning(path.path());
    return engine.isPresent() && Router.isEngine(path, engine.get()) ? path.asFolder() : path;
  }

  private static boolean isWritableByApi(Engine engine, RecordName record) {
    return record.path().startsWith(engine.fullPath())
        && ApiKind.of(engine.mount()).filter(kind -> kind.owns(record.itemName())).isPresent();
  }

  private Map<WantedPath, Route> chooseRoutes(boolean hasAllPaths)
      throws IOException, InterruptedException {
    Router router = new Router(request, older, new RunningCluster());
    RecoverDamage damage = RecoverDamage.of(older, Optional.empty());
    Map<WantedPath, Route> routes = new LinkedHashMap<>();
    for (WantedPath path : request.selection().paths()) {
      Optional<Route> refusal = damage.refusalOf(path);
      routes.put(path, refusal.isPresent() ? refusal.get() : router.routeOf(path));
    }
    routes.forEach((path, route) ->
        engineOf(route)
            .filter(engine ->
                request.may(Permission.WHOLE)
                    && Router.isEngine(path, engine)
                    && !path.onlyPlace()
                    && !(route instanceof Route.WholeEngine))
            .ifPresent(engine -> notices.add(Notice.ALREADY_MOUNTED.about(engine.path()))));
    // A path that is absent or refused can be that of an engine.
    if (request.may(Permission.WHOLE)
        && hasAllPaths
        && notices.isEmpty()
        && routes.values().stream()
            .allMatch(
                route -> engineOf(route).isPresent() && !(route instanceof Route.WholeEngine))) {
      throw new ExplainedException(
          "--whole needs the path of a secrets engine or auth method, such as secret/. To recover single items, omit --whole.");
    }
    return routes;
  }

  /** Returns why the snapshot has nothing at some paths that don't go through the API. */
  private Map<WantedPath, List<Note>> planWhatNeedsAPause(Map<WantedPath, Route> routes)
      throws IOException, InterruptedException {
    Map<WantedPath, List<Note>> absent = new LinkedHashMap<>();
    Map<WantedPath, Engine> paths = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Route> route : routes.entrySet()) {
      switch (route.getValue()) {
        case Route.Refused(Note reason) -> findings.refuse(route.getKey().path(), reason);
        case Route.Absent(List<Note> reasons) -> absent.put(route.getKey(), reasons);
        case Route.WholeEngine(Engine engine) -> pausePlanner.planWhole(engine, false);
        case Route.Records(Engine engine) -> paths.put(route.getKey(), engine);
        case Route.Online _ -> {}
      }
    }
    paths.values().removeIf(pausePlanner::isWhole);
    pausePlanner.planRecords(paths);

    paths.keySet().removeIf(findings::isFound);
    Map<WantedPath, Engine> retried = new LinkedHashMap<>();
    paths.forEach((path, engine) -> retried.put(respell(path, engine), engine));
    retried.keySet().removeAll(paths.keySet());
    pausePlanner.planRecords(retried);

    paths.forEach((path, engine) -> {
      if (!findings.isFound(respell(path, engine))) {
        absent.put(path, List.of(Problem.NOT_IN_SNAPSHOT.note(), Problem.PATH_SYNTAX.note()));
      }
    });
    return absent;
  }

  /** Earlier releases printed the records of some engines with their names in the storage. */
  static WantedPath respell(WantedPath path, Engine engine) {
    String name = path.path().substring(engine.fullPath().length());
    return WantedPath.of(engine.fullPath() + ItemTable.apiPathOf(engine.mount(), name));
  }

  private void planWhatAPauseMakesExact(Map<WantedPath, Route> routes)
      throws IOException, InterruptedException {
    Map<WantedPath, Engine> paths = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Route> route : routes.entrySet()) {
      if (route.getValue()
          instanceof Route.Online(Engine engine, boolean mayBeWhole, boolean mayBeRecords)) {
        if (mayBeWhole) {
          pausePlanner.planWholeIfDisabled(engine);
        }
        if (mayBeRecords) {
          paths.put(route.getKey(), engine);
        }
      }
    }
    paths.values().removeIf(pausePlanner::isWhole);
    pausePlanner.planWhereApiIsNotExact(paths);
  }

  /** Returns why the snapshot has nothing at some paths. */
  private Map<WantedPath, List<Note>> planOnline(Map<WantedPath, Route> routes)
      throws IOException, InterruptedException {
    Map<WantedPath, List<Note>> absent = new LinkedHashMap<>();
    Map<String, List<WantedPath>> byEngine = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Route> route : routes.entrySet()) {
      WantedPath path = route.getKey();
      Optional<Engine> engine =
          engineOf(route.getValue()).filter(owner -> !pausePlanner.isWhole(owner));
      if (engine.isEmpty()) {
        continue;
      }
      boolean namesEngine = Router.isEngine(path, engine.get()) && !path.isCopy();
      if (namesEngine && engine.get().mount().hasUserData()) {
        online.planMove(engine.get());
      }
      // The items of the other engines that go through the API include their tuning.
      if (namesEngine
          && (route.getValue() instanceof Route.Records
              || engine.get().mount().rootType().equals("identity"))) {
        online.planTuning(engine.get());
      }
      if (route.getValue() instanceof Route.Online && !path.onlyPlace()) {
        byEngine.computeIfAbsent(engine.get().fullPath(), _ -> new ArrayList<>()).add(path);
      }
    }
    for (Map.Entry<String, List<WantedPath>> paths : byEngine.entrySet()) {
      absent.putAll(online.plan(older.owning(paths.getKey()).orElseThrow(), paths.getValue()));
    }
    return absent;
  }

  private static Optional<Engine> engineOf(Route route) {
    return switch (route) {
      case Route.Online(Engine engine, _, _) -> Optional.of(engine);
      case Route.Records(Engine engine) -> Optional.of(engine);
      case Route.WholeEngine(Engine engine) -> Optional.of(engine);
      case Route.Refused _, Route.Absent _ -> Optional.empty();
    };
  }

  /** After a typing error, the command would replace exactly what the user wants to keep. */
  private void requireUsedExclusions() throws InvalidInputException {
    Optional<String> unused = findings.findUnusedExclusion(request.selection());
    if (unused.isPresent()) {
      throw new InvalidInputException(
          "--exclude",
          "%s isn't in this snapshot. Check the spelling. To exclude everything under a path, add a slash at its end"
              .formatted(Printable.line(request.show(unused.get()))));
    }
  }

  /** Entities and groups get their old IDs if the run may pause. */
  private List<IdentityPlanner> readIdentities(boolean pauses)
      throws IOException, InterruptedException {
    Set<String> returning =
        findings.pause().engines().stream().map(Engine::uuid).collect(Collectors.toSet());
    List<IdentityPlanner> planners = new ArrayList<>();
    for (Map.Entry<Engine, Set<String>> paths : online.wantedIdentities().entrySet()) {
      Optional<Engines> fresh =
          pauses ? Optional.of(pausePlanner.presentEngines()) : Optional.empty();
      planners.add(
          new IdentityPlanner(
              request, older, paths.getKey(), paths.getValue(), fresh, returning, onCompared));
    }
    return planners;
  }

  /** A refusal can kill further references, so each one starts the merge and the check again. */
  private RecoveryPlan checkReferences(
      List<IdentityPlanner> planners, Map<WantedPath, List<Note>> absent)
      throws IOException, InterruptedException {
    ClusterIds apiIds = new ApiIds(request.api(), liveEngines);
    Map<String, List<Note>> refusals = new HashMap<>();
    withheld.excluded().forEach(path -> refusals.put(path.text(), List.of()));
    while (true) {
      Findings all = findings.copy();
      List<PlannedIdentities> identities = new ArrayList<>();
      for (IdentityPlanner planner : planners) {
        identities.add(planner.plan(all, refusals.keySet()));
      }
      refusals.forEach(all::refuse);
      ReferenceCheck.Result result =
          ReferenceCheck.run(
              all.referencesOfWrites(),
              pausePlanner.ids,
              pausePlanner.hasReadCluster() ? Optional.empty() : Optional.of(apiIds));
      if (result.refusals().isEmpty()) {
        result
            .deadReferences()
            .forEach((path, texts) -> all.amend(path, each -> each.failing(texts)));
        result
            .uncheckedReferences()
            .forEach((path, texts) -> all.amend(path, each -> each.losing(texts)));
        return build(all, identities, absent);
      }
      refusals.putAll(result.refusals());
    }
  }

  private void checkRevocations(Map<WantedPath, Route> routes)
      throws IOException, InterruptedException {
    List<Engine> engines =
        routes.values().stream().flatMap(route -> engineOf(route).stream()).distinct().toList();
    StoredIssuers.findRevoked(
            older,
            engines,
            (_, issuer) -> request.selection().contains(issuer.path().text()),
            liveEngines)
        .forEach((issuer, signer) -> {
          Note problem = Problem.REVOKED_BY_PARENT.about(new FullPath(signer));
          findings.amend(issuer.path().text(), each -> each.failing(List.of(problem)));
        });
  }

  private RecoveryPlan build(
      Findings all, List<PlannedIdentities> identities, Map<WantedPath, List<Note>> absent)
      throws IOException, InterruptedException {
    List<Skip> skipped = new ArrayList<>();
    absent.forEach((path, reasons) ->
        skipped.add(new Skip(new FullPath(path.path()), Skip.Category.ABSENT, reasons)));
    WritePlan writes =
        new RecoverySteps(request, older, all, pausePlanner, online, identities)
            .build(findRepairs(), skipped, notices);
    List<WantedPath> matching =
        request.selection().paths().size() == 1
            ? List.of()
            : new MatchingPaths(older, liveEngines, writes.plan(), withheld).in(request);
    return new RecoveryPlan(writes, all, List.copyOf(absent.keySet()), matching, online.coverage());
  }

  private Optional<Engines> freshIfRead() throws IOException, InterruptedException {
    return pausePlanner.hasReadCluster()
        ? Optional.of(pausePlanner.presentEngines())
        : Optional.empty();
  }

  private List<Wanted.Repair> findRepairs() throws IOException, InterruptedException {
    List<Engine> engines =
        request.selection().paths().stream()
            .filter(path -> !path.isCopy())
            .flatMap(path -> older.owning(path.path()).stream())
            .distinct()
            .toList();

    return new Repairs(
            older,
            liveEngines,
            freshIfRead(),
            (_, item) ->
                request.selection().contains(item.path().text()) && !withheld.contains(item.path()),
            _ -> false)
        .find(engines);
  }

  private final class RunningCluster implements Router.Cluster {
    @Override
    public boolean hasNamespace(String namespace) throws IOException, InterruptedException {
      return liveEngines.hasNamespace(namespace);
    }

    @Override
    public boolean hasEngineAt(Engine engine) throws IOException, InterruptedException {
      return liveEngines.atPathOf(engine).isPresent();
    }

    @Override
    public boolean isAtOldPath(Engine engine) throws IOException, InterruptedException {
      return liveEngines
          .atPathOf(engine)
          .filter(live -> live.uuid().equals(engine.uuid()))
          .isPresent();
    }

    @Override
    public boolean isMovedOrHasData(Engine engine) throws IOException, InterruptedException {
      Engines present = pausePlanner.presentEngines();
      Optional<Engine> now = present.byUuid(engine.uuid());
      return now.isPresent()
          && (!now.get().fullPath().equals(engine.fullPath())
              || !present.home(now.get()).isEmpty(now.get().mount()));
    }
  }
}
