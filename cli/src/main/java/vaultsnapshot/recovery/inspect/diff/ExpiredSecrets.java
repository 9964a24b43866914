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
  private final DiffSide before;
  private final DiffSide after;
  private final DiffScope scope;
  private final List<String> metadataPrefixes = new ArrayList<>();

  ExpiredSecrets(DiffSide before, DiffSide after, DiffScope scope) throws IOException {
    this.before = before;
    this.after = after;
    this.scope = scope;
    SnapshotMounts mounts = new SnapshotMounts(before.snapshot);
    for (NamespacedMount engine : mounts.all()) {
      String prefix = mounts.storagePrefixOf(engine);
      // The engine must still exist, and may have been moved into or out of the scope.
      if (after.keyParser.isUserMountPrefix(prefix)
          && (scope.overlaps(engine.fullPathText())
              || scope.overlaps(after.keyParser.parse(prefix).mountPath()))) {
        KvMount.of(engine.tableEntry(), mounts.namespaceReaderOf(engine))
            .filter(KvMount::isVersioned)
            .ifPresent(mount -> metadataPrefixes.add(mount.secretIndexPrefix()));
      }
    }
  }

  /**
   * Returns the first snapshot's metadata of the secrets that expire by the cutoff, by storage key.
   * This decrypts all KV metadata, unless the known deletion times rule out any expiry.
   */
  private Map<String, byte[]> readExpiringBy(Instant cutoff) throws IOException {
    if (!before.snapshot.kvDeletionTimes().mayHaveAnyBetween(before.takenAt, cutoff)) {
      return Map.of();
    }
    Map<String, byte[]> expiringMetadata = new ConcurrentHashMap<>();
    before.snapshot.scanInParallel(
        metadataPrefixes,
        (key, content) -> {
          byte[] metadata = content.read();
          KvMetadata secret = KvMetadata.read(key, metadata);
          if (secret.isDeleted(cutoff) && !secret.isDeleted(before.takenAt)) {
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
    after.snapshot.scan(
        expiringMetadata.keySet(),
        (key, content) -> {
          byte[] metadata = expiringMetadata.get(key);
          if (metadata != null && Arrays.equals(metadata, content.read())) {
            toChangeIfInScope(before.keyParser.parse(key), KvMetadata.read(key, metadata))
                .ifPresent(expiredSecrets::add);
          }
        });
    return expiredSecrets;
  }

  private Optional<ChangedItem> toChangeIfInScope(ParsedStorageKey parsedKey, KvMetadata metadata) {
    String path = parsedKey.mountPath() + metadata.name();
    if (!scope.contains(path)
        && after.pathAfterMountMove(parsedKey, path).filter(scope::contains).isEmpty()) {
      return Optional.empty();
    }
    Change change =
        Change.of(Change.Kind.DELETED, scope.relativize(path), Change.Subject.EXPIRED_SECRET);
    Set<String> ids = Set.of(parsedKey.mountStoragePrefix() + metadata.name());
    return Optional.of(new ChangedItem(change, parsedKey, ids, Set.of(path), Optional.empty()));
  }
}
