package vaultsnapshot.recovery.recover;

import com.google.gson.JsonObject;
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
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.Route.PauseAlternative;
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
import vaultsnapshot.recovery.recover.records.PausePart;
import vaultsnapshot.recovery.recover.records.PausePlanner;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.write.OwnToken;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.pause.RestoredMount;
import vaultsnapshot.recovery.write.references.ClusterIds;
import vaultsnapshot.recovery.write.references.IdOwner;
import vaultsnapshot.recovery.write.references.ReferenceChange;
import vaultsnapshot.recovery.write.references.ReferenceCheck;

/**
 * Makes the plan for one snapshot, in the steps that {@link #plan} lists. Each step returns what it
 * has found, and none writes.
 */
final class Planner {
  private final RecoveryRequest request;
  private final Engines snapshot;
  private final LiveEngines liveEngines;
  private final Runnable onCompared;
  private final PausePlanner pausePlanner;

  Planner(
      RecoveryRequest typed, OpenSnapshot older, Task<PresentCluster> cluster, IntConsumer progress)
      throws IOException {
    older.namespace(typed.api().namespace()); // Explains if it doesn't exist.
    this.snapshot = new Engines(older);
    this.request =
        new RecoveryRequest(
            typed.api(),
            spell(typed.selection()),
            spell(typed.oldCredentials()),
            typed.version(),
            typed.permissions());
    this.liveEngines = new LiveEngines(request.api());
    AtomicInteger compared = new AtomicInteger();
    this.onCompared = () -> progress.accept(compared.incrementAndGet());
    this.pausePlanner =
        new PausePlanner(request, snapshot, onCompared, Planner::isWritableByApi, cluster);
  }

  RecoveryPlan plan() throws IOException, InterruptedException {
    Map<WantedPath, Route> routes = chooseRoutes();
    PausePart needed = planWhatNeedsAPause(routes);
    // The API makes new IDs, and the pause writes old ones, so one run must not mix them.
    boolean pauses = needed.hasWork() || request.may(Permission.EXACT);
    PausePart pause = pauses ? planWhatAPauseMakesExact(routes, needed) : needed;
    OnlinePlanner online =
        new OnlinePlanner(
            request,
            snapshot,
            liveEngines,
            pause.findings(),
            onCompared,
            pause.compared()::contains);
    Map<WantedPath, String> absentOnline = planOnline(routes, pause, online);
    Findings compared = refusalsOf(routes).plus(pause.findings()).plus(online.findings());
    requireUsedExclusions(compared);
    Findings checked = checkRevocations(routes, checkReferences(compared, pause));

    Map<WantedPath, String> absent = findAbsent(routes, needed);
    absent.putAll(absentOnline);
    // An empty engine can still be moved back.
    absent.keySet().removeIf(path -> compared.decisions().containsKey(path.path()));
    return build(
        checked, pause, online.build(checked), SimilarPaths.suggest(absent, snapshot, request));
  }

  /** Only the snapshot shows where a namespace ends, and so whether a path is that of an engine. */
  private Selection spell(Selection typed) {
    return new Selection(
        typed.paths().stream().map(this::spell).toList(),
        typed.excluded().stream().map(path -> spell(WantedPath.of(path)).path()).toList());
  }

  private WantedPath spell(WantedPath typed) {
    String namespace = snapshot.namespaceOf(typed.path());
    WantedPath path = typed.spelledIn(FullPath.prefixOf(namespace));
    Optional<Engine> engine = snapshot.owning(path.path());
    return engine.isPresent() && Router.isEngine(path, engine.get()) ? path.asFolder() : path;
  }

  private static boolean isWritableByApi(Engine engine, RecordName record) {
    return record.path().startsWith(engine.fullPath())
        && ApiKind.of(engine.mount()).filter(kind -> kind.owns(record.itemName())).isPresent();
  }

  private Map<WantedPath, Route> chooseRoutes() throws IOException, InterruptedException {
    Router router = new Router(request, snapshot, new RunningCluster());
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

  private static Findings refusalsOf(Map<WantedPath, Route> routes) {
    Map<String, String> reasons = new HashMap<>();
    routes.forEach((path, route) -> {
      if (route instanceof Route.Refused(String reason)) {
        reasons.put(path.path(), reason);
      }
    });
    return Findings.NONE.refusing(reasons);
  }

  private PausePart planWhatNeedsAPause(Map<WantedPath, Route> routes)
      throws IOException, InterruptedException {
    PausePart whole =
        pausePlanner.planWhole(
            routes.values().stream()
                .filter(Route.WholeEngine.class::isInstance)
                .flatMap(route -> engineOf(route).stream())
                .toList());
    Map<WantedPath, Engine> paths = pathsOfRecords(routes, whole);
    PausePart asTyped = pausePlanner.planRecords(paths, whole);
    Map<WantedPath, Engine> retried = new LinkedHashMap<>();
    paths.forEach((path, engine) -> {
      if (!asTyped.findings().isFound(path) && !respell(path, engine).equals(path)) {
        retried.put(respell(path, engine), engine);
      }
    });
    return pausePlanner.planRecords(retried, asTyped);
  }

  private static Map<WantedPath, Engine> pathsOfRecords(
      Map<WantedPath, Route> routes, PausePart pause) {
    Map<WantedPath, Engine> paths = new LinkedHashMap<>();
    routes.forEach((path, route) -> {
      if (route instanceof Route.Records(Engine engine) && !pause.isWhole(engine)) {
        paths.put(path, engine);
      }
    });
    return paths;
  }

  /** Earlier releases printed the records of some engines with their names in the storage. */
  private static WantedPath respell(WantedPath path, Engine engine) {
    String name = path.path().substring(engine.fullPath().length());
    return WantedPath.of(engine.fullPath() + ItemTable.apiPathOf(engine.mount(), name));
  }

  /** Returns why the snapshot has nothing at some paths that don't go through the API. */
  private Map<WantedPath, String> findAbsent(Map<WantedPath, Route> routes, PausePart pause) {
    Map<WantedPath, String> absent = new LinkedHashMap<>();
    routes.forEach((path, route) -> {
      if (route instanceof Route.Absent(String reason)) {
        absent.put(path, reason);
      }
    });
    pathsOfRecords(routes, pause)
        .forEach((path, engine) -> {
          if (!pause.findings().isFound(path) && !pause.findings().isFound(respell(path, engine))) {
            absent.put(
                path,
                "%s isn't in this snapshot. Type it as 'vault-snapshot diff' prints it, and a folder with a slash at its end."
                    .formatted(request.show(path.path())));
          }
        });
    return absent;
  }

  private PausePart planWhatAPauseMakesExact(Map<WantedPath, Route> routes, PausePart needed)
      throws IOException, InterruptedException {
    List<Engine> engines = new ArrayList<>();
    Map<WantedPath, Engine> paths = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Route> route : routes.entrySet()) {
      if (route.getValue() instanceof Route.Online(Engine engine, PauseAlternative alternative)) {
        if (alternative == PauseAlternative.WHOLE
            || alternative == PauseAlternative.WHOLE_OR_RECORDS) {
          engines.add(engine);
        }
        if (alternative == PauseAlternative.RECORDS
            || alternative == PauseAlternative.WHOLE_OR_RECORDS) {
          paths.put(route.getKey(), engine);
        }
      }
    }
    PausePart withEngines = pausePlanner.planWholeIfDisabled(engines, needed);
    paths.values().removeIf(withEngines::isWhole);
    return pausePlanner.planWhereApiIsNotExact(paths, withEngines);
  }

  /** Returns why the snapshot has nothing at some paths. */
  private Map<WantedPath, String> planOnline(
      Map<WantedPath, Route> routes, PausePart pause, OnlinePlanner online)
      throws IOException, InterruptedException {
    Map<WantedPath, String> absent = new LinkedHashMap<>();
    Map<String, List<WantedPath>> byEngine = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Route> route : routes.entrySet()) {
      WantedPath path = route.getKey();
      Optional<Engine> engine = engineOf(route.getValue()).filter(owner -> !pause.isWhole(owner));
      if (engine.isEmpty()) {
        continue;
      }
      if (Router.isEngine(path, engine.get())
          && !path.isCopy()
          && engine.get().mount().hasUserData()) {
        online.planMove(engine.get());
      }
      if (route.getValue() instanceof Route.Online && !path.onlyPlace()) {
        byEngine.computeIfAbsent(engine.get().fullPath(), _ -> new ArrayList<>()).add(path);
      }
    }
    for (Map.Entry<String, List<WantedPath>> paths : byEngine.entrySet()) {
      absent.putAll(online.plan(snapshot.owning(paths.getKey()).orElseThrow(), paths.getValue()));
    }
    return absent;
  }

  private static Optional<Engine> engineOf(Route route) {
    return switch (route) {
      case Route.Online(Engine engine, PauseAlternative _) -> Optional.of(engine);
      case Route.Records(Engine engine) -> Optional.of(engine);
      case Route.WholeEngine(Engine engine) -> Optional.of(engine);
      case Route.Refused _, Route.Absent _ -> Optional.empty();
    };
  }

  /** After a typing error, the command would replace exactly what the user wants to keep. */
  private void requireUsedExclusions(Findings findings) throws InvalidInputException {
    Optional<String> unused = findings.findUnusedExclusion(request.selection());
    if (unused.isPresent()) {
      throw new InvalidInputException(
          "--exclude",
          "%s isn't in this snapshot. Check the spelling. If it is a folder, add a slash"
              .formatted(Printable.line(request.show(unused.get()))));
    }
  }

  /** A refusal can kill further references, so each one starts the check again. */
  private Findings checkReferences(Findings planned, PausePart pause)
      throws IOException, InterruptedException {
    ClusterIds apiIds = new ApiIds(request.api(), liveEngines);
    Findings findings = planned;
    while (true) {
      Map<String, String> refusals = pause.findDuplicates(findings);
      if (refusals.isEmpty()) {
        Map<String, ReferenceChange> changes = findings.referencesOfWrites();
        if (changes.isEmpty()) {
          return findings;
        }
        ReferenceCheck.Result result =
            ReferenceCheck.run(
                changes,
                pausePlanner.oldIds(),
                pausePlanner.hasReadCluster() ? pausePlanner.presentIds() : apiIds,
                new ReferenceCheck.Wording(request::show, IdOwner::advice));
        if (result.refusals().isEmpty()) {
          return findings
              .amending(result.deadReferences(), Difference::failing)
              .amending(result.uncheckedReferences(), Difference::losing);
        }
        refusals = result.refusals();
      }
      findings = findings.refusing(refusals);
    }
  }

  private Findings checkRevocations(Map<WantedPath, Route> routes, Findings findings)
      throws IOException, InterruptedException {
    Map<String, Engine> engines = new HashMap<>();
    routes
        .values()
        .forEach(route -> engineOf(route).ifPresent(engine -> engines.put(engine.uuid(), engine)));
    Map<String, List<String>> problems = new HashMap<>();
    StoredIssuers.findRevoked(snapshot, engines.values(), request.selection(), liveEngines)
        .forEach((path, signer) ->
            problems.put(
                path,
                List.of(
                    "%s has revoked this CA since the snapshot, and no revocation is lifted. Clients that check will refuse its certificates, so have a new one signed."
                        .formatted(Printable.line(request.show(signer))))));
    return findings.amending(problems, Difference::failing);
  }

  private RecoveryPlan build(
      Findings findings, PausePart pause, OnlinePlan online, Map<WantedPath, String> absent)
      throws IOException, InterruptedException {
    PauseContent content = pause.content(findings);
    Map<String, Decision> shown = new TreeMap<>();
    Set<String> paused = new TreeSet<>();
    findings
        .decisions()
        .forEach((path, decision) -> {
          shown.put(request.show(path), decision);
          if (decision.writes() && pause.compared().contains(path)) {
            paused.add(request.show(path));
          }
        });
    return new RecoveryPlan(
        request,
        shown,
        findings.same(),
        paused,
        pause.insteadOfApi().stream().anyMatch(findings::writes),
        online,
        content,
        findObstacles(findings, pause, content),
        absent);
  }

  private Map<String, String> findObstacles(
      Findings findings, PausePart pause, PauseContent content)
      throws IOException, InterruptedException {
    Map<String, String> obstacles = new TreeMap<>();
    pause.obstacles().forEach((path, reason) -> obstacles.put(request.show(path), reason));
    if (content.isEmpty()) {
      return obstacles;
    }
    // A login method is moved back to its old path, or gives way to the one that had its path.
    Predicate<Engine> losesTokens =
        method -> findings.writes(snapshot.byUuid(method.uuid()).orElse(method).fullPath());
    Predicate<String> isReplaced =
        policy ->
            Optional.ofNullable(findings.decisions().get("sys/policies/acl/" + policy))
                .filter(decision -> decision.action() == Decision.Action.REPLACE)
                .isPresent();
    JsonObject token = request.api().in("").read("auth/token/lookup-self").orElse(Json.of());
    new OwnToken(token, pausePlanner.presentEngines(), content.identities(), losesTokens)
        .findDanger(isReplaced)
        .ifPresent(danger -> obstacles.put("Your token", danger));
    for (Engine engine : content.engines()) {
      RestoredMount.findMissingPlugin(pausePlanner.present().target().plugins(), engine.mount())
          .ifPresent(reason ->
              obstacles.merge(
                  request.show(engine.fullPath()), reason, (one, other) -> one + "\n" + other));
    }
    return obstacles;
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
