package vaultsnapshot.recovery.merge;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.items.AliasCase;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A cluster at one point in time: all its mounts, and those items that an incident has touched.
 *
 * @param mounts the mounts, by UUID
 * @param namespaces the paths of all namespaces except the root, by storage prefix
 * @param items roles, users, keys, policies and the like, by item ID
 * @param settingsAndSystemItems the items with a special storage format, such as the autopilot
 *     settings and audit devices, by item ID
 * @param secrets the KV secrets, by item ID
 * @param identities each namespace's entities and groups, by the storage prefix of its {@code
 *     identity/} mount
 * @param quotaTargets the path that each rate limit quota applies to, by the quota's own path. Only
 *     a running server reports this reliably, so the map is empty for past states
 */
public record ClusterState(
    Map<String, MountState> mounts,
    Map<String, FullPath> namespaces,
    Map<String, StoredItem> items,
    Map<String, ItemRecord> settingsAndSystemItems,
    Map<String, SecretState> secrets,
    Map<String, IdentityStore> identities,
    Map<String, FullPath> quotaTargets) {

  public ClusterState withSecrets(Map<String, SecretState> replacement) {
    return new ClusterState(
        mounts, namespaces, items, settingsAndSystemItems, replacement, identities, quotaTargets);
  }

  AliasCase aliasCase() {
    return AliasCase.of(mounts.values().stream().map(MountState::mount).toList());
  }

  ClusterState withAliasCase(AliasCase aliasCase) {
    Map<String, IdentityStore> stores = new LinkedHashMap<>();
    identities.forEach((prefix, store) -> stores.put(prefix, store.withAliasCase(aliasCase)));
    return new ClusterState(
        mounts, namespaces, items, settingsAndSystemItems, secrets, stores, quotaTargets);
  }

  /** Returns empty for a tainted mount too, which the server has begun to disable. */
  public Optional<MountState> activeMount(String uuid) {
    return Optional.ofNullable(mounts.get(uuid))
        .filter(found -> !found.mount().tableEntry().isTainted());
  }

  List<MountState> activeMounts() {
    return mounts.keySet().stream().flatMap(uuid -> activeMount(uuid).stream()).toList();
  }

  boolean hasNamespaceOf(MountState mount) {
    return mount.namespaceStoragePrefix().isEmpty()
        || namespaces.containsKey(mount.namespaceStoragePrefix());
  }

  Optional<StoredItem> item(String id) {
    return Optional.ofNullable(items.get(id));
  }

  Optional<ItemRecord> settingsOrSystemItem(String id) {
    return Optional.ofNullable(settingsAndSystemItems.get(id));
  }

  public Optional<SecretState> secret(String id) {
    return Optional.ofNullable(secrets.get(id));
  }

  public IdentityStore identitiesIn(String mountPrefix) {
    return identities.getOrDefault(mountPrefix, IdentityStore.of(List.of()));
  }

  /** Returns a fixed text, to keep the cluster's data out of logs and error messages. */
  @Override
  public String toString() {
    return "state of a cluster";
  }
}
