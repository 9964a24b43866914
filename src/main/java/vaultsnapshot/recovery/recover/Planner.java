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
import java.util.function.IntConsumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.Route.PauseAlternative;
import vaultsnapshot.recovery.recover.online.ApiIds;
import vaultsnapshot.recovery.recover.online.ApiKind;
import vaultsnapshot.recovery.recover.online.OnlinePlanner;
import vaultsnapshot.recovery.recover.online.item.LiveEngines;
import vaultsnapshot.recovery.recover.paused.PauseContent;
import vaultsnapshot.recovery.recover.paused.PresentCluster;
import vaultsnapshot.recovery.recover.paused.RestoredMount;
import vaultsnapshot.recovery.recover.plan.Decision;
import vaultsnapshot.recovery.recover.plan.Decisions;
import vaultsnapshot.recovery.recover.plan.Matches;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.plan.Selection;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.recover.records.OwnToken;
import vaultsnapshot.recovery.recover.records.PausePlanner;
import vaultsnapshot.recovery.recover.references.ClusterIds;
import vaultsnapshot.recovery.recover.references.ReferenceCheck;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;

/** Makes the plan for one snapshot, in the steps that {@link #plan} lists. It writes nothing. */
final class Planner {
  private final RecoveryRequest request;
  private final Engines snapshot;
  private final LiveEngines liveEngines;
  private final Decisions decisions;
  private final Matches matches = new Matches();
  private final PausePlanner pausePlanner;
  private final OnlinePlanner online;
  private final Map<WantedPath, Route> routes = new LinkedHashMap<>();
  private final Map<WantedPath, String> absent = new LinkedHashMap<>();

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
    this.decisions = new Decisions(request, progress);
    this.pausePlanner =
        new PausePlanner(request, snapshot, decisions, matches, Planner::isWritableByApi, cluster);
    this.online =
        new OnlinePlanner(
            request, snapshot, liveEngines, decisions, matches, pausePlanner::hasCompared);
  }

  RecoveryPlan plan() throws IOException, InterruptedException {
    chooseRoutes();
    planWhatNeedsAPause();
    // The API makes new IDs, and the pause writes old ones, so one run must not mix them.
    if (pausePlanner.hasWork() || request.may(Permission.EXACT)) {
      planWhatAPauseMakesExact();
    }
    planOnline();
    requireUsedExclusions();
    checkReferences();
    checkRevocations();
    return build();
  }

  /** Only the snapshot shows where a namespace ends, and so whether a path is that of an engine. */
  private Selection spell(Selection typed) {
    return new Selection(
        typed.paths().stream().map(this::spell).toList(),
        typed.excluded().stream().map(path -> spell(WantedPath.of(path)).path()).toList());
  }

  private WantedPath spell(WantedPath typed) {
    String namespace = snapshot.namespaceOf(typed.path());
    WantedPath path = typed.spelledIn(namespace.isEmpty() ? "" : namespace + "/");
    Optional<Engine> engine = snapshot.owning(path.path());
    return engine.isPresent() && Router.isEngine(path, engine.get()) ? path.asFolder() : path;
  }

  private static boolean isWritableByApi(Engine engine, RecordName record) {
    return record.path().startsWith(engine.fullPath())
        && ApiKind.of(engine.mount()).filter(kind -> kind.owns(record.itemName())).isPresent();
  }

  private void chooseRoutes() throws IOException, InterruptedException {
    Router router = new Router(request, snapshot, new RunningCluster());
    for (WantedPath path : request.selection().paths()) {
      Route route = router.routeOf(path);
      routes.put(path, route);
      switch (route) {
        case Route.Refused(String reason) -> decisions.refuse(path.path(), reason);
        case Route.Absent(String reason) -> absent.put(path, reason);
        default -> {}
      }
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
  }

  private void planWhatNeedsAPause() throws IOException, InterruptedException {
    for (Route route : routes.values()) {
      if (route instanceof Route.WholeEngine(Engine engine)) {
        pausePlanner.planWhole(engine);
      }
    }
    Map<WantedPath, Engine> paths = new LinkedHashMap<>();
    routes.forEach((path, route) -> {
      if (route instanceof Route.Records(Engine engine) && !pausePlanner.isWhole(engine)) {
        paths.put(path, engine);
      }
    });
    if (paths.isEmpty()) {
      return;
    }
    pausePlanner.planRecords(paths);
    // Earlier releases printed the records of some engines with their names in the storage.
    Map<WantedPath, WantedPath> respelled = new LinkedHashMap<>();
    Map<WantedPath, Engine> retried = new LinkedHashMap<>();
    paths.forEach((path, engine) -> {
      if (!matches.isFound(path)) {
        String name = path.path().substring(engine.fullPath().length());
        WantedPath other =
            WantedPath.of(engine.fullPath() + ItemTable.apiPathOf(engine.mount(), name));
        respelled.put(path, other);
        if (!other.equals(path)) {
          retried.put(other, engine);
        }
      }
    });
    if (!retried.isEmpty()) {
      pausePlanner.planRecords(retried);
    }
    respelled.forEach((path, other) -> {
      if (!matches.isFound(other)) {
        absent.put(
            path,
            "%s isn't in this snapshot. Type it as 'vault-snapshot diff' prints it, and a folder with a slash at its end."
                .formatted(request.show(path.path())));
      }
    });
  }

  private void planWhatAPauseMakesExact() throws IOException, InterruptedException {
    Map<WantedPath, Engine> paths = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Route> route : routes.entrySet()) {
      if (route.getValue() instanceof Route.Online(Engine engine, PauseAlternative alternative)) {
        if (alternative == PauseAlternative.WHOLE
            || alternative == PauseAlternative.WHOLE_OR_RECORDS) {
          pausePlanner.planWholeIfDisabled(engine);
        }
        if (alternative == PauseAlternative.RECORDS
            || alternative == PauseAlternative.WHOLE_OR_RECORDS) {
          paths.put(route.getKey(), engine);
        }
      }
    }
    paths.values().removeIf(pausePlanner::isWhole);
    pausePlanner.planWhereApiIsNotExact(paths);
  }

  private void planOnline() throws IOException, InterruptedException {
    Map<String, List<WantedPath>> byEngine = new LinkedHashMap<>();
    for (Map.Entry<WantedPath, Route> route : routes.entrySet()) {
      WantedPath path = route.getKey();
      Optional<Engine> engine =
          engineOf(route.getValue()).filter(owner -> !pausePlanner.isWhole(owner));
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
    // An empty engine can still be moved back.
    absent.keySet().removeIf(path -> decisions.all().containsKey(path.path()));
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
  private void requireUsedExclusions() throws InvalidInputException {
    Optional<String> unused = matches.findUnusedExclusion(request.selection());
    if (unused.isPresent()) {
      throw new InvalidInputException(
          "--exclude",
          "%s isn't in this snapshot. Check the spelling. If it is a folder, add a slash"
              .formatted(Printable.line(request.show(unused.get()))));
    }
  }

  private void checkReferences() throws IOException, InterruptedException {
    ClusterIds apiIds = new ApiIds(request.api(), liveEngines);
    while (true) {
      if (pausePlanner.refuseDuplicates()) {
        continue;
      }
      if (decisions.references().isEmpty()) {
        return;
      }
      ReferenceCheck.Result result =
          ReferenceCheck.run(
              decisions.references(),
              pausePlanner.oldIds(),
              pausePlanner.hasReadCluster() ? pausePlanner.presentIds() : apiIds,
              request::show);
      if (result.refusals().isEmpty()) {
        result
            .deadReferences()
            .forEach((path, texts) -> decisions.amend(path, item -> item.failing(texts)));
        result
            .uncheckedReferences()
            .forEach((path, texts) -> decisions.amend(path, item -> item.losing(texts)));
        return;
      }
      result.refusals().forEach(decisions::refuse);
    }
  }

  private void checkRevocations() throws IOException, InterruptedException {
    Map<String, Engine> engines = new HashMap<>();
    routes
        .values()
        .forEach(route -> engineOf(route).ifPresent(engine -> engines.put(engine.uuid(), engine)));
    StoredIssuers.findRevoked(snapshot, engines.values(), request.selection(), liveEngines)
        .forEach((path, signer) -> {
          String problem =
              "%s has revoked this CA since the snapshot, and no revocation is lifted. Clients that check will refuse its certificates, so have a new one signed."
                  .formatted(Printable.line(request.show(signer)));
          decisions.amend(path, item -> item.failing(List.of(problem)));
        });
  }

  private RecoveryPlan build() throws IOException, InterruptedException {
    PauseContent content = pausePlanner.content();
    Map<String, String> obstacles = new TreeMap<>();
    pausePlanner.obstacles().forEach((path, reason) -> obstacles.put(request.show(path), reason));
    if (!content.isEmpty()) {
      JsonObject token = request.api().in("").read("auth/token/lookup-self").orElse(Json.of());
      OwnToken.findDanger(
              token, snapshot, pausePlanner.presentEngines(), content.identities(), decisions.all())
          .ifPresent(danger -> obstacles.put("Your token", danger));
      for (Engine engine : content.engines()) {
        RestoredMount.findMissingPlugin(pausePlanner.present().target().plugins(), engine.mount())
            .ifPresent(reason ->
                obstacles.merge(
                    request.show(engine.fullPath()), reason, (one, other) -> one + "\n" + other));
      }
    }
    Map<String, Decision> shown = new TreeMap<>();
    Set<String> paused = new TreeSet<>();
    decisions
        .all()
        .forEach((path, decision) -> {
          shown.put(request.show(path), decision);
          if (decision.writes() && pausePlanner.hasCompared(path)) {
            paused.add(request.show(path));
          }
        });
    return new RecoveryPlan(
        request,
        shown,
        decisions.same(),
        paused,
        pausePlanner.replacesApi(),
        online.build(),
        content,
        obstacles,
        absent);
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
