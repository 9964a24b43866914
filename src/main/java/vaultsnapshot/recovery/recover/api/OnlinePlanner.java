package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.write.api.Item;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.api.MountSettings;
import vaultsnapshot.recovery.write.api.Policies;
import vaultsnapshot.recovery.write.api.SecretLimits;

/**
 * Plans the items that come back through the API. For each engine, it finds the live engine that
 * gets them, reads the wanted ones from the snapshot, and compares each with the cluster.
 */
public final class OnlinePlanner {

  private final RecoveryRequest request;
  private final Engines older;
  private final LiveEngines liveEngines;
  private final Findings findings;
  private final RecoverComparedPaths coverage;
  private final Set<Note> notices = new LinkedHashSet<>();
  private final List<Skip> skipped = new ArrayList<>();
  private final OnlineSteps steps = new OnlineSteps();
  private final Map<Engine, Set<String>> wantedIdentities = new LinkedHashMap<>();

  public OnlinePlanner(
      RecoveryRequest request, Engines older, LiveEngines liveEngines, Findings findings) {
    this.request = request;
    this.older = older;
    this.liveEngines = liveEngines;
    this.findings = findings;
    this.coverage = new RecoverComparedPaths(older, liveEngines, findings);
  }

  /**
   * Plans all wanted paths of one engine.
   *
   * @return why the snapshot has nothing at some of them
   */
  public Map<WantedPath, List<Note>> plan(Engine engine, List<WantedPath> typed)
      throws IOException, InterruptedException {
    LiveEngine live = destination(engine, typed.getFirst());
    if (!live.accepts(engine.mount())) {
      throw new ExplainedException(
          "Can't recover into a different type of mount: %s was in %s, but %s is %s now. Use --to to recover into a mount of the original type. Or disable the current mount, which deletes all its data, and retry."
              .formatted(
                  request.show(typed.getFirst().path()),
                  engine.mount().kind(),
                  request.show(live.fullPath()),
                  live.kind()));
    }
    List<WantedPath> paths = typed.stream().map(path -> withTargetIn(live, path)).toList();
    Map<WantedPath, List<Note>> absent = new EngineSearch(engine, live, paths).run();
    // As for 'vault kv get', a blank or a slash at the end counts only if the snapshot has such a
    // path.
    Map<WantedPath, WantedPath> stripped = new LinkedHashMap<>();
    for (WantedPath path : absent.keySet()) {
      if (!path.equals(path.stripped()) && path.stripped().path().startsWith(engine.fullPath())) {
        stripped.put(path, withTargetIn(live, path.stripped()));
      }
    }
    List<WantedPath> retried =
        stripped.values().stream().filter(path -> !findings.isFound(path)).toList();
    if (!retried.isEmpty()) {
      new EngineSearch(engine, live, retried).compareAll();
    }
    absent
        .keySet()
        .removeIf(path -> stripped.containsKey(path) && findings.isFound(stripped.get(path)));
    return absent;
  }

  /** Plans to move an engine back to its old path. */
  public void planMove(Engine engine) throws IOException, InterruptedException {
    Optional<LiveEngine> live = liveEngines.find(engine);
    if (live.isEmpty()
        || live.get().fullPath().equals(engine.fullPath())
        || request.selection().excludes(engine.fullPath())) {
      return;
    }
    MovedEngine moved = new MovedEngine(request, engine);
    findings.compare(engine.fullPath(), moved::compare, false);
    steps.add(Phase.MOVES, live.get().api().namespace(), engine.fullPath(), moved::compare);
  }

  /** Plans the settings of an engine or login method that {@code vault secrets tune} changes. */
  public void planTuning(Engine engine) throws IOException, InterruptedException {
    String path = engine.tuningPath().text();
    Item item = MountSettings.ofTuning(engine, request.api().in(engine.namespace()));
    Task<LiveComparison> compare = () -> item.comparer().compare(item.name());
    if (request.selection().contains(path) || request.selection().excludes(path)) {
      return; // It is an item of sys/ too.
    }
    if (liveEngines.find(engine).isPresent()) {
      findings.compare(path, compare, false);
      steps.add(Phase.DATA, engine.namespace(), path, compare);
    } else if (liveEngines.atPathOf(engine).isEmpty()) {
      findings.add(
          path,
          Difference.SAME.losing(List.of(Omission.UNREADABLE_TUNING.note())),
          false,
          ReferenceChange.NONE);
    }
  }

  /** The value of {@code --to} can be an engine without its slash. */
  private static WantedPath withTargetIn(LiveEngine live, WantedPath path) {
    return path.isCopy() && live.fullPath().equals(path.target() + "/")
        ? WantedPath.of(path.path(), Optional.of(live.fullPath()))
        : path;
  }

  /** Returns the engine that gets the items. It may have to be enabled again. */
  private LiveEngine destination(Engine engine, WantedPath first)
      throws IOException, InterruptedException {
    DataApi api = request.api().in(engine.namespace());
    Mount mount = engine.mount();
    if (!mount.hasUserData()) {
      // Every cluster has it, also if the token may use only a part of it.
      if (!first.target().startsWith(engine.fullPath())) {
        throw new InvalidInputException("--to must begin with " + request.show(engine.fullPath()));
      }
      return new LiveEngine(api, mount.path(), mount.description(), true);
    }
    if (!first.isCopy()) {
      return liveEngines
          .findOrSuccessor(engine)
          .orElse(new LiveEngine(api, mount.path(), mount.description(), false));
    }
    String target = first.target().substring(engine.namespacePrefix().length());
    Optional<LiveEngine> live = LiveEngine.find(api, target);
    if (live.isPresent()) {
      return live.get();
    }
    if (first.path().equals(engine.fullPath())) {
      return new LiveEngine(api, target, mount.description(), false);
    }
    throw new ExplainedException(
        "Vault has no secrets engine for %s. Enable one, or use --to with a full path in an existing mount."
            .formatted(target));
  }

  /**
   * Returns the paths of the wanted entities, groups and local aliases. The merge decides about
   * them.
   */
  public Map<Engine, Set<String>> wantedIdentities() {
    return wantedIdentities;
  }

  public OnlineSteps steps() {
    return steps;
  }

  public ComparedPaths coverage() {
    return coverage;
  }

  /** Returns the caveats of the engines that get items. */
  public List<Note> notices(Findings all) {
    return notices.stream()
        .filter(notice -> all.writesIn(notice.paths().getFirst().text()))
        .toList();
  }

  /** Returns what the requested paths contain, but isn't compared. */
  public List<Skip> skipped() {
    return skipped;
  }

  /** Reads the items of one engine once, however many paths name them. */
  private final class EngineSearch {
    private final Engine engine;
    private final LiveEngine live;
    private final ApiKind kind;
    private final Selection selection;
    private final OnlineEngine source;
    private final ApiItems items;

    /** The keys of its items that differ, and are to be written. */
    private final Set<String> written = ConcurrentHashMap.newKeySet();

    EngineSearch(Engine engine, LiveEngine live, List<WantedPath> paths)
        throws IOException, InterruptedException {
      this.engine = engine;
      this.live = live;
      this.kind = ApiKind.of(engine.mount()).orElseThrow();
      this.selection = request.selection().with(paths);
      this.source =
          new OnlineEngine(
              request, older, engine, live, selection, this::wants, findings::isWithheld);
      this.items = kind.itemsOf(source);
    }

    private boolean wants(String path) {
      boolean isWanted = findings.wants(selection, path);

      if (isWanted && kind == ApiKind.IDENTITY) {
        wantedIdentities.computeIfAbsent(engine, _ -> new HashSet<>()).add(path);
      }
      if (isWanted && (findings.isInPause(path) || kind == ApiKind.IDENTITY)) {
        findings.markFound(selection, path);
        return false;
      }
      return isWanted;
    }

    Map<WantedPath, List<Note>> run() throws IOException, InterruptedException {
      compareAll();
      List<WantedPath> absent =
          selection.paths().stream().filter(path -> !findings.isFound(path)).toList();
      Map<String, Note> reasons = items.explainAbsence(absent.stream().map(this::nameOf).toList());
      Map<WantedPath, List<Note>> explained = new LinkedHashMap<>();
      for (WantedPath path : absent) {
        Note reason = reasons.get(nameOf(path));
        explained.put(path, List.of(reason != null ? reason : explainAbsence(path)));
      }
      return explained;
    }

    private String nameOf(WantedPath path) {
      return path.path().substring(engine.fullPath().length());
    }

    private Note explainAbsence(WantedPath path) throws ExplainedException {
      String shown = request.show(path.path());
      // People know a mount by the path that enables it, under which only its tuning is an item.
      if (findings.isFolder(path)
          && kind == ApiKind.SYSTEM
          && nameOf(path).matches("(mounts|auth)/.+")) {
        throw new ExplainedException(
            "A mount can't be recovered by its sys/ path. To recover this mount, use its own path: "
                + Printable.shellWord(
                    request.show(
                        engine.namespacePrefix()
                            + nameOf(path).replaceFirst("^mounts/", "")
                            + "/")));
      }
      if (findings.isFolder(path)) {
        throw new ExplainedException(
            "This path is not an item, but has items under it. To recover all of them, use "
                + Printable.shellWord(shown + "/"));
      }
      return Problem.NOT_IN_SNAPSHOT.note();
    }

    void compareAll() throws IOException, InterruptedException {
      readItems(
          item -> findings.markFound(selection, engine.fullPath() + item.name()), this::compare);
      items
          .deleted()
          .forEach(name ->
              skipped.add(
                  new Skip(
                      engine.path().resolve(name),
                      Skip.Category.OMITTED,
                      Reason.ALREADY_DELETED.note())));
      List<Item> settings = wantedSettings();
      if (selection.paths().stream().noneMatch(findings::isFound)) {
        return;
      }
      for (Item item : settings) {
        compare(item);
      }
      noteEngine();
      steps.add(
          kind == ApiKind.SYSTEM ? Phase.SYSTEM : Phase.DATA,
          live.api().namespace(),
          written,
          (writer, action) -> readAgain(settings, writer, action));
    }

    private void readAgain(List<Item> settings, StepWriter writer, OnlineSteps.Action action)
        throws IOException, InterruptedException {
      if (live.exists() && engine.mount().hasUserData()) {
        live.requireUnchanged();
      }
      for (Item item : settings) {
        run(action, item);
        if (SecretLimits.areAmong(findings.differenceOf(pathOf(item)).fields())
            && writer.isBlockedBy(Findings.pathOf(pathOf(item)))) {
          return;
        }
      }
      items.requirePlannedSettings();
      // An imported CA may do anything until its settings are written, so no role may use it
      // before.
      List<FullPath> issuers =
          written.stream()
              .filter(key -> kind == ApiKind.PKI && key.startsWith(live.fullPath() + "issuer/"))
              .map(Findings::pathOf)
              .toList();
      readItems(
          _ -> {},
          item -> {
            if (!item.name().startsWith("roles/")
                || issuers.stream().noneMatch(writer::isBlockedBy)) {
              run(action, item);
            }
          });
    }

    /**
     * @param first runs on this thread
     * @param then runs for several items at a time, unless they need each other
     */
    private void readItems(Consumer<Item> first, Receiver<Item> then)
        throws IOException, InterruptedException {
      List<Item> last = new ArrayList<>();
      ParallelCalls.run(
          live.api().sender()::concurrency,
          calls ->
              items.read(item -> {
                first.accept(item);
                if (items.areOrdered()) {
                  then.accept(item);
                } else if (items.disturbsOthers(item)) {
                  last.add(item);
                } else {
                  calls.add(() -> then.accept(item));
                }
              }));
      for (Item item : last) {
        then.accept(item);
      }
    }

    /** An engine that is enabled again gets its settings, also if only one secret is wanted. */
    private List<Item> wantedSettings() throws IOException, InterruptedException {
      List<Item> wanted = new ArrayList<>();
      boolean isWholeEngine = source.typedNames().contains("") && source.targetOf("").isEmpty();
      if (engine.mount().hasUserData()
          && (isWholeEngine || !live.exists())
          && !selection.excludes(engine.fullPath())) {
        wanted.add(MountSettings.ofEngine(engine.mount(), live));
      }
      for (Item item : items.settings()) {
        String path = engine.fullPath() + item.name();
        boolean isWanted = findings.wants(selection, path) && !findings.isInPause(path);
        if (isWanted) {
          // An engine that has nothing but settings counts as empty.
          selection.pathsOf(path).stream()
              .filter(typed -> !nameOf(typed).isEmpty())
              .forEach(findings::markFound);
        }
        if (source.targetOf(item.name()).equals(item.name())
            && (isWanted || (!live.exists() && !selection.excludes(path)))) {
          wanted.add(item);
        } else if (live.exists() && !findings.isInPause(path) && item.suffix().isEmpty()) {
          coverage.addUnrequested(
              live.fullPath() + item.name(), () -> item.comparer().compare(item.name()));
        }
      }
      return wanted;
    }

    private String pathOf(Item item) {
      return live.fullPath() + source.targetOf(item.name()) + item.suffix();
    }

    private void compare(Item item) throws IOException, InterruptedException {
      boolean isNamed = source.isNamed(item.name()) && item.suffix().isEmpty();
      if (live.exists()) {
        run((path, compare) -> findings.compare(path, compare, isNamed), item);
      } else {
        // What a new engine has by default would count as the same, although Vault has no such
        // engine.
        Task<LiveComparison> inNewEngine = () -> LiveComparison.of(item.inNewEngine().read());
        if (!Task.unlessRefused(inNewEngine)
            .map(LiveComparison::difference)
            .equals(Optional.of(Difference.SAME))) {
          findings.compare(pathOf(item), inNewEngine, isNamed);
        }
      }
      if (findings.writes(pathOf(item))) {
        run(this::remember, item);
      }
    }

    private void remember(String key, Task<LiveComparison> compare) {
      if (kind == ApiKind.SYSTEM && Policies.isPolicy(engine.namespace(), new FullPath(key))) {
        steps.addPolicy(engine.namespace(), key, compare);
      } else {
        written.add(key);
      }
    }

    private void run(OnlineSteps.Action action, Item item)
        throws IOException, InterruptedException {
      action.run(pathOf(item), () -> item.comparer().compare(source.targetOf(item.name())));
    }

    private void noteEngine() throws IOException {
      FullPath mount = new FullPath(live.fullPath());
      boolean isItself = live.uuid().equals(engine.uuid()) && live.exists();
      if (!live.exists()) {
        MissingEngine missing =
            new MissingEngine(live, engine.mount(), request.show(live.fullPath()));
        steps.enable(missing);
        notices.add(Notice.ENABLES_ENGINE.about(mount, missing.command()));
      } else if (engine.mount().hasUserData()) {
        coverage.addDestination(live);
      }
      boolean isSuccessor = live.exists() && !isItself && live.fullPath().equals(engine.fullPath());
      if (isSuccessor) {
        notices.add(Notice.DIFFERENT_ENGINE.about(mount));
      }
      if (isSuccessor || !live.exists()) {
        items.lostWithEngine().ifPresent(loss -> notices.add(loss.about(mount)));
      }
      if (kind != ApiKind.KV && selection.paths().stream().anyMatch(WantedPath::isFolder)) {
        Set<String> uncompared =
            UncomparedItems.find(
                older,
                engine,
                kind,
                path -> findings.wants(selection, path) && !findings.isInPause(path));
        if (live.exists() && !isSuccessor) {
          uncompared.forEach(path ->
              skipped.add(
                  new Skip(new FullPath(path), Skip.Category.OMITTED, Omission.UNCOMPARED.note())));
        }
      }
    }
  }
}
