package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Collects the items that the merge needs: those that an incident changed or deleted, and some
 * unchanged ones. It reads that same set from each of the three snapshots.
 *
 * <p>A read covers only the items that were added before it. So add the items first, and then call
 * {@link #readStateWithoutSecrets} and {@link #readSecrets} for each snapshot. An earlier read
 * lacks the items added since, so it must be repeated to include them.
 */
final class MergeScope {
  /** The merge compares these records, but never copies them from the snapshot. */
  private static final Set<RecordFormat> COMPARE_ONLY_FORMATS =
      EnumSet.of(
          RecordFormat.KV_SETTINGS,
          RecordFormat.AUTOPILOT,
          RecordFormat.AUDIT_DEVICES,
          RecordFormat.NAMESPACE);

  private final SnapshotMounts older;
  private final StorageKeyParser olderKeyParser;

  private final StoredItemScope storedItems = new StoredItemScope();

  /** The changed records that have a compare-only format, or can't be recovered. */
  private final Set<String> compareOnlyKeys = new HashSet<>();

  private final Set<String> auditDevicePrefixes = new HashSet<>();
  private final Set<String> identityPrefixes = new HashSet<>();

  /** What the incident left in each successor, by UUID. */
  private final Map<String, MountContents> successorContents = new HashMap<>();

  /** The changed KV secrets' main records (in KV v2, metadata), by storage prefix and name. */
  private final Map<String, Map<String, ParsedStorageKey>> kvKeysByEngine = new HashMap<>();

  MergeScope(SnapshotMounts older, StorageKeyParser olderKeyParser) {
    this.older = older;
    this.olderKeyParser = olderKeyParser;
  }

  /** Adds even unchanged quotas: if its mount was replaced, a quota applies to another mount. */
  void addQuotas() {
    storedItems.addAllQuotas();
  }

  /**
   * Adds all static roles and OIDC keys. {@code diff} doesn't report that their credentials were
   * replaced, because that looks like a scheduled rotation.
   */
  void addAutoRotatedItems() throws IOException {
    List<String> prefixes = new ArrayList<>();
    for (NamespacedMount mount : older.all()) {
      String prefix = older.storagePrefixOf(mount);
      if (StalePasswords.supportsRotateRole(mount.tableEntry())) {
        prefixes.add(prefix + StalePasswords.STATIC_ROLE_PREFIX);
      } else if (mount.tableEntry().baseType().equals("identity")) {
        prefixes.add(prefix + "oidc_tokens/named_keys/");
      }
    }
    StoredItem.find(older.snapshot(), olderKeyParser, prefixes, (_, _) -> true)
        .forEach((id, item) -> add(item.parsedKey(), Set.of(id)));
  }

  /** Adds even unchanged ACL policies, because the merge must know which have a deny rule. */
  void addPolicies() {
    for (NamespacedMount mount : older.all()) {
      if (mount.tableEntry().baseType().equals("system")) {
        storedItems.addAllPoliciesIn(older.storagePrefixOf(mount) + "policy/");
      }
    }
  }

  /**
   * Remembers the contents of each <i>successor</i>, a new mount at a deleted mount's path, if the
   * undo could move it aside. From then on, {@link #readStateWithoutSecrets} reports changes in
   * them, so call this just before reading the current state.
   */
  void watchSuccessorMounts(SnapshotMounts after) throws IOException {
    Set<FullPath> freedPaths = new HashSet<>();
    for (NamespacedMount oldMount : older.all()) {
      if (after.byUuid(oldMount.uuid()).isEmpty()) {
        freedPaths.add(oldMount.path());
      }
    }
    for (NamespacedMount mount : after.all()) {
      boolean isNew = older.byUuid(mount.uuid()).isEmpty();
      if (isNew && freedPaths.contains(mount.path()) && MountWritePlanner.isMovableAside(mount)) {
        successorContents.put(mount.uuid(), new MountContents(after, mount));
      }
    }
  }

  private List<FullPath> findChangesInSuccessor(SnapshotMounts mounts, NamespacedMount mount)
      throws IOException {
    MountContents earlier = successorContents.get(mount.uuid());
    if (earlier == null) {
      return List.of();
    }
    return new MountContents(mounts, mount)
        .pathsChangedSince(earlier, mounts.snapshot().takenAt()).stream()
            .map(mount.path()::append)
            .toList();
  }

  void add(ParsedStorageKey parsedKey, Set<String> ids) {
    RecordFormat format = parsedKey.type().format();
    if (format == RecordFormat.IDENTITIES) {
      // A namespace's entities and groups are always read together.
      identityPrefixes.add(parsedKey.mountStoragePrefix());
    } else if (format == RecordFormat.KV_METADATA || format == RecordFormat.KV_V1_SECRET) {
      addSecret(parsedKey, ids.iterator().next()); // A secret has only one ID.
    } else if (olderKeyParser.isRecoverable(parsedKey) && !COMPARE_ONLY_FORMATS.contains(format)) {
      storedItems.add(parsedKey, ids);
    } else if (format == RecordFormat.AUDIT_DEVICES) {
      // Scan all audit devices, because OpenBao gives a re-enabled device a new storage key.
      auditDevicePrefixes.add(parsedKey.storageKey().replaceFirst("audit/.*", "audit"));
    } else if (format != RecordFormat.MOUNTS) { // All mounts are read anyway.
      compareOnlyKeys.add(parsedKey.storageKey());
    }
  }

  private void addSecret(ParsedStorageKey parsedKey, String id) {
    // A secret's ID is its engine's storage prefix, followed by its name.
    String enginePrefix = parsedKey.mountStoragePrefix();
    String name = id.substring(enginePrefix.length());
    kvKeysByEngine.computeIfAbsent(enginePrefix, _ -> new HashMap<>()).put(name, parsedKey);
  }

  /** Returns the changed KV secrets by ID. {@code needsValue} picks the KV v2 values to read. */
  Map<String, SecretState> readSecrets(SnapshotMounts mounts, Predicate<String> needsValue)
      throws IOException, InterruptedException {
    Map<String, SecretState> states = new LinkedHashMap<>();
    for (NamespacedMount mount : mounts.all()) {
      Map<String, ParsedStorageKey> keysByName = kvKeysByEngine.get(mounts.storagePrefixOf(mount));
      if (keysByName != null && !mount.tableEntry().isTainted()) {
        states.putAll(new KvStateReader(mounts, mount, needsValue).read(keysByName));
      }
    }
    return states;
  }

  /**
   * Reads a snapshot's mounts, namespaces and changed items, except for KV secrets.
   *
   * @param quotaPaths the path that each quota limits, as the running server reports it. Empty for
   *     a past state
   */
  ClusterState readStateWithoutSecrets(SnapshotMounts mounts, Map<String, FullPath> quotaPaths)
      throws IOException {
    UnsealedSnapshot snapshot = mounts.snapshot();
    StorageKeyParser keyParser = new StorageKeyParser(snapshot);
    Map<String, MountState> mountsByUuid = new LinkedHashMap<>();
    Map<String, IdentityStore> identities = new HashMap<>();
    for (NamespacedMount mount : mounts.all()) {
      String prefix = mounts.storagePrefixOf(mount);
      boolean isNewAndEmpty =
          older.byUuid(mount.uuid()).isEmpty()
              && !mount.tableEntry().isBuiltIn()
              && mounts.namespaceReaderOf(mount).isMountEmpty(mount.tableEntry());
      mountsByUuid.put(
          mount.uuid(),
          new MountState(mount, prefix, isNewAndEmpty, findChangesInSuccessor(mounts, mount)));
      if (identityPrefixes.contains(prefix)) {
        identities.put(prefix, IdentityStore.read(snapshot, prefix));
      }
    }
    Map<String, FullPath> namespaces = new HashMap<>();
    NamespaceReader.storagePrefixesByPath(snapshot)
        .forEach((path, prefix) -> namespaces.put(prefix, new FullPath(path)));
    return new ClusterState(
        mountsByUuid,
        namespaces,
        storedItems.read(snapshot, keyParser),
        readCompareOnlyItems(snapshot, keyParser),
        /* secrets= */ Map.of(),
        identities,
        quotaPaths);
  }

  private Map<String, ItemRecord> readCompareOnlyItems(
      UnsealedSnapshot snapshot, StorageKeyParser keyParser) throws IOException {
    Map<String, ItemRecord> records = new HashMap<>();
    Instant takenAt = snapshot.takenAt();
    snapshot.scan(
        Stream.concat(compareOnlyKeys.stream(), auditDevicePrefixes.stream()).toList(),
        (key, content) -> {
          ParsedStorageKey parsedKey = keyParser.parse(key);
          if (compareOnlyKeys.contains(key)
              || parsedKey.type().format() == RecordFormat.AUDIT_DEVICES) {
            RecordParser.parse(parsedKey, content.read(), takenAt)
                .forEach(record -> records.put(record.id(), record));
          }
        });
    return records;
  }
}
