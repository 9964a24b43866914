package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;

/**
 * Finds the mounts of a snapshot in the live cluster, as far as the token may see them. It
 * remembers the lists that it has read, so use a new one after a change.
 */
public final class LiveMounts {
  private final DataApi api;
  private final Map<String, List<LiveMount>> byNamespace = new HashMap<>();
  private Optional<List<String>> namespaces = Optional.empty();

  public LiveMounts(DataApi api) {
    this.api = api;
  }

  /** Returns the mount with the same UUID, wherever it is mounted now. */
  public Optional<LiveMount> find(NamespacedMount mount) throws IOException, InterruptedException {
    Optional<LiveMount> atOldPath =
        atPathOf(mount).filter(live -> live.uuid().equals(mount.uuid()));
    if (atOldPath.isPresent()) {
      return atOldPath;
    }
    // OpenBao can move a mount to another namespace.
    Set<String> searched = new LinkedHashSet<>(List.of(mount.namespace(), ""));
    searched.addAll(namespaces());
    for (String namespace : searched) {
      for (LiveMount live : list(namespace)) {
        if (live.uuid().equals(mount.uuid())) {
          return Optional.of(live);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the mount that has its old path now. */
  public Optional<LiveMount> atPathOf(NamespacedMount mount)
      throws IOException, InterruptedException {
    return LiveMount.find(api.in(mount.namespace()), mount.entry().path());
  }

  /** A token can be allowed to list and move a mount that it may not use, as after a rename. */
  boolean isAtItsPath(NamespacedMount mount) throws IOException, InterruptedException {
    Optional<LiveMount> usable = atPathOf(mount);
    return (usable.isPresent() ? List.of(usable.get()) : list(mount.namespace()))
        .stream()
            .anyMatch(live ->
                live.uuid().equals(mount.uuid()) && live.path().equals(mount.entry().path()));
  }

  /** Returns the mount itself if it is still mounted, and otherwise the one at its old path. */
  public Optional<LiveMount> findOrSuccessor(NamespacedMount mount)
      throws IOException, InterruptedException {
    Optional<LiveMount> itself = find(mount);
    return itself.isPresent() ? itself : atPathOf(mount);
  }

  /** Returns whether the cluster has a namespace, and the token may use it. */
  public boolean hasNamespace(String namespace) throws IOException, InterruptedException {
    return !list(namespace).isEmpty();
  }

  /** A namespace that was deleted and created again has built-in mounts with new UUIDs. */
  public boolean isOriginalNamespace(SnapshotMounts older, String namespace)
      throws IOException, InterruptedException {
    return namespace.isEmpty()
        || list(namespace).stream()
            .flatMap(live -> older.byUuid(live.uuid()).stream())
            .anyMatch(mount -> mount.entry().isPermanent());
  }

  /** Returns whether the cluster has an auth method, or the token can't tell. */
  public boolean mayHave(NamespacedMount method) throws IOException, InterruptedException {
    return find(method).isPresent() || !seesAuthMethods(method.namespace());
  }

  /** Returns whether the token sees all auth methods of a namespace. */
  public boolean seesAuthMethods(String namespace) throws IOException, InterruptedException {
    return !api.in(namespace).readIfAllowed("sys/auth").isEmpty();
  }

  private List<String> namespaces() throws IOException, InterruptedException {
    if (namespaces.isEmpty()) {
      List<String> all = Task.unlessRefused(() -> api.in("").namespaces()).orElse(List.of());
      namespaces = Optional.of(all.stream().map(path -> path.replaceFirst("/$", "")).toList());
    }
    return namespaces.orElseThrow();
  }

  /**
   * Lists a namespace's mounts. Any token may read {@code sys/internal/ui/mounts}, but it shows
   * only the mounts that the token may use.
   */
  private List<LiveMount> list(String namespace) throws IOException, InterruptedException {
    List<LiveMount> mounts = byNamespace.get(namespace);
    if (mounts == null) {
      JsonObject usable = api.in(namespace).readIfAllowed("sys/internal/ui/mounts");
      mounts = new ArrayList<>(parse(namespace, "", Json.objectOrEmpty(usable, "secret")));
      mounts.addAll(parse(namespace, "auth/", Json.objectOrEmpty(usable, "auth")));
      mounts.addAll(parse(namespace, "", api.in(namespace).readIfAllowed("sys/mounts")));
      mounts.addAll(parse(namespace, "auth/", api.in(namespace).readIfAllowed("sys/auth")));
      byNamespace.put(namespace, mounts);
    }
    return mounts;
  }

  private List<LiveMount> parse(String namespace, String prefix, JsonObject byPath) {
    return byPath.keySet().stream()
        .map(path ->
            new LiveMount(api.in(namespace), prefix + path, Json.objectOrEmpty(byPath, path), true))
        .toList();
  }
}
