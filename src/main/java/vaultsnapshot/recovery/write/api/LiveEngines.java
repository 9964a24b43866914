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
import vaultsnapshot.recovery.snapshot.Engine;

/**
 * Finds the engines of a snapshot in the live cluster, as far as the token may see them. It
 * remembers the lists that it has read, so use a new one after a change.
 */
public final class LiveEngines {
  private final DataApi api;
  private final Map<String, List<LiveEngine>> byNamespace = new HashMap<>();
  private Optional<List<String>> namespaces = Optional.empty();

  public LiveEngines(DataApi api) {
    this.api = api;
  }

  /** Returns the engine with the same UUID, wherever it is mounted now. */
  public Optional<LiveEngine> find(Engine engine) throws IOException, InterruptedException {
    Optional<LiveEngine> atOldPath =
        atPathOf(engine).filter(live -> live.uuid().equals(engine.uuid()));
    if (atOldPath.isPresent()) {
      return atOldPath;
    }
    // OpenBao can move an engine to another namespace.
    Set<String> searched = new LinkedHashSet<>(List.of(engine.namespace(), ""));
    searched.addAll(namespaces());
    for (String namespace : searched) {
      for (LiveEngine live : list(namespace)) {
        if (live.uuid().equals(engine.uuid())) {
          return Optional.of(live);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the engine that has its old path now. */
  public Optional<LiveEngine> atPathOf(Engine engine) throws IOException, InterruptedException {
    return LiveEngine.find(api.in(engine.namespace()), engine.mount().path());
  }

  /** Returns the engine itself if it is still mounted, and otherwise the one at its old path. */
  public Optional<LiveEngine> findOrSuccessor(Engine engine)
      throws IOException, InterruptedException {
    Optional<LiveEngine> itself = find(engine);
    return itself.isPresent() ? itself : atPathOf(engine);
  }

  /** Returns whether the cluster has a namespace, and the token may use it. */
  public boolean hasNamespace(String namespace) throws IOException, InterruptedException {
    return !list(namespace).isEmpty();
  }

  /** Returns whether the cluster has a login method, or the token can't tell. */
  public boolean mayHave(Engine method) throws IOException, InterruptedException {
    return find(method).isPresent() || !seesLoginMethods(method.namespace());
  }

  /** Returns whether the token sees all login methods of a namespace. */
  public boolean seesLoginMethods(String namespace) throws IOException, InterruptedException {
    return !api.in(namespace).readIfAllowed("sys/auth").isEmpty();
  }

  private List<String> namespaces() throws IOException, InterruptedException {
    if (namespaces.isEmpty()) {
      List<String> all = Task.unlessRefused(() -> api.in("").namespaces()).orElse(List.of());
      namespaces = Optional.of(all.stream().map(path -> path.replaceFirst("/$", "")).toList());
    }
    return namespaces.orElseThrow();
  }

  /** Each token may read the first list, which has only the engines that it may use. */
  private List<LiveEngine> list(String namespace) throws IOException, InterruptedException {
    List<LiveEngine> engines = byNamespace.get(namespace);
    if (engines == null) {
      JsonObject usable = api.in(namespace).readIfAllowed("sys/internal/ui/mounts");
      engines = new ArrayList<>(parse(namespace, "", Json.objectOrEmpty(usable, "secret")));
      engines.addAll(parse(namespace, "auth/", Json.objectOrEmpty(usable, "auth")));
      engines.addAll(parse(namespace, "", api.in(namespace).readIfAllowed("sys/mounts")));
      engines.addAll(parse(namespace, "auth/", api.in(namespace).readIfAllowed("sys/auth")));
      byNamespace.put(namespace, engines);
    }
    return engines;
  }

  private List<LiveEngine> parse(String namespace, String prefix, JsonObject byPath) {
    return byPath.keySet().stream()
        .map(path ->
            new LiveEngine(
                api.in(namespace), prefix + path, Json.objectOrEmpty(byPath, path), true))
        .toList();
  }
}
