package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.IdentityBucket;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;

/**
 * Applies planned changes of entities and groups to Vault's identity storage buckets. Logins change
 * the buckets all the time, so unlike other records, their new content can't be computed when the
 * plan is made. It is computed from the snapshot that is taken during the pause.
 */
final class IdentityBuckets {
  private IdentityBuckets() {}

  /**
   * Returns the new, unencrypted content of each identity storage bucket that the changes affect,
   * by storage key.
   *
   * @throws ExplainedException if an entity or group has changed since the plan was made, or would
   *     share its name or an alias with another identity, for example after a login
   */
  static Map<String, byte[]> applyChanges(OpenSnapshot paused, List<IdentityChange> changes)
      throws IOException {
    Map<String, byte[]> buckets = new HashMap<>();
    for (Map.Entry<String, List<IdentityChange>> mount :
        changes.stream().collect(Collectors.groupingBy(IdentityChange::storagePrefix)).entrySet()) {
      String prefix = mount.getKey();
      IdentityStore before = IdentityStore.read(paused, prefix);
      IdentityStore after = before.with(mount.getValue());
      Set<String> duplicates = after.duplicates();
      for (IdentityChange change : mount.getValue()) {
        if (!change.appliesTo(before.get(change.id())) || duplicates.contains(change.id())) {
          throw SnapshotMerge.changedSincePlanError(change.itemPath());
        }
      }
      for (IdentityBucket.Kind kind : IdentityBucket.Kind.values()) {
        Map<String, List<String>> idsByKey =
            mount.getValue().stream()
                .map(IdentityChange::id)
                .filter(id ->
                    storedIn(kind, before, id).isPresent() || storedIn(kind, after, id).isPresent())
                .collect(Collectors.groupingBy(id -> prefix + kind.nameFor(id)));
        Map<String, byte[]> stored = paused.readAll(idsByKey.keySet());
        for (Map.Entry<String, List<String>> ids : idsByKey.entrySet()) {
          String key = ids.getKey();
          IdentityBucket bucket = IdentityBucket.read(key, stored.getOrDefault(key, new byte[0]));
          ids.getValue().forEach(id -> bucket.put(kind, id, storedIn(kind, after, id)));
          buckets.put(key, bucket.toBytes(key.substring(prefix.length())));
        }
      }
    }
    return buckets;
  }

  private static Optional<ProtobufMessage> storedIn(
      IdentityBucket.Kind kind, IdentityStore store, String id) {
    return store.get(id).flatMap(identity -> identity.storedIn(kind));
  }
}
