package vaultsnapshot.recovery.write;

import static java.util.stream.Gatherers.windowFixed;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.OperatorRights;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.TokenPolicies;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.vault.LogicalApi;

/**
 * Finds out which planned writes the operator's token isn't yet allowed to make, by querying {@code
 * sys/capabilities-self} for the main endpoint of each change. The result only affects the order of
 * the writes, and never causes one to be refused.
 *
 * @param older the snapshot that the data is recovered from
 */
public record LiveOperatorRights(LogicalApi api, SnapshotMounts older) implements OperatorRights {
  /** OpenBao limits the number of JSON strings in a request. */
  private static final int PATHS_PER_REQUEST = 500;

  /** The token needs {@code read}, and one of the {@code writeCapabilities} if there are any. */
  private record Endpoint(String path, Set<String> writeCapabilities) {}

  @Override
  public TokenPolicies readPolicySources() throws IOException, InterruptedException {
    return OperatorAccess.read(api).readPolicySources(api);
  }

  /**
   * Marks the writes that the token can't make yet, and those that may depend on them, as deferred.
   * They then follow the steps that may restore the token's permissions.
   */
  @Override
  public List<WriteStep> markAwaitingPermission(List<WriteStep> steps)
      throws IOException, InterruptedException {
    List<PlannedChange> changes = steps.stream().flatMap(step -> step.changes().stream()).toList();
    Map<String, List<String>> granted =
        readCapabilities(
            changes.stream().flatMap(this::endpointsOf).map(Endpoint::path).distinct().toList());
    List<FullPath> movedPaths = movedMountPaths(steps);
    Set<FullPath> fullyDeferredMounts = new HashSet<>();
    Set<FullPath> deferredItems = new HashSet<>();
    boolean mayDeferEnabling = false;
    List<WriteStep> markedSteps = new ArrayList<>();
    for (WriteStep step : steps) {
      Predicate<PlannedChange> lacksCapability =
          change ->
              endpointsOf(change).anyMatch(endpoint -> isDenied(endpoint, step.phase(), granted));
      if (step.phase() != Phase.DATA) {
        markedSteps.add(
            step.changes().stream().anyMatch(lacksCapability) ? step.asAwaitingPermission() : step);
        continue;
      }
      FullPath firstPath = step.changes().getFirst().path();
      FullPath mount = mountPathOf(firstPath);
      Predicate<PlannedChange> mustDefer =
          lacksCapability.or(change -> deferredItems.contains(change.path()));
      List<PlannedChange> allowed = step.changes().stream().filter(mustDefer.negate()).toList();
      List<PlannedChange> deferred = step.changes().stream().filter(mustDefer).toList();
      List<FullPath> deferredPaths = deferred.stream().map(PlannedChange::path).toList();
      if (movedPaths.stream().anyMatch(path -> path.covers(mount))) {
        // Never defer the steps in a moving mount, because they use its path from before the move.
        markedSteps.add(step);
      } else if (fullyDeferredMounts.contains(mount)
          || !step.independentPaths().containsAll(deferredPaths)) {
        // Other writes may depend on a denied one, so defer this step and the mount's later ones.
        fullyDeferredMounts.add(mount);
        mayDeferEnabling |= firstPath.endsWithSlash(); // Only a mount's path ends in a slash.
        markedSteps.add(step.asAwaitingPermission());
      } else {
        // Split the step and defer only its denied writes. Reverting the operator's policies may
        // grant the denied writes, but take away the ones that are allowed now.
        deferredItems.addAll(deferredPaths);
        if (!allowed.isEmpty()) {
          markedSteps.add(step.withOnlyChanges(allowed));
        }
        if (!deferred.isEmpty()) {
          markedSteps.add(step.withOnlyChanges(deferred).asAwaitingPermission());
        }
      }
    }
    if (mayDeferEnabling) {
      // Also defer the steps under sys/: Vault rejects a quota for a mount that isn't enabled yet.
      markedSteps.replaceAll(
          step -> step.phase() == Phase.SYS_SETTINGS ? step.asAwaitingPermission() : step);
    }
    return markedSteps;
  }

  private static List<FullPath> movedMountPaths(List<WriteStep> steps) {
    List<FullPath> paths = new ArrayList<>();
    for (WriteStep step : steps) {
      if (step.phase() == Phase.MOUNT_MOVES) {
        PlannedChange move = step.changes().getFirst();
        paths.add(move.path()); // This is the target.
        move.notes().forEach(note -> paths.addAll(note.paths())); // A note has the current path.
      }
    }
    return paths;
  }

  /** A mount's tuning is under {@code sys/}, but counts as part of the mount that it tunes. */
  private FullPath mountPathOf(FullPath item) {
    return older.all().stream()
        .filter(mount -> mount.tunePath().equals(item))
        .findFirst()
        .or(() -> older.findMountOf(item.text()))
        .map(NamespacedMount::path)
        .orElse(item);
  }

  /** Every write reads its item first, so it also needs {@code read}. */
  private static boolean isDenied(
      Endpoint endpoint, Phase phase, Map<String, List<String>> granted) {
    List<String> capabilities = granted.getOrDefault(endpoint.path(), List.of());
    if (capabilities.isEmpty()) {
      return false;
    }
    boolean writes = phase != Phase.PRECHECK && !endpoint.writeCapabilities().isEmpty();
    return !capabilities.contains("read")
        || (writes && Collections.disjoint(capabilities, endpoint.writeCapabilities()));
  }

  private Stream<Endpoint> endpointsOf(PlannedChange change) {
    String path = change.path().text();
    // For a new item, some endpoints require 'create' and others 'update', so accept either.
    Set<String> writes =
        change.action() == PlannedChange.Action.CREATE
            ? Set.of("create", "update")
            : Set.of("update");
    Optional<NamespacedMount> containingMount = older.findMountOf(path);
    if (containingMount.isEmpty() || change.needsPause()) {
      return Stream.of();
    }
    NamespacedMount mount = containingMount.get();
    String mountPath = mount.fullPathText();
    String name = path.substring(mountPath.length());
    if (name.isEmpty()) {
      String tuningPath = mount.tunePath().text();
      return Stream.of(
          new Endpoint(
              change.action() == PlannedChange.Action.CREATE
                  ? tuningPath.replaceFirst("/tune$", "")
                  : tuningPath,
              writes));
    }
    if (mount.tableEntry().path().equals("identity/")) {
      // Entities and groups are written by ID, although the plan lists them by name.
      return Stream.of(
          new Endpoint(mountPath + name.replaceFirst("/name/.*", "/id/*"), Set.of("update")));
    }
    if (mount.tableEntry().typeLabel().equals(Mount.KV_V2) && !name.equals("config")) {
      boolean changesMetadata =
          Stream.of("custom_metadata", "cas_required", "max_versions", "delete_version_after")
              .anyMatch(change::changesField);
      return Stream.of(
          new Endpoint(mountPath + "data/" + name, writes),
          new Endpoint(mountPath + "metadata/" + name, changesMetadata ? writes : Set.of()));
    }
    return Stream.of(new Endpoint(path, writes));
  }

  /**
   * Returns the token's capabilities on each path. If the token isn't allowed to query them, each
   * list is empty, which means unknown: a denied path would have {@code deny}.
   */
  private Map<String, List<String>> readCapabilities(List<String> paths)
      throws IOException, InterruptedException {
    String namespace = api.lookUpToken().namespace();
    Map<String, List<String>> granted = new HashMap<>();
    for (List<String> batch : paths.stream().gather(windowFixed(PATHS_PER_REQUEST)).toList()) {
      List<String> relativePaths =
          batch.stream().map(path -> new FullPath(path).relativeTo(namespace)).toList();
      JsonObject response =
          IoSupplier.emptyOnPermanentFailure(() ->
                  api.inNamespace(namespace)
                      .write("sys/capabilities-self", Json.of("paths", relativePaths)))
              .orElse(Json.of());
      for (int i = 0; i < batch.size(); i++) {
        granted.put(batch.get(i), Json.textList(response, relativePaths.get(i)));
      }
    }
    return granted;
  }
}
