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
    LostRestrictingEntities finder = new LostRestrictingEntities(olderMounts, currentMounts);
    Set<FullPath> entities = new TreeSet<>();
    for (Map.Entry<String, Set<String>> entry : finder.newAliasKeysByNamespace(plan).entrySet()) {
      entities.addAll(finder.findInNamespace(entry.getKey(), entry.getValue()));
    }
    // The plan recovers these entities itself.
    plan.changes().forEach(change -> entities.remove(change.path()));
    return entities.isEmpty()
        ? List.of()
        : List.of(PlanNotice.RESTRICTIONS_MISSING.noteAbout(List.copyOf(entities)));
  }

  /** An alias key names a login that the plan creates, as accessor/name or accessor/roleId. */
  private Map<String, Set<String>> newAliasKeysByNamespace(Plan plan) throws IOException {
    Map<String, NamespacedMount> mountsByItemPath = new HashMap<>();
    for (PlannedChange change : plan.changes()) {
      if (change.action() == PlannedChange.Action.CREATE && change.accessChange().isPresent()) {
        olderMounts
            .findMountOf(change.path().text())
            .filter(mount -> mount.tableEntry().baseType().matches("userpass|approle"))
            .ifPresent(mount -> mountsByItemPath.put(change.path().text(), mount));
      }
    }
    Map<String, Set<String>> aliasKeysByNamespace = new HashMap<>();
    List<String> prefixes =
        mountsByItemPath.values().stream().map(olderMounts::storagePrefixOf).distinct().toList();
    for (StoredItem item : readOlderItems(prefixes, mountsByItemPath.keySet())) {
      NamespacedMount mount = Objects.requireNonNull(mountsByItemPath.get(item.path()));
      String name = Json.text(item.fields(), "role_id").orElse(item.path().replaceFirst(".*/", ""));
      aliasKeysByNamespace
          .computeIfAbsent(mount.namespace(), _ -> new HashSet<>())
          .add((mount.accessor() + "/" + name).toLowerCase(Locale.ROOT));
    }
    return aliasKeysByNamespace;
  }

  private List<FullPath> findInNamespace(String namespace, Set<String> aliasKeys)
      throws IOException {
    Set<String> keysWithoutEntity = new HashSet<>(aliasKeys);
    readIdentities(currentMounts, namespace).all().stream()
        .flatMap(LostRestrictingEntities::aliasKeysOf)
        .forEach(keysWithoutEntity::remove);
    IdentityStore older = readIdentities(olderMounts, namespace);
    List<Identity> lostEntities =
        older.all().stream()
            .filter(entity -> aliasKeysOf(entity).anyMatch(keysWithoutEntity::contains))
            .toList();
    Set<PolicyName> policies = new HashSet<>();
    lostEntities.forEach(entity -> policies.addAll(older.policiesOf(entity)));
    Set<PolicyName> denyingPolicies =
        DenyPolicies.readWithDenyRule(policies, olderMounts.namespace(namespace).orElseThrow());
    return lostEntities.stream()
        .filter(entity ->
            entity.isDisabled()
                || older.policiesOf(entity).stream().anyMatch(denyingPolicies::contains))
        .map(entity -> FullPath.of(namespace, "identity/" + entity.namePath()))
        .toList();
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
