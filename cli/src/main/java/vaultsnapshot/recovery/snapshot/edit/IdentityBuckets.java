package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.AliasCase;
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
  static Map<String, byte[]> computeChangedBuckets(
      UnsealedSnapshot snapshot, List<IdentityChange> changes) throws IOException {
    if (changes.isEmpty()) {
      return Map.of();
    }
    AliasCase aliasCase = AliasCase.of(new SnapshotMounts(snapshot).all());
    Map<String, byte[]> buckets = new HashMap<>();
    for (Map.Entry<String, List<IdentityChange>> mountChanges :
        changes.stream().collect(Collectors.groupingBy(IdentityChange::storagePrefix)).entrySet()) {
      String prefix = mountChanges.getKey();
      IdentityStore before = IdentityStore.read(snapshot, prefix);
      IdentityStore after = before.withChanges(mountChanges.getValue(), aliasCase);
      Set<String> duplicateIds = after.duplicateIds();
      for (IdentityChange change : mountChanges.getValue()) {
        if (!change.isUnchangedSincePlanning(before.get(change.id()))
            || duplicateIds.contains(change.id())) {
          throw SnapshotMerge.changedSincePlanError(change.itemPath());
        }
      }
      for (IdentityBucket.Kind kind : IdentityBucket.Kind.values()) {
        Map<String, List<String>> idsByKey =
            mountChanges.getValue().stream()
                .map(IdentityChange::id)
                .filter(id ->
                    storedMessage(kind, before, id).isPresent()
                        || storedMessage(kind, after, id).isPresent())
                .collect(Collectors.groupingBy(id -> prefix + kind.relativeKeyFor(id)));
        Map<String, byte[]> storedBuckets = snapshot.readRecords(idsByKey.keySet());
        for (Map.Entry<String, List<String>> bucketIds : idsByKey.entrySet()) {
          String key = bucketIds.getKey();
          IdentityBucket bucket =
              IdentityBucket.read(key, storedBuckets.getOrDefault(key, new byte[0]));
          bucketIds
              .getValue()
              .forEach(id -> bucket.putOrRemove(kind, id, storedMessage(kind, after, id)));
          buckets.put(key, bucket.toBytes(key.substring(prefix.length())));
        }
      }
    }
    return buckets;
  }

  private static Optional<ProtobufMessage> storedMessage(
      IdentityBucket.Kind kind, IdentityStore store, String id) {
    return store.get(id).flatMap(identity -> identity.messageForBucket(kind));
  }
}
