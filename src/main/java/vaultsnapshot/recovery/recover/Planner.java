package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.access.LiveHolders;
import vaultsnapshot.recovery.access.PolicyHolders;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.recover.identity.IdentityPlanner;
import vaultsnapshot.recovery.recover.online.ApiIds;
import vaultsnapshot.recovery.recover.online.ApiKind;
import vaultsnapshot.recovery.recover.online.OnlinePlan;
import vaultsnapshot.recovery.recover.online.OnlinePlanner;
import vaultsnapshot.recovery.recover.plan.Decision;
import vaultsnapshot.recovery.recover.plan.Findings;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.plan.Selection;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.recover.records.PausePlanner;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.write.Obstacles;
import vaultsnapshot.recovery.write.OwnToken;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.api.StoredIssuers;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.references.ClusterIds;
import vaultsnapshot.recovery.write.references.IdOwner;
import vaultsnapshot.recovery.write.references.ReferenceCheck;

/**
 * Makes the plan for one snapshot, in the steps that {@link #plan} lists. Each adds to the {@link
 * Findings}, and none writes.
 */
final class Planner {
  private final RecoveryRequest request;
  private final Engines older;
  private final LiveEngines liveEngines;
  private final Runnable onCompared;
  private final Findings findings;
  private final PausePlanner pausePlanner;
  private final OnlinePlanner online;

  Planner(
      RecoveryRequest typed,
      OpenSnapshot opened,
      Task<PresentCluster> cluster,
      IntConsumer progress)
      throws IOException {
    opened.namespace(typed.api().namespace()); // Explains if it doesn't exist.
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
    this.findings = new Findings(request, onCompared);
    this.pausePlanner =
        new PausePlanner(request, older, findings, Planner::isWritableByApi, cluster);
    this.online = new OnlinePlanner(request, older, liveEngines, findings);
  }

  RecoveryPlan plan() throws IOException, InterruptedException {
    Map<WantedPath, Route> routes = chooseRoutes();
    Map<WantedPath, String> absent = planWhatNeedsAPause(routes);
    // The API makes new IDs, and the pause writes old ones, so one run must not mix them.
    boolean pauses = !findings.pause().isEmpty() || request.may(Permission.EXACT);
    if (pauses) {
      planWhatAPauseMakesExact(routes);
    }
    absent.putAll(planOnline(routes));
    // An empty engine can still be moved back.
    absent.keySet().removeIf(path -> findings.decisions().containsKey(path.path()));
    requireUsedExclusions();
    checkRevocations(routes);
    return checkReferences(
        readIdentities(pauses), new SimilarPaths(older, request::show).suggest(absent));
  }

  /** Only the snapshot shows where a namespace ends, and how the server has stored a name. */
  private Selection spell(Selection typed) throws IOException {
    List<WantedPath> paths = typed.paths().stream().map(this::spell).toList();
    List<String> excluded =
        typed.excluded().stream().map(path -> spell(WantedPath.of(path)).path()).toList();
    Map<String, String> stored =
        new SimilarPaths(older, UnaryOperator.identity())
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

  private Map<WantedPath, Route> chooseRoutes() throws IOException, InterruptedException {
    Router router = new Router(request, older, new RunningCluster());
    Map<WantedPath, Route> routes = new LinkedHashMap<>();
    for (WantedPath path : request.selection().paths()) {
      routes.put(path, router.routeOf(path));
    }
    // A path that is absent or refused can be that of an engine.
    if (request.may(Permission.WHOLE)
        && !request.may(Permission.ONLY_REST)
        && routes.values().stream()
            .allMatch(
                route -> engineOf(route).isPresent() && !(route instanceof Route.WholeEngine))) {
      throw new ExplainedException(
          "--whole needs the path of an engine or login method, such as secret/. To recover single items, omit it.");
    }
    return routes;
  }

  /** Returns why the snapshot has nothing at some paths that don't go through the API. */
  private Map<WantedPath, String> planWhatNeedsAPause(Map<WantedPath, Route> routes)
      throws IOException, InterruptedException {
    Map<WantedPath, String> absent = new LinkedHashMap<>();
    Map<WantedPath, Engine> paths = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Route> route : routes.entrySet()) {
      switch (route.getValue()) {
        case Route.Refused(String reason) -> findings.refuse(route.getKey().path(), reason);
        case Route.Absent(String reason) -> absent.put(route.getKey(), reason);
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
        absent.put(
            path,
            "%s isn't in this snapshot. Type it as 'vault-snapshot diff' prints it, and a folder with a slash at its end."
                .formatted(request.show(path.path())));
      }
    });
    return absent;
  }

  /** Earlier releases printed the records of some engines with their names in the storage. */
  private static WantedPath respell(WantedPath path, Engine engine) {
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
  private Map<WantedPath, String> planOnline(Map<WantedPath, Route> routes)
      throws IOException, InterruptedException {
    Map<WantedPath, String> absent = new LinkedHashMap<>();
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
          "%s isn't in this snapshot. Check the spelling. If it is a folder, add a slash"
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
      List<IdentityPlanner> planners, Map<WantedPath, String> absent)
      throws IOException, InterruptedException {
    ClusterIds apiIds = new ApiIds(request.api(), liveEngines);
    Map<String, String> refusals = new HashMap<>();
    while (true) {
      Findings all = findings.copy();
      List<Wanted.EntityOrGroup> identities = new ArrayList<>();
      for (IdentityPlanner planner : planners) {
        identities.addAll(planner.plan(all, refusals.keySet()));
      }
      refusals.forEach(all::refuse);
      ReferenceCheck.Result result =
          ReferenceCheck.run(
              all.referencesOfWrites(),
              pausePlanner.ids,
              pausePlanner.hasReadCluster() ? Optional.empty() : Optional.of(apiIds),
              new ReferenceCheck.Wording(request::show, IdOwner::advice));
      if (result.refusals().isEmpty()) {
        result
            .deadReferences()
            .forEach((path, texts) -> all.amend(path, each -> each.failing(texts)));
        result
            .uncheckedReferences()
            .forEach((path, texts) -> all.amend(path, each -> each.losing(texts)));
        return build(all, online.build(all, identities), absent);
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
          String problem =
              "%s has revoked this CA since the snapshot, and no revocation is lifted. Clients that check will refuse its certificates, so have a new one signed."
                  .formatted(Printable.line(request.show(signer)));
          findings.amend(issuer.path().text(), each -> each.failing(List.of(problem)));
        });
  }

  private RecoveryPlan build(Findings all, OnlinePlan throughApi, Map<WantedPath, String> absent)
      throws IOException, InterruptedException {
    Map<String, Decision> shown = new TreeMap<>();
    Set<String> paused = new TreeSet<>();
    all.decisions()
        .forEach((path, decision) -> {
          shown.put(request.show(path), decision);
          if (decision.writes() && all.isInPause(path)) {
            paused.add(request.show(path));
          }
        });
    PauseContent pause = all.pause();
    return new RecoveryPlan(
        request,
        shown,
        all.same(),
        paused,
        all.pauseReplacesApi(),
        findAccessChanges(all, pause),
        throughApi,
        pause,
        findRepairs(),
        pause.isEmpty() ? Map.of() : findObstacles(all, pause),
        absent);
  }

  private List<Wanted.Repair> findRepairs() throws IOException, InterruptedException {
    List<Engine> engines =
        request.selection().paths().stream()
            .filter(path -> !path.isCopy())
            .flatMap(path -> older.owning(path.path()).stream())
            .distinct()
            .toList();
    Optional<Engines> fresh =
        pausePlanner.hasReadCluster()
            ? Optional.of(pausePlanner.presentEngines())
            : Optional.empty();
    return new Repairs(
            older,
            liveEngines,
            fresh,
            (_, item) -> request.selection().contains(item.path().text()),
            _ -> false)
        .find(engines);
  }

  private AccessChanges findAccessChanges(Findings all, PauseContent pause)
      throws IOException, InterruptedException {
    return AccessChanges.of(
            all.decisions().keySet().stream().filter(all::writes).toList(),
            List.of(older),
            namespace ->
                pausePlanner.hasReadCluster() || request.may(Permission.EXACT)
                    ? PolicyHolders.in(pausePlanner.presentEngines(), namespace)
                    : LiveHolders.read(request.api().in(namespace)),
            pause.secretIdsFrom(older),
            request::show)
        .withUnknownRecords(pause.recreatedUnknownRecords());
  }

  private Map<String, String> findObstacles(Findings all, PauseContent content)
      throws IOException, InterruptedException {
    // A login method is moved back to its old path, or gives way to the one that had its path.
    Predicate<Engine> losesTokens =
        method -> all.writes(older.byUuid(method.uuid()).orElse(method).fullPath());
    Predicate<String> isReplaced =
        path ->
            Optional.ofNullable(all.decisions().get(path))
                .filter(decision -> decision.action() == Decision.Action.REPLACE)
                .isPresent();
    PresentCluster cluster = pausePlanner.present();
    return Obstacles.find(
        cluster,
        content,
        request.api().namespace(),
        new OwnToken(cluster, content.identities(), losesTokens),
        isReplaced);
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
    public boolean isMovedOrHasData(Engine engine) throws IOException, InterruptedException {
      Engines present = pausePlanner.presentEngines();
      Optional<Engine> now = present.byUuid(engine.uuid());
      return now.isPresent()
          && (!now.get().fullPath().equals(engine.fullPath())
              || !present.home(now.get()).isEmpty(now.get().mount()));
    }
  }
}
