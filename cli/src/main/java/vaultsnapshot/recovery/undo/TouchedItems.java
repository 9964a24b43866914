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
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Collects the items that an incident changed or deleted, and reads that same set of items from
 * each of the three snapshots that are merged.
 */
final class TouchedItems {
  /**
   * The records that the merge compares as an {@link ItemPart}, and never copies from the snapshot.
   */
  private static final Set<Form> PARTS =
      EnumSet.of(Form.KV_SETTINGS, Form.AUTOPILOT, Form.AUDIT_DEVICES, Form.NAMESPACE);

  private final SnapshotMounts older;
  private final StorageKeyParser olderNames;

  /**
   * The IDs of the changed items that have their own storage records, such as roles and policies.
   * KV secrets, entities and groups are tracked separately.
   */
  private final Set<String> itemIds = new HashSet<>();

  /** The storage keys at which those items' changes were found. */
  private final Set<String> itemKeys = new HashSet<>();

  /** The storage prefixes to scan for those items. */
  private final Set<String> itemPrefixes = new HashSet<>();

  /** The storage keys of the changed records that are only compared, such as {@link #PARTS}. */
  private final Set<String> partKeys = new HashSet<>();

  private final Set<String> auditDevicePrefixes = new HashSet<>();
  private final Set<String> identityPrefixes = new HashSet<>();
  private boolean hasQuotas;

  /** What the incident left in each mount that took a deleted mount's path, by UUID. */
  private final Map<String, MountContents> successorMounts = new HashMap<>();

  private final Set<String> policyPrefixes = new HashSet<>();

  /**
   * The changed KV secrets, by their engine's storage prefix and then by name. Each value
   * identifies the secret's main storage record, which in KV v2 is its metadata.
   */
  private final Map<String, Map<String, ParsedStorageKey>> secrets = new HashMap<>();

  /**
   * Creates an empty set of items.
   *
   * @param older the snapshot from before the incident
   */
  TouchedItems(SnapshotMounts older, StorageKeyParser olderNames) {
    this.older = older;
    this.olderNames = olderNames;
  }

  /**
   * Adds all rate limit quotas to the set, even unchanged ones. If a quota's mount was replaced,
   * the quota has the same fields but applies to a different mount.
   */
  void addQuotas() {
    hasQuotas = true;
    itemPrefixes.add("sys/" + Quotas.PREFIX);
  }

  /**
   * Adds all static roles and OIDC keys. {@code diff} doesn't report that their credentials were
   * replaced, because that looks like a scheduled rotation.
   */
  void addAutoRotatedItems() throws IOException {
    List<String> prefixes = new ArrayList<>();
    for (NamespacedMount mount : older.all()) {
      String prefix = older.storagePrefixOf(mount);
      if (StalePasswords.hasStaticRoles(mount.entry())) {
        prefixes.add(prefix + StalePasswords.STATIC_ROLES);
      } else if (mount.entry().typeWithoutNsPrefix().equals("identity")) {
        prefixes.add(prefix + "oidc_tokens/named_keys/");
      }
    }
    StoredItem.find(older.snapshot(), olderNames, prefixes, (_, _) -> true)
        .forEach((id, item) -> add(item.parsedKey(), Set.of(id)));
  }

  /**
   * Adds all ACL policies, even unchanged ones, because the merge must know which have a deny rule.
   */
  void addPolicies() {
    for (NamespacedMount mount : older.all()) {
      if (mount.entry().typeWithoutNsPrefix().equals("system")) {
        policyPrefixes.add(older.storagePrefixOf(mount) + "policy/");
      }
    }
    itemPrefixes.addAll(policyPrefixes);
  }

  /**
   * Remembers the contents of the mounts that replace deleted ones, to notice later work in them.
   *
   * @param after the snapshot from after the incident
   */
  void addSuccessorMounts(SnapshotMounts after) throws IOException {
    Set<FullPath> freed = new HashSet<>();
    for (NamespacedMount old : older.all()) {
      if (after.byUuid(old.uuid()).isEmpty()) {
        freed.add(old.path());
      }
    }
    for (NamespacedMount mount : after.all()) {
      boolean isNew = older.byUuid(mount.uuid()).isEmpty();
      if (isNew && freed.contains(mount.path()) && MountWritePlanner.hasMovableType(mount)) {
        successorMounts.put(mount.uuid(), new MountContents(after, mount));
      }
    }
  }

  private List<FullPath> laterChanges(SnapshotMounts mounts, NamespacedMount mount)
      throws IOException {
    MountContents afterIncident = successorMounts.get(mount.uuid());
    if (afterIncident == null) {
      return List.of();
    }
    return new MountContents(mounts, mount)
        .changesSince(afterIncident, mounts.snapshot().takenAt()).stream()
            .map(mount.path()::resolve)
            .toList();
  }

  void add(ParsedStorageKey parsedKey, Set<String> ids) {
    Form form = parsedKey.type().form();
    if (form == Form.IDENTITIES) {
      identityPrefixes.add(parsedKey.mountStoragePrefix());
    } else if (form == Form.KV_METADATA || form == Form.OPAQUE) {
      // A secret has one ID: its engine's storage prefix, followed by its name.
      String name = ids.iterator().next().substring(parsedKey.mountStoragePrefix().length());
      secrets
          .computeIfAbsent(parsedKey.mountStoragePrefix(), _ -> new HashMap<>())
          .put(name, parsedKey);
    } else if (olderNames.isRecoverable(parsedKey) && !PARTS.contains(form)) {
      itemIds.addAll(ids);
      itemKeys.add(parsedKey.storageKey());
      itemPrefixes.add(prefixToScan(parsedKey));
    } else if (form == Form.AUDIT_DEVICES) {
      // Scan the records of all audit devices, because OpenBao stores a device under a new storage
      // key when it is enabled again.
      auditDevicePrefixes.add(parsedKey.storageKey().replaceFirst("audit/.*", "audit"));
    } else if (form != Form.MOUNTS) {
      partKeys.add(parsedKey.storageKey());
    }
  }

  /**
   * Returns the mount's storage prefix, or in {@code sys/}, which can hold millions of tokens and
   * leases, a longer one such as {@code sys/policy}.
   */
  private static String prefixToScan(ParsedStorageKey parsedKey) {
    if (!parsedKey.mountStoragePrefix().endsWith("sys/")) {
      return parsedKey.storagePrefix();
    }
    String firstWord = parsedKey.relativeKey().split("[/_]", 2)[0];
    return parsedKey.storagePrefix() + firstWord;
  }

  /**
   * Reads the changed KV secrets from a snapshot, and returns them by secret ID.
   *
   * @param needsValue tests, by secret ID, whether to read a KV v2 secret's value as well as its
   *     metadata
   */
  Map<String, SecretState> readSecrets(SnapshotMounts mounts, Predicate<String> needsValue)
      throws IOException, InterruptedException {
    Map<String, SecretState> states = new LinkedHashMap<>();
    for (NamespacedMount mount : mounts.all()) {
      Map<String, ParsedStorageKey> inMount = secrets.get(mounts.storagePrefixOf(mount));
      if (inMount != null && !mount.entry().isTainted()) {
        states.putAll(new SecretReader(mounts, mount, needsValue).read(inMount));
      }
    }
    return states;
  }

  /** Reads a snapshot's mounts, namespaces and changed items, except for KV secrets. */
  ClusterState readFrom(SnapshotMounts mounts, Map<String, FullPath> quotaPaths)
      throws IOException {
    OpenSnapshot snapshot = mounts.snapshot();
    StorageKeyParser keyParser = new StorageKeyParser(snapshot);
    Map<String, MountState> mounted = new LinkedHashMap<>();

    Map<String, IdentityStore> identities = new HashMap<>();
    for (NamespacedMount mount : mounts.all()) {
      String prefix = mounts.storagePrefixOf(mount);
      boolean isNewAndEmpty =
          older.byUuid(mount.uuid()).isEmpty()
              && !mount.entry().existsInEveryNamespace()
              && mounts.namespaceContaining(mount).isEmpty(mount.entry());
      mounted.put(
          mount.uuid(), new MountState(mount, prefix, isNewAndEmpty, laterChanges(mounts, mount)));
      if (identityPrefixes.contains(prefix)) {
        identities.put(prefix, IdentityStore.read(snapshot, prefix));
      }
    }
    Map<String, FullPath> namespaces = new HashMap<>();
    Namespace.storagePrefixesByPath(snapshot)
        .forEach((path, prefix) -> namespaces.put(prefix, new FullPath(path)));
    return new ClusterState(
        mounted,
        namespaces,
        readItems(snapshot, keyParser),
        readParts(snapshot, keyParser),
        Map.of(),
        identities,
        quotaPaths);
  }

  private Map<String, StoredItem> readItems(OpenSnapshot snapshot, StorageKeyParser keyParser)
      throws IOException {
    Map<String, StoredItem> found =
        StoredItem.find(snapshot, keyParser, itemPrefixes, this::isNeededForMerge);
    found.values().removeIf(item -> item.mainPart().isEmpty());
    return found;
  }

  /**
   * Returns whether to read a storage record for the merge. Besides the records of changed items,
   * this includes all items that are stored under their ID, because a recreated one has a new
   * storage key, and all PKI issuers and their private keys, because a CA needs its key.
   */
  private boolean isNeededForMerge(String path, ParsedStorageKey parsedKey) {
    return itemKeys.contains(parsedKey.storageKey())
        || parsedKey.type().form().isStoredById()
        || CaRecords.mustBeLoaded(parsedKey)
        || (hasQuotas && parsedKey.isQuota())
        || policyPrefixes.stream().anyMatch(parsedKey.storageKey()::startsWith)
        || itemIds.contains(parsedKey.itemId(path.substring(parsedKey.path().length())));
  }

  private Map<String, ItemPart> readParts(OpenSnapshot snapshot, StorageKeyParser keyParser)
      throws IOException {
    Map<String, ItemPart> parts = new HashMap<>();
    Instant takenAt = snapshot.takenAt();
    snapshot.scan(
        Stream.concat(partKeys.stream(), auditDevicePrefixes.stream()).toList(),
        (key, content) -> {
          ParsedStorageKey parsedKey = keyParser.parse(key);
          if (partKeys.contains(key) || parsedKey.type().form() == Form.AUDIT_DEVICES) {
            RecordReader.read(parsedKey, content.read(), takenAt)
                .forEach(part -> parts.put(part.id(), part));
          }
        });
    return parts;
  }
}
