package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.online.Difference;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.recover.paused.MergedItem;
import vaultsnapshot.recovery.recover.paused.PresentCluster;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.LostMount;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** Plans the items that come back as their stored records. That needs no code for each engine. */
final class RecordPlanner {
  private static final String ONLY_WHOLE = "Recover the whole engine, or use 'restore'.";

  private final RecoveryRequest request;
  private final PlanBuilder plan;
  private final OpenSnapshot older;
  private final RecordNames names;

  /** The beginning of full paths that the user doesn't type, because VAULT_NAMESPACE has it. */
  private final String base;

  /** The engines to search, by their folders. */
  private final Map<String, LostMount> engines = new TreeMap<>();

  private final List<Selection> selections = new ArrayList<>();

  RecordPlanner(RecoveryRequest request, PlanBuilder plan, OpenSnapshot older) throws IOException {
    this.request = request;
    this.plan = plan;
    this.older = older;
    this.names = new RecordNames(older);
    this.base = request.api().namespace().isEmpty() ? "" : request.api().namespace() + "/";
  }

  /** Adds a path to look for. */
  void add(Selection selection, String namespace, Mount engine) throws IOException {
    selections.add(selection);
    Namespace home = older.namespace(namespace);
    storesOf(home, engine)
        .forEach(mount -> engines.put(home.folderOf(mount), new LostMount(namespace, mount)));
  }

  /** Token roles and MFA have the paths of other engines, but are stored in {@code sys/}. */
  static List<Mount> storesOf(Namespace namespace, Mount engine) throws IOException {
    return namespace.mounts().stream()
        .filter(mount ->
            mount.equals(engine)
                || (mount.rootType().equals("system")
                    && engine.rootType().matches("token|identity")))
        .toList();
  }

  /** Returns whether a path or folder is among those to look for. */
  boolean covers(String path) {
    return isSelected(base + path);
  }

  /**
   * Compares the items with the cluster. That is only read if the snapshot has any.
   *
   * @return the selections that the snapshot doesn't have
   */
  List<Selection> plan(Task<PresentCluster> reader) throws IOException, InterruptedException {
    Map<String, StoredItem> old =
        StoredItem.find(older, names, engines.keySet(), (path, _) -> isSelected(path));
    for (Selection part : request.excluded()) {
      boolean matched = old.values().removeIf(item -> selects(part, item.path()));
      if (!matched
          && !old.isEmpty()
          && selections.stream().anyMatch(selection -> selection.contains(part))) {
        throw PlanBuilder.unmatchedExclusion(part);
      }
    }
    old.values().removeIf(item -> item.main().isEmpty());
    List<Selection> absent = new ArrayList<>(selections);
    old.values().forEach(item -> absent.removeIf(selection -> selects(selection, item.path())));
    List<StoredItem> fixed =
        old.values().stream().filter(item -> !names.canGoBack(item.source())).toList();
    old.values().removeIf(item -> !names.canGoBack(item.source()));
    fixed.stream().filter(item -> isNamed(pathOf(item))).forEach(this::refuse);
    for (Selection folder : selections) {
      if (folder.isFolder()
          && !absent.contains(folder)
          && old.values().stream().noneMatch(item -> selects(folder, item.path()))) {
        plan.refuse(folder.path(), "It has no item that can come back alone. " + ONLY_WHOLE);
      }
    }
    // Settings that were never written have no record.
    boolean mayBeDefaults =
        absent.stream()
            .anyMatch(selection -> selection.path().matches("(?s)(.*/)?config(/.*[^/])?"));
    if (old.isEmpty() && !mayBeDefaults) {
      return absent;
    }
    PresentCluster cluster = reader.run();
    Set<String> keys =
        Stream.concat(old.values().stream(), fixed.stream())
            .flatMap(item -> item.records().keySet().stream())
            .collect(Collectors.toSet());
    Map<String, StoredItem> now =
        StoredItem.find(
            cluster.snapshot(),
            names,
            engines.keySet(),
            (path, key) -> isSelected(path) || keys.contains(key));
    Map<String, byte[]> present = new HashMap<>();
    Instant takenAt;
    try (EntryReader entries = new EntryReader(cluster.snapshot().archive().open())) {
      takenAt = entries.archive().time();
      while (entries.next("")) {
        if (keys.contains(entries.key())) {
          present.put(
              entries.key(), cluster.snapshot().keyring().decrypt(entries.key(), entries.value()));
        }
      }
    }
    // In a folder, salts and the like count only if they differ, as in 'diff'.
    fixed.stream()
        .filter(item -> !plan.hasWholeMount(engineOf(item)))
        .filter(item ->
            item.records().entrySet().stream()
                .anyMatch(
                    record -> !Arrays.equals(record.getValue(), present.get(record.getKey()))))
        .forEach(this::refuse);
    Set<String> takenPaths =
        now.entrySet().stream()
            .filter(item -> item.getValue().main().isPresent() && !old.containsKey(item.getKey()))
            .map(item -> item.getValue().path())
            .collect(Collectors.toSet());
    for (String id :
        Stream.concat(old.keySet().stream(), now.keySet().stream()).distinct().toList()) {
      Optional<StoredItem> then = Optional.ofNullable(old.get(id));
      Optional<StoredItem> live = Optional.ofNullable(now.get(id));
      StoredItem item = then.or(() -> live).orElseThrow();
      String path = pathOf(item);
      if (then.isPresent() && takenPaths.contains(item.path())) {
        plan.refuse(path, "Vault has another one with this name. Rename that one first.");
      } else if (then.isPresent()
          || (item.isSettings() && absent.removeIf(selection -> selection.path().equals(path)))) {
        boolean oldCredentials =
            request.oldCredentials().stream()
                .anyMatch(selection -> selects(selection, item.path()));
        decide(
            item,
            path,
            new RecordComparison(then, live, takenAt, oldCredentials),
            oldCredentials,
            present,
            cluster);
      }
    }
    return absent;
  }

  private void refuse(StoredItem item) {
    plan.refuse(
        pathOf(item),
        "It is a salt, an engine's own key, or a record that this version doesn't know. An old one could make newer data unreadable. "
            + ONLY_WHOLE);
  }

  private String pathOf(StoredItem item) {
    return item.path().substring(base.length());
  }

  private LostMount engineOf(StoredItem item) {
    return Objects.requireNonNull(engines.get(item.source().folder()));
  }

  private void decide(
      StoredItem item,
      String path,
      RecordComparison comparison,
      boolean oldCredentials,
      Map<String, byte[]> present,
      PresentCluster cluster)
      throws IOException {
    LostMount engine = engineOf(item);
    Optional<Mount> live = cluster.find(engine.namespace(), engine.mount().uuid());
    if (plan.hasWholeMount(engine)) {
      return;
    }
    if (live.isEmpty()) {
      plan.refuse(
          path,
          "Its engine was disabled, or the snapshot comes from another cluster. A new engine has other salts and keys. Recover all of it: vault-snapshot recover --whole "
              + Printable.shellWord(engine.fullPath().substring(base.length())));
    } else if (comparison.takesFromOthers(present)) {
      plan.refuse(path, "Another role has its role ID now. Give that one another role ID first.");
    } else {
      Difference difference = comparison.difference();
      if (difference.state() != Difference.State.SAME
          && !live.get().path().equals(engine.mount().path())) {
        difference =
            difference.losing(
                List.of(
                    "its old path (the item itself comes back, but its engine is at %s now)"
                        .formatted(live.get().path())));
      }
      String name = item.source().name();
      Optional<String> login =
          engine.mount().type().equals("approle") && name.startsWith("role/")
              ? Json.text(comparison.fields(), "role_id")
              : Optional.of(name)
                  .filter(_ -> engine.mount().isLogin() && name.startsWith("user/"))
                  .map(user -> user.substring("user/".length()));
      boolean isOld = oldCredentials || difference.state() == Difference.State.MISSING;
      plan.addMerged(
          new MergedItem(
              path,
              engine.namespace(),
              live.get(),
              name,
              login.map(Secret::new),
              isOld,
              comparison.changes(path, engine.mount().uuid())),
          difference,
          isNamed(path));
    }
  }

  private boolean isNamed(String path) {
    return selections.stream()
        .anyMatch(selection -> !selection.isFolder() && selection.path().equals(path));
  }

  private boolean isSelected(String fullPath) {
    return selections.stream().anyMatch(selection -> selects(selection, fullPath));
  }

  private boolean selects(Selection selection, String fullPath) {
    return fullPath.startsWith(base)
        && selection.targetOf(fullPath.substring(base.length())).isPresent();
  }
}
