package vaultsnapshot.recovery.merge;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * A cluster at one time: all its engines, and those items that an accident has touched.
 *
 * @param engines by their UUIDs
 * @param namespaces the paths of all namespaces except the root namespace, by their folders
 * @param items roles, users, keys, policies and the like, by their IDs
 * @param parts by their IDs: what is stored in another way, such as autopilot and audit devices
 * @param secrets by their IDs
 * @param identities by the folders of the engines {@code identity/}
 * @param quotaPaths what each quota limits, by the quota's path. Only a running server knows that
 */
public record ClusterState(
    Map<String, MountedEngine> engines,
    Map<String, FullPath> namespaces,
    Map<String, StoredItem> items,
    Map<String, ItemPart> parts,
    Map<String, SecretState> secrets,
    Map<String, IdentityStore> identities,
    Map<String, FullPath> quotaPaths) {

  public ClusterState withSecrets(Map<String, SecretState> others) {
    return new ClusterState(engines, namespaces, items, parts, others, identities, quotaPaths);
  }

  /** Returns an engine, unless the server has begun to disable it. */
  public Optional<MountedEngine> engine(String uuid) {
    return Optional.ofNullable(engines.get(uuid))
        .filter(found -> !found.engine().mount().isHalfRemoved());
  }

  List<MountedEngine> workingEngines() {
    return engines.keySet().stream().flatMap(uuid -> engine(uuid).stream()).toList();
  }

  boolean hasNamespaceOf(MountedEngine engine) {
    return engine.namespaceFolder().isEmpty() || namespaces.containsKey(engine.namespaceFolder());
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
