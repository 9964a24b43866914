package vaultsnapshot.recovery.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The engines and login methods of all readable namespaces in a snapshot. Paths are complete. */
public final class Engines {
  private final OpenSnapshot snapshot;
  private final Set<String> namespacePrefixes;
  private final Map<String, Namespace> readable = new HashMap<>();
  private final List<Engine> all = new ArrayList<>();
  private final Map<String, Engine> byPath = new HashMap<>();
  private final Map<String, Engine> byUuid = new HashMap<>();

  public Engines(OpenSnapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    this.namespacePrefixes = snapshot.namespaces();
    for (String path : snapshot.readableNamespaces()) {
      Namespace namespace = snapshot.namespace(path);
      readable.put(path, namespace);
      for (Mount mount : namespace.mounts()) {
        Engine engine = new Engine(path, mount);
        all.add(engine);
        byPath.put(engine.fullPath(), engine);
        if (!mount.isHalfRemoved()) {
          byUuid.put(mount.uuid(), engine);
        }
      }
    }
  }

  public OpenSnapshot snapshot() {
    return snapshot;
  }

  public List<Engine> all() {
    return Collections.unmodifiableList(all);
  }

  /** Returns the engine that has a path. The engine's own path may lack its slash. */
  public Optional<Engine> owning(String path) {
    return Folders.upFrom(path + "/").stream()
        .map(byPath::get)
        .filter(Objects::nonNull)
        .findFirst();
  }

  /** Returns the engine with this UUID, unless the server has begun to disable it. */
  public Optional<Engine> byUuid(String uuid) {
    return Optional.ofNullable(byUuid.get(uuid));
  }

  /** Returns the engine {@code sys/} of a namespace, which also stores token roles and MFA. */
  public Engine system(String namespace) {
    return Objects.requireNonNull(byPath.get(FullPath.of(namespace, "sys/").text()));
  }

  /** Returns the path of the namespace that has a path, without a slash at its end. */
  public String namespaceOf(String path) {
    String longest =
        Folders.upFrom(path).stream().filter(namespacePrefixes::contains).findFirst().orElse("");
    return longest.isEmpty() ? "" : longest.substring(0, longest.length() - 1);
  }

  /** Returns nothing if the snapshot lacks the namespace, or the cluster's keys don't open it. */
  public Optional<Namespace> namespace(String path) {
    return Optional.ofNullable(readable.get(path));
  }

  /** Returns the namespace of one of these engines. */
  public Namespace home(Engine engine) {
    return namespace(engine.namespace()).orElseThrow();
  }

  /** Returns the beginning of the keys of an engine's records. */
  public String folderOf(Engine engine) {
    return home(engine).folderOf(engine.mount());
  }

  /** Returns the folders with an engine's items. Token roles and MFA are stored in {@code sys/}. */
  public List<String> storesOf(Engine engine) {
    return engine.mount().rootType().matches("token|identity")
        ? List.of(folderOf(engine), folderOf(system(engine.namespace())))
        : List.of(folderOf(engine));
  }

  /** Returns the folders of OpenBao's workflows, which lie outside all engines' folders. */
  public List<String> workflowFolders() {
    return readable.values().stream().map(home -> home.folder() + Namespace.WORKFLOWS).toList();
  }

  /** Counts the leases of a secrets engine, or the tokens of a login method. */
  public long countLeases(Engine engine) throws IOException {
    AtomicLong leases = new AtomicLong();
    String folder = home(engine).folder() + "sys/expire/id/" + engine.mount().path();
    snapshot.scan(List.of(folder), (_, _) -> leases.incrementAndGet());
    return leases.get();
  }
}
