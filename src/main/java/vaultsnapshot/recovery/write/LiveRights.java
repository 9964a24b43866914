package vaultsnapshot.recovery.write;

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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.apply.OperatorRights;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.PolicySources;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.write.api.OwnAccess;

/**
 * Asks {@code sys/capabilities-self} about the main endpoint of each planned change. The answers
 * only affect the order of writes, and never refuse one.
 *
 * @param older the snapshot that the data comes from
 */
public record LiveRights(DataApi api, SnapshotMounts older) implements OperatorRights {
  /** OpenBao limits the number of strings in a request. */
  private static final int PATHS_PER_REQUEST = 500;

  /**
   * @param writes the capabilities of which a write needs one, or none if it only reads there
   */
  private record Endpoint(String path, Set<String> writes) {}

  @Override
  public PolicySources sources() throws IOException, InterruptedException {
    return OwnAccess.read(api).readSources(api);
  }

  @Override
  public List<WriteStep> markDenied(List<WriteStep> steps)
      throws IOException, InterruptedException {
    List<PlannedChange> changes = steps.stream().flatMap(step -> step.changes().stream()).toList();
    Map<String, List<String>> held =
        readCapabilities(
            changes.stream().flatMap(this::endpointsOf).map(Endpoint::path).distinct().toList());
    List<FullPath> moving = movingMounts(steps);
    Set<FullPath> waitingMounts = new HashSet<>();
    Set<FullPath> waitingItems = new HashSet<>();
    boolean lacksMount = false;
    List<WriteStep> marked = new ArrayList<>();
    for (WriteStep step : steps) {
      Predicate<PlannedChange> lacksRight =
          change -> endpointsOf(change).anyMatch(each -> isDenied(each, step.phase(), held));
      if (step.phase() != Phase.DATA) {
        marked.add(step.changes().stream().anyMatch(lacksRight) ? step.denied() : step);
        continue;
      }
      FullPath first = step.changes().getFirst().path();
      FullPath mount = mountOf(first);
      Map<Boolean, List<PlannedChange>> byWaiting =
          step.changes().stream()
              .collect(
                  Collectors.partitioningBy(
                      lacksRight.or(change -> waitingItems.contains(change.path()))));
      List<PlannedChange> allowed = byWaiting.getOrDefault(false, List.of());
      List<PlannedChange> denied = byWaiting.getOrDefault(true, List.of());
      List<FullPath> deniedPaths = denied.stream().map(PlannedChange::path).toList();
      if (moving.stream().anyMatch(path -> path.contains(mount))) {
        // A mount's steps use the path that it has before its move.
        marked.add(step);
      } else if (waitingMounts.contains(mount) || !step.separable().containsAll(deniedPaths)) {
        // The later steps of a mount build on this one.
        waitingMounts.add(mount);
        lacksMount |= first.isFolder();
        marked.add(step.denied());
      } else {
        // Split the step: the operator may lose the right to the allowed writes while regaining it
        // for the denied ones.
        waitingItems.addAll(deniedPaths);
        if (!allowed.isEmpty()) {
          marked.add(step.only(allowed));
        }
        if (!denied.isEmpty()) {
          marked.add(step.only(denied).denied());
        }
      }
    }
    if (lacksMount) {
      // Vault rejects a quota for a mount that isn't enabled yet.
      marked.replaceAll(step -> step.phase() == Phase.SYSTEM ? step.denied() : step);
    }
    return marked;
  }

  /** Returns both paths of each mount that the plan moves. */
  private static List<FullPath> movingMounts(List<WriteStep> steps) {
    List<FullPath> paths = new ArrayList<>();
    for (WriteStep step : steps) {
      if (step.phase() == Phase.MOVES) {
        PlannedChange move = step.changes().getFirst();
        paths.add(move.path());
        move.notes().forEach(note -> paths.addAll(note.paths()));
      }
    }
    return paths;
  }

  private FullPath mountOf(FullPath item) {
    return older.all().stream()
        .filter(mount -> mount.tuningPath().equals(item))
        .findFirst()
        .or(() -> older.owning(item.text()))
        .map(NamespacedMount::path)
        .orElse(item);
  }

  private static boolean isDenied(Endpoint endpoint, Phase phase, Map<String, List<String>> held) {
    List<String> capabilities = held.getOrDefault(endpoint.path(), List.of());
    if (capabilities.isEmpty()) {
      return false;
    }
    boolean writes = phase != Phase.CHECK && !endpoint.writes().isEmpty();
    return !capabilities.contains("read")
        || (writes && Collections.disjoint(capabilities, endpoint.writes()));
  }

  private Stream<Endpoint> endpointsOf(PlannedChange change) {
    String path = change.path().text();
    // Whether a missing item takes 'create' or 'update' depends on its endpoint.
    Set<String> writes =
        change.action() == PlannedChange.Action.CREATE
            ? Set.of("create", "update")
            : Set.of("update");
    Optional<NamespacedMount> owner = older.owning(path);
    if (owner.isEmpty() || change.pause()) {
      return Stream.of();
    }
    NamespacedMount mount = owner.get();
    String mountPath = mount.pathText();
    String name = path.substring(mountPath.length());
    if (name.isEmpty()) {
      String tuning = mount.tuningPath().text();
      return Stream.of(
          new Endpoint(
              change.action() == PlannedChange.Action.CREATE
                  ? tuning.replaceFirst("/tune$", "")
                  : tuning,
              writes));
    }
    if (mount.entry().path().equals("identity/")) {
      // A plan lists entities and groups by name, but writes them by ID.
      return Stream.of(
          new Endpoint(mountPath + name.replaceFirst("/name/.*", "/id/*"), Set.of("update")));
    }
    if (mount.entry().kind().equals(Mount.KV_V2) && !name.equals("config")) {
      boolean changesMetadata =
          Stream.of("custom_metadata", "cas_required", "max_versions", "delete_version_after")
              .anyMatch(change::changes);
      return Stream.of(
          new Endpoint(mountPath + "data/" + name, writes),
          new Endpoint(mountPath + "metadata/" + name, changesMetadata ? writes : Set.of()));
    }
    return Stream.of(new Endpoint(path, writes));
  }

  /**
   * Reads the token's capabilities by path. If the token may not query them, each list is empty,
   * without even {@code deny}.
   */
  private Map<String, List<String>> readCapabilities(List<String> paths)
      throws IOException, InterruptedException {
    String namespace = api.ownToken().namespace();
    Map<String, List<String>> held = new HashMap<>();
    for (int start = 0; start < paths.size(); start += PATHS_PER_REQUEST) {
      List<String> batch = paths.subList(start, Math.min(paths.size(), start + PATHS_PER_REQUEST));
      List<String> relative =
          batch.stream().map(path -> new FullPath(path).typedIn(namespace)).toList();
      JsonObject response =
          Task.unlessRefused(() ->
                  api.in(namespace).write("sys/capabilities-self", Json.of("paths", relative)))
              .orElse(Json.of());
      for (int i = 0; i < batch.size(); i++) {
        held.put(batch.get(i), Json.texts(response, relative.get(i)));
      }
    }
    return held;
  }
}
