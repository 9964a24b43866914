package vaultsnapshot.recovery.inspect.diff;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * Finds the KV secrets that expired between two snapshots. Vault writes nothing when a secret
 * expires, so its record is the same in both.
 */
final class ExpiredSecrets {
  private final DiffSide first;
  private final DiffSide second;
  private final DiffScope scope;
  private final List<String> secretsPrefixes = new ArrayList<>();

  ExpiredSecrets(DiffSide first, DiffSide second, DiffScope scope) throws IOException {
    this.first = first;
    this.second = second;
    this.scope = scope;
    SnapshotMounts mounts = new SnapshotMounts(first.snapshot);
    for (NamespacedMount engine : mounts.all()) {
      String prefix = mounts.storagePrefixOf(engine);
      // The engine must still exist, and may have been moved into or out of the scope.
      if (second.keyParser.isUserMountPrefix(prefix)
          && (scope.overlaps(engine.fullPathText())
              || scope.overlaps(second.keyParser.parse(prefix).mountPath()))) {
        KvMount.of(engine.tableEntry(), mounts.namespaceReaderOf(engine))
            .filter(KvMount::isVersioned)
            .ifPresent(mount -> secretsPrefixes.add(mount.secretsPrefix()));
      }
    }
  }

  /**
   * Returns the first snapshot's metadata of the secrets that expire by the cutoff, by storage key.
   * This decrypts all KV metadata, unless the known deletion times rule out any expiry.
   */
  private Map<String, byte[]> readExpiringBy(Instant cutoff) throws IOException {
    if (!first.snapshot.kvDeletionTimes().mayHaveAnyBetween(first.takenAt, cutoff)) {
      return Map.of();
    }
    Map<String, byte[]> expiringMetadata = new ConcurrentHashMap<>();
    first.snapshot.scanInParallel(
        secretsPrefixes,
        (key, content) -> {
          byte[] metadata = content.read();
          KvMetadata secret = KvMetadata.read(key, metadata);
          if (secret.isDeletedOrGone(cutoff) && !secret.isDeletedOrGone(first.takenAt)) {
            expiringMetadata.put(key, metadata);
          }
        });
    return expiringMetadata;
  }

  /**
   * Returns the secrets that expired by the cutoff, which is the second snapshot's time. Leaves out
   * those whose metadata has changed, because {@code SnapshotComparer} reports them.
   */
  List<ChangedItem> findExpiredBy(Instant cutoff) throws IOException {
    Map<String, byte[]> expiringMetadata = readExpiringBy(cutoff);
    List<ChangedItem> expiredSecrets = new ArrayList<>();
    second.snapshot.scan(
        expiringMetadata.keySet(),
        (key, content) -> {
          byte[] metadata = expiringMetadata.get(key);
          if (metadata != null && Arrays.equals(metadata, content.read())) {
            toChangeIfInScope(first.keyParser.parse(key), KvMetadata.read(key, metadata))
                .ifPresent(expiredSecrets::add);
          }
        });
    return expiredSecrets;
  }

  private Optional<ChangedItem> toChangeIfInScope(ParsedStorageKey parsedKey, KvMetadata metadata) {
    String path = parsedKey.mountPath() + metadata.name();
    if (!scope.contains(path)
        && second.pathAfterMountMove(parsedKey, path).filter(scope::contains).isEmpty()) {
      return Optional.empty();
    }
    Change change =
        Change.of(Change.Kind.DELETED, scope.relativize(path), Change.Subject.EXPIRED_SECRET);
    Set<String> itemIds = Set.of(parsedKey.mountStoragePrefix() + metadata.name());
    return Optional.of(new ChangedItem(change, parsedKey, itemIds, Set.of(path), Optional.empty()));
  }
}
