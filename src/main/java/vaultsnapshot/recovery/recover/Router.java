package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.recover.api.ApiKind;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.write.api.StoredIssuers;

/** Chooses the {@link Route} of each path. It compares no item. */
final class Router {
  /** What {@code diff} shows, but isn't an item of an engine. */
  private static final Map<String, Note> IMPOSSIBLE =
      Map.of(
          "sys/audit/",
          Reason.AUDIT_DEVICE.note(),
          "sys/namespaces/",
          Reason.NAMESPACE_DELETED.note(),
          "sys/raw/",
          Problem.OUTSIDE_MOUNTS.note());

  private final RecoveryRequest request;
  private final Engines older;
  private final Cluster cluster;

  /** What the router asks about the running cluster. */
  interface Cluster {
    boolean hasNamespace(String namespace) throws IOException, InterruptedException;

    /** Returns whether any engine has the old path of this one. */
    boolean hasEngineAt(Engine engine) throws IOException, InterruptedException;

    /** Returns whether the engine itself has its old path. */
    boolean isAtOldPath(Engine engine) throws IOException, InterruptedException;

    /**
     * Returns whether the engine itself is mounted, and was moved or has data. This takes a
     * snapshot.
     */
    boolean isMovedOrHasData(Engine engine) throws IOException, InterruptedException;
  }

  Router(RecoveryRequest request, Engines older, Cluster cluster) {
    this.request = request;
    this.older = older;
    this.cluster = cluster;
  }

  /**
   * @throws ExplainedException if the options don't fit the path
   */
  Route routeOf(WantedPath wanted) throws IOException, InterruptedException {
    String namespace = older.namespaceOf(wanted.path());
    Optional<Note> refusal = whyRefused(wanted, namespace);
    if (refusal.isPresent()) {
      return new Route.Refused(refusal.get());
    }
    Namespace home = older.namespace(namespace).orElseThrow();
    Optional<Engine> owner = older.owning(wanted.path());
    if (owner.isEmpty()) {
      return new Route.Absent(
          List.of(
              Problem.NOT_IN_SNAPSHOT.note(),
              NearestNames.list(
                  wanted.path(),
                  home.enginePaths().stream().map(FullPath.prefixOf(namespace)::concat).toList())));
    }
    Engine engine = owner.get();
    if (wanted.onlyPlace()) {
      return new Route.Online(engine, false, false);
    }
    boolean isEngine = isEngine(wanted, engine);
    Optional<ApiKind> kind = ApiKind.of(engine.mount());
    if (request.version().isPresent() && (isEngine || !kind.equals(Optional.of(ApiKind.KV)))) {
      throw new InvalidInputException("--secret-version needs the path of one KV secret");
    }
    Optional<String> incomplete = home.whyIncomplete(engine.mount());
    if (incomplete.isPresent() && (isEngine || wanted.isFolder())) {
      return new Route.Absent(List.of(Problem.ERROR.note(incomplete.get())));
    }
    if (isEngine && request.may(Permission.WHOLE) && !isBack(engine)) {
      return asWhole(wanted, engine);
    }
    if (kind.isPresent() && goesThroughApi(wanted, engine, kind.get())) {
      return online(wanted, engine, kind.get());
    }
    requireOldPath(wanted);
    if (isEngine && !engine.mount().isPermanent()) {
      Optional<Route> empty = absentIfEmpty(engine);
      if (empty.isPresent()) {
        return empty.get();
      }
      if (!cluster.isMovedOrHasData(engine)) {
        return asWhole(wanted, engine);
      }
    }
    return new Route.Records(engine);
  }

  /** After an interrupted run, comparing the mount's items finds what is still to do. */
  private boolean isBack(Engine engine) throws IOException, InterruptedException {
    return !engine.mount().isPermanent()
        && cluster.isAtOldPath(engine)
        && cluster.isMovedOrHasData(engine);
  }

  static boolean isEngine(WantedPath wanted, Engine engine) {
    return wanted.asFolder().path().equals(engine.fullPath());
  }

  private Optional<Note> whyRefused(WantedPath wanted, String namespace)
      throws IOException, InterruptedException {
    String prefix = FullPath.prefixOf(namespace);
    if (older.namespace(namespace).isEmpty()) {
      return Optional.of(Reason.OWN_KEYS.note());
    }
    if (wanted.path().equals(prefix)) {
      return Optional.of(Problem.IS_NAMESPACE.note());
    }
    if (!wanted.target().startsWith(prefix)) {
      throw new InvalidInputException(
          "--to must be in the same namespace as the path that you are recovering");
    }
    for (Map.Entry<String, Note> impossible : IMPOSSIBLE.entrySet()) {
      if (wanted.asFolder().path().startsWith(prefix + impossible.getKey())) {
        return Optional.of(impossible.getValue());
      }
    }
    if (!namespace.equals(request.api().namespace()) && !cluster.hasNamespace(namespace)) {
      return Optional.of(Problem.NAMESPACE_UNAVAILABLE.note());
    }
    return Optional.empty();
  }

  private boolean goesThroughApi(WantedPath wanted, Engine engine, ApiKind kind)
      throws IOException {
    String name =
        isEngine(wanted, engine) ? "" : wanted.path().substring(engine.fullPath().length());
    // The API can't replace the versions of a key.
    if (kind == ApiKind.TRANSIT && request.oldCredentials().paths().contains(wanted)) {
      return false;
    }
    // The API brings the key of a CA back only together with that CA.
    if (kind == ApiKind.PKI && name.matches("(?s)key/.+") && !wanted.isCopy()) {
      return StoredIssuers.isPendingKey(older, engine, name.substring("key/".length()));
    }
    return kind.reaches(name);
  }

  private Route online(WantedPath wanted, Engine engine, ApiKind kind) {
    boolean isEngine = isEngine(wanted, engine);
    boolean mayBeWhole =
        isEngine
            && !engine.mount().isPermanent()
            && !request.selection().excludesPartOf(engine.fullPath());
    // In sys/, only a folder can have settings that the API doesn't reach.
    boolean mayBeRecords =
        kind == ApiKind.SYSTEM ? wanted.isFolder() || isEngine : kind != ApiKind.KV;
    return new Route.Online(
        engine, mayBeWhole && !wanted.isCopy(), mayBeRecords && !wanted.isCopy());
  }

  private Route asWhole(WantedPath wanted, Engine engine) throws IOException, InterruptedException {
    requireOldPath(wanted);
    if (engine.mount().isPermanent()) {
      throw new ExplainedException(
          "--whole doesn't work for %s, because it is a built-in mount. To recover its items, omit --whole. Only 'restore' can replace this mount, along with all other data in the cluster."
              .formatted(engine.mount().path()));
    }
    if (request.selection().excludes(engine.fullPath())) {
      throw new ExplainedException(
          "%s is both requested and excluded. Remove that --exclude, or exclude only items inside the mount."
              .formatted(Printable.line(request.show(engine.fullPath()))));
    }
    return absentIfEmpty(engine).orElse(new Route.WholeEngine(engine));
  }

  /** Backups go on after the mistake, so an older snapshot has the data. */
  private Optional<Route> absentIfEmpty(Engine engine) throws IOException, InterruptedException {
    if (!cluster.hasEngineAt(engine) || !older.home(engine).isEmpty(engine.mount())) {
      return Optional.empty();
    }
    return Optional.of(new Route.Absent(List.of(Problem.EMPTY_IN_SNAPSHOT.note())));
  }

  private void requireOldPath(WantedPath wanted) throws ExplainedException {
    if (wanted.isCopy()) {
      throw new ExplainedException(
          "%s can only be recovered at its original path, and has no versions to choose from. Omit --to and --secret-version."
              .formatted(Printable.line(request.show(wanted.path()))));
    }
  }
}
