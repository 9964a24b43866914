package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.DenyPolicies;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Finds the users and AppRoles that a plan recreates without an entity that restricted them. At
 * their next login, Vault would give them a new entity that is enabled and denies nothing.
 */
public final class LostRestrictingEntities {
  private final SnapshotMounts olderMounts;
  private final SnapshotMounts currentMounts;

  private LostRestrictingEntities(SnapshotMounts olderMounts, SnapshotMounts currentMounts) {
    this.olderMounts = olderMounts;
    this.currentMounts = currentMounts;
  }

  /** Returns a warning that lists those entities, or an empty list if there are none. */
  public static List<Note> findWarnings(
      Plan plan, SnapshotMounts olderMounts, SnapshotMounts currentMounts) throws IOException {
    List<FullPath> createdPaths =
        plan.changes().stream()
            .filter(change -> change.action() == PlannedChange.Action.CREATE)
            .map(PlannedChange::path)
            .toList();
    Set<FullPath> entities =
        new TreeSet<>(findByLogin(createdPaths, olderMounts, currentMounts).values());
    // The plan recovers these entities itself.
    plan.changes().forEach(change -> entities.remove(change.path()));
    return entities.isEmpty()
        ? List.of()
        : List.of(PlanNotice.RESTRICTIONS_MISSING.noteAbout(List.copyOf(entities)));
  }

  /**
   * Returns the restricting entity that each user or AppRole among the {@code createdPaths} has
   * lost. The caller must check whether its plan recovers that entity.
   */
  public static Map<FullPath, FullPath> findByLogin(
      List<FullPath> createdPaths, SnapshotMounts olderMounts, SnapshotMounts currentMounts)
      throws IOException {
    LostRestrictingEntities finder = new LostRestrictingEntities(olderMounts, currentMounts);
    Map<FullPath, FullPath> entitiesByLogin = new HashMap<>();
    for (Map.Entry<String, Map<String, FullPath>> entry :
        finder.loginsByNamespace(createdPaths).entrySet()) {
      entitiesByLogin.putAll(finder.findInNamespace(entry.getKey(), entry.getValue()));
    }
    return entitiesByLogin;
  }

  /** Returns whether the snapshot has an entity or group at this path. */
  public static boolean hasIdentity(SnapshotMounts mounts, FullPath path) throws IOException {
    if (IdentityPath.parseNamePath(path.text()).isEmpty()) {
      return false;
    }
    String namespace = mounts.namespacePathOf(path.text());
    return readIdentities(mounts, namespace).all().stream()
        .anyMatch(identity -> pathOf(identity, namespace).equals(path));
  }

  /** Returns the logins by their alias keys, which are accessor/name or accessor/roleId. */
  private Map<String, Map<String, FullPath>> loginsByNamespace(List<FullPath> createdPaths)
      throws IOException {
    Map<String, NamespacedMount> mountsByItemPath = new HashMap<>();
    for (FullPath path : createdPaths) {
      olderMounts
          .findMountOf(path.text())
          .filter(mount -> mount.tableEntry().baseType().matches("userpass|approle"))
          .ifPresent(mount -> mountsByItemPath.put(path.text(), mount));
    }

    Map<String, Map<String, FullPath>> loginsByNamespace = new HashMap<>();
    List<String> prefixes =
        mountsByItemPath.values().stream().map(olderMounts::storagePrefixOf).distinct().toList();
    for (StoredItem item : readOlderItems(prefixes, mountsByItemPath.keySet())) {
      NamespacedMount mount = Objects.requireNonNull(mountsByItemPath.get(item.path()));
      String name = Json.text(item.fields(), "role_id").orElse(item.path().replaceFirst(".*/", ""));
      loginsByNamespace
          .computeIfAbsent(mount.namespace(), _ -> new HashMap<>())
          .put((mount.accessor() + "/" + name).toLowerCase(Locale.ROOT), new FullPath(item.path()));
    }
    return loginsByNamespace;
  }

  private Map<FullPath, FullPath> findInNamespace(
      String namespace, Map<String, FullPath> loginsByAliasKey) throws IOException {
    Map<String, FullPath> loginsWithoutEntity = new HashMap<>(loginsByAliasKey);
    readIdentities(currentMounts, namespace).all().stream()
        .flatMap(LostRestrictingEntities::aliasKeysOf)
        .forEach(loginsWithoutEntity::remove);

    IdentityStore older = readIdentities(olderMounts, namespace);
    List<Identity> lostEntities =
        older.all().stream()
            .filter(entity -> aliasKeysOf(entity).anyMatch(loginsWithoutEntity::containsKey))
            .toList();
    Set<PolicyName> policies = new HashSet<>();
    lostEntities.forEach(entity -> policies.addAll(older.policiesOf(entity)));
    Set<PolicyName> denyingPolicies =
        DenyPolicies.readWithDenyRule(policies, olderMounts.namespace(namespace).orElseThrow());

    Map<FullPath, FullPath> entitiesByLogin = new HashMap<>();
    for (Identity entity : lostEntities) {
      if (entity.isDisabled()
          || older.policiesOf(entity).stream().anyMatch(denyingPolicies::contains)) {
        aliasKeysOf(entity)
            .map(loginsWithoutEntity::get)
            .filter(Objects::nonNull)
            .forEach(login -> entitiesByLogin.put(login, pathOf(entity, namespace)));
      }
    }
    return entitiesByLogin;
  }

  private static FullPath pathOf(Identity identity, String namespace) {
    return FullPath.of(namespace, "identity/" + identity.namePath());
  }

  private List<StoredItem> readOlderItems(List<String> prefixes, Set<String> paths)
      throws IOException {
    if (paths.isEmpty()) {
      return List.of();
    }
    UnsealedSnapshot snapshot = olderMounts.snapshot();
    return StoredItem.find(
            snapshot, new StorageKeyParser(snapshot), prefixes, (path, _) -> paths.contains(path))
        .values()
        .stream()
        .filter(item -> item.mainRecord().isPresent())
        .toList();
  }

  private static IdentityStore readIdentities(SnapshotMounts mounts, String namespace)
      throws IOException {
    Optional<NamespacedMount> mount =
        mounts.findMountOf(FullPath.of(namespace, "identity/").text());
    return mount.isEmpty()
        ? IdentityStore.of(List.of())
        : IdentityStore.read(mounts.snapshot(), mounts.storagePrefixOf(mount.get()));
  }

  /** Vault ignores the case of an alias's name. */
  private static Stream<String> aliasKeysOf(Identity entity) {
    return entity.aliases().stream().map(alias -> alias.accessorAndName().toLowerCase(Locale.ROOT));
  }
}
