package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.recover.online.LiveEngine;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.recover.paused.PresentCluster;
import vaultsnapshot.recovery.snapshot.MissingFromSnapshotException;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.LostMount;

/**
 * Decides how each path comes back: through the API where that is exact, otherwise as its records,
 * and a disabled engine as a whole. Only the first way needs no pause.
 */
final class PathPlanner {
  /** What {@code diff} shows, but isn't an item of an engine. */
  private static final Map<String, String> IMPOSSIBLE =
      Map.of(
          "sys/audit/",
              "An audit device can stop the cluster, so enable it yourself. 'vault-snapshot diff' shows no options; your configuration has them.",
          "sys/namespaces/",
              "Only 'restore' brings back all of a namespace. To recover its secrets, transit keys, CAs and policies, first run 'bao namespace create'.",
          "sys/raw/", "It lies outside all engines, so only 'restore' can bring it back.");

  private final RecoveryRequest request;
  private final OpenSnapshot snapshot;
  private final PlanBuilder plan;
  private final Task<PresentCluster> cluster;
  private final RecordPlanner records;

  /** Why the API's way didn't find a path. */
  private final Map<Selection, String> notFound = new HashMap<>();

  /** Whether a path is that of a whole engine, or can be one in an older snapshot. */
  private boolean hasEngine;

  PathPlanner(
      RecoveryRequest request,
      OpenSnapshot snapshot,
      PlanBuilder plan,
      Task<PresentCluster> cluster)
      throws IOException {
    this.request = request;
    this.snapshot = snapshot;
    this.plan = plan;
    this.cluster = cluster;
    this.records = new RecordPlanner(request, plan, snapshot);
  }

  void chooseAll() throws IOException, InterruptedException {
    String base = request.api().namespace();
    snapshot.namespace(base); // Explains if it doesn't exist.
    String basePrefix = base.isEmpty() ? "" : base + "/";
    for (Selection selection : request.selections()) {
      String prefix = snapshot.namespacePrefix(base, selection.path());
      String namespace = (basePrefix + prefix).replaceFirst("/$", "");
      try {
        choose(selection, namespace, prefix);
      } catch (MissingFromSnapshotException missing) {
        plan.addAbsent(selection, missing.getMessage());
        hasEngine = true;
      }
    }
    if (request.whole() && !hasEngine) {
      throw new ExplainedException(
          "--whole needs the path of an engine or login method, such as secret/. To recover single items, omit it.");
    }
    plan.markCompared(records::covers);
    for (Selection absent : records.plan(cluster)) {
      plan.addAbsent(
          absent,
          notFound.getOrDefault(
              absent,
              "%s isn't in this snapshot. Type it as 'vault-snapshot diff' prints it, and a folder with a slash at its end."
                  .formatted(absent.path())));
    }
  }

  private void choose(Selection typed, String namespace, String prefix)
      throws IOException, InterruptedException {
    if (!snapshot.readableNamespaces().contains(namespace)) {
      plan.refuse(
          typed.path(),
          "Its namespace has its own unseal keys, so only 'restore' can bring it back.");
      return;
    }
    if (typed.path().equals(prefix)) {
      plan.refuse(typed.path(), "This is a namespace. Type the paths of its engines or items.");
      return;
    }
    Selection inner =
        typed
            .below(prefix)
            .orElseThrow(() -> new InvalidInputException("--to", "must be in the same namespace"));
    Optional<String> impossible =
        IMPOSSIBLE.keySet().stream()
            .filter(inner.path()::startsWith)
            .findFirst()
            .map(IMPOSSIBLE::get);
    DataApi api = request.api().in(namespace);
    if (impossible.isEmpty()
        && !prefix.isEmpty()
        && Task.unlessRefused(() -> api.read("sys/internal/ui/mounts"))
            .flatMap(found -> found)
            .isEmpty()) {
      impossible = Optional.of("Vault doesn't have its namespace, or your token may not use it.");
    }
    if (impossible.isPresent()) {
      plan.refuse(typed.path(), impossible.get());
      return;
    }
    Namespace home = snapshot.namespace(namespace);
    Mount engine =
        home.engineOf(inner.asFolder().path())
            .orElseThrow(() ->
                new MissingFromSnapshotException(
                    "%s isn't in this snapshot. Its engines and login methods are: %s"
                        .formatted(typed.path(), String.join(", ", home.enginePaths()))));
    ApiPlanner viaApi = new ApiPlanner(request.in(namespace, prefix), home, engine, prefix, plan);
    boolean isEngine = inner.asFolder().path().equals(engine.path());
    if (request.version().isPresent() && (isEngine || !engine.type().matches("kv|generic"))) {
      throw new InvalidInputException("--secret-version", "needs the path of one KV secret");
    }
    hasEngine |= isEngine;
    if (isEngine || inner.isFolder()) {
      home.requireComplete(engine);
    }
    boolean isWhole = request.whole() && isEngine;
    if (request.whole()
        && !isEngine
        && request.selections().stream()
            .anyMatch(other -> other.asFolder().path().equals(prefix + engine.path()))) {
      return; // It comes back with its engine.
    }
    // The API can't replace the versions of a key.
    boolean needsRecords =
        engine.type().equals("transit") && request.oldCredentials().contains(typed);
    if (!isWhole && !needsRecords) {
      try {
        if (viaApi.add(inner)) {
          return;
        }
      } catch (MissingFromSnapshotException missing) {
        if (isEngine || !typed.path().equals(typed.target())) {
          throw missing;
        }
        notFound.put(typed, missing.getMessage());
      }
    }
    if (!notFound.containsKey(typed)
        && (!typed.path().equals(typed.target()) || request.version().isPresent())) {
      throw new ExplainedException(
          "%s can only come back at its old path, and has no versions. Omit --to and --secret-version."
              .formatted(Printable.line(typed.path())));
    }
    LostMount lost = new LostMount(namespace, engine);
    if (isWhole || (isEngine && isLost(lost, home, api))) {
      requireWhole(lost, home, api, typed);
      plan.addWholeMount(lost);
    } else {
      records.add(isEngine ? typed.asFolder() : typed, namespace, engine);
    }
  }

  /** Returns false for an engine that is still in use, so that only its items can come back. */
  private boolean isLost(LostMount lost, Namespace home, DataApi api)
      throws IOException, InterruptedException {
    Mount engine = lost.mount();
    if (!engine.hasUserData() || engine.rootType().equals("token")) {
      return false;
    }
    requireData(engine, home, api);
    PresentCluster present = cluster.run();
    Optional<Mount> live =
        present
            .find(lost.namespace(), engine.uuid())
            .filter(mount -> mount.path().equals(engine.path()));
    return live.isEmpty() || present.snapshot().namespace(lost.namespace()).isEmpty(live.get());
  }

  private void requireWhole(LostMount lost, Namespace home, DataApi api, Selection typed)
      throws IOException, InterruptedException {
    Mount mount = lost.mount();
    if (!mount.hasUserData() || mount.rootType().equals("token")) {
      throw new ExplainedException(
          "Only 'restore' can replace all of %s. To recover its items, omit --whole."
              .formatted(mount.path()));
    }
    if (request.excluded().stream().anyMatch(typed::contains)) {
      throw new ExplainedException(
          "%s can only come back as a whole, so omit --exclude."
              .formatted(Printable.line(lost.fullPath())));
    }
    requireData(mount, home, api);
  }

  /** Backups go on after the mistake, so an older snapshot has the data. */
  private static void requireData(Mount mount, Namespace home, DataApi api)
      throws IOException, InterruptedException {
    if (LiveEngine.find(api, mount.path()).isPresent() && home.isEmpty(mount)) {
      throw new MissingFromSnapshotException(
          "%s is empty in this snapshot.".formatted(Printable.line(mount.path())));
    }
  }
}
