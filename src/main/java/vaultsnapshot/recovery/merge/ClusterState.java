package vaultsnapshot.recovery.merge;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * A cluster at one time: all its mounts, and those items that an incident has touched.
 *
 * @param mounts by their UUIDs
 * @param namespaces the paths of all namespaces except the root namespace, by their folders
 * @param items roles, users, keys, policies and the like, by their IDs
 * @param parts by their IDs: the items with a special storage format, such as autopilot and audit
 *     devices
 * @param secrets by their IDs
 * @param identities by the folders of the {@code identity/} mounts
 * @param quotaPaths what each quota limits, by the quota's path. Only a running server knows that
 */
public record ClusterState(
    Map<String, MountState> mounts,
    Map<String, FullPath> namespaces,
    Map<String, StoredItem> items,
    Map<String, ItemPart> parts,
    Map<String, SecretState> secrets,
    Map<String, IdentityStore> identities,
    Map<String, FullPath> quotaPaths) {

  public ClusterState withSecrets(Map<String, SecretState> others) {
    return new ClusterState(mounts, namespaces, items, parts, others, identities, quotaPaths);
  }

  /** Returns a mount, unless the server has begun to disable it. */
  public Optional<MountState> mount(String uuid) {
    return Optional.ofNullable(mounts.get(uuid))
        .filter(found -> !found.mount().entry().isHalfRemoved());
  }

  List<MountState> workingMounts() {
    return mounts.keySet().stream().flatMap(uuid -> mount(uuid).stream()).toList();
  }

  boolean hasNamespaceOf(MountState mount) {
    return mount.namespaceFolder().isEmpty() || namespaces.containsKey(mount.namespaceFolder());
  }

  Optional<StoredItem> item(String id) {
    return Optional.ofNullable(items.get(id));
  }

  Optional<ItemPart> part(String id) {
    return Optional.ofNullable(parts.get(id));
  }

  Optional<SecretState> secret(String id) {
    return Optional.ofNullable(secrets.get(id));
  }

  public IdentityStore identitiesIn(String folder) {
    return identities.getOrDefault(folder, IdentityStore.of(List.of()));
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return "state of a cluster";
  }
}
