package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.snapshot.FilteredArchive;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord.CommandEffect;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord.ServerRisk;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvPathCipher;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/** Maps damaged records to their items, using their storage keys and related intact records. */
final class DamageClassifier {
  private static final String LEASE_PREFIX = "expire/id/";

  private final UnsealedSnapshot intactView;
  private final Set<String> damagedKeys;
  private final StorageKeyParser keyParser;
  private final Map<String, DamagedRecord> damagedRecordsByKey = new HashMap<>();

  private DamageClassifier(UnsealedSnapshot snapshot, Set<String> damagedKeys) throws IOException {
    this.intactView =
        snapshot.withArchive(new FilteredArchive(snapshot.archive(), damagedKeys::contains));
    this.damagedKeys = damagedKeys;
    this.keyParser = new StorageKeyParser(snapshot);
  }

  static List<DamagedRecord> classify(UnsealedSnapshot snapshot, List<String> damagedKeys)
      throws IOException {
    if (damagedKeys.isEmpty()) {
      return List.of();
    }
    try {
      return new DamageClassifier(snapshot, Set.copyOf(damagedKeys)).classifyAll();
    } catch (DamagedArchiveException damagedMountTable) {
      return damagedKeys.stream().map(DamageClassifier::classifyWithoutMountTable).toList();
    }
  }

  private static DamagedRecord classifyWithoutMountTable(String key) {
    // Show only the start of the storage key, because the rest can contain a role ID.
    String path = "sys/raw/" + key.replaceFirst("(?s)^((namespaces/[^/]+/)?[^/]+/[^/]+/).*", "$1");
    return new DamagedRecord(
        key,
        /* mountPath= */ "",
        path,
        /* detail= */ "",
        ServerRisk.MAY_SEAL_CLUSTER,
        CommandEffect.COMMAND_FAILS);
  }

  private List<DamagedRecord> classifyAll() throws IOException {
    Map<String, List<ParsedStorageKey>> recordsByMount =
        damagedKeys.stream()
            .map(keyParser::parse)
            .collect(Collectors.groupingBy(ParsedStorageKey::mountStoragePrefix));
    recordsByMount.values().forEach(records -> records.forEach(this::classifyByKey));

    // For KV v2 and AppRole, replace that result if intact records reveal the exact item.
    SnapshotMounts mounts = new SnapshotMounts(intactView);
    for (NamespacedMount mount : mounts.all()) {
      List<ParsedStorageKey> records = recordsByMount.get(mounts.storagePrefixOf(mount));
      if (records != null && mount.tableEntry().typeLabel().equals(Mount.KV_V2)) {
        KvMount kv = KvMount.of(mount.tableEntry(), mounts.namespaceReaderOf(mount)).orElseThrow();
        classifyKvMetadata(mounts.namespaceReaderOf(mount), kv, records);
        classifyKvVersions(kv);
      } else if (records != null && mount.tableEntry().type().equals("approle")) {
        classifyAppRoleRecords(mounts.storagePrefixOf(mount), records);
      }
    }
    return damagedRecordsByKey.values().stream()
        .sorted(Comparator.comparing(DamagedRecord::displayName))
        .toList();
  }

  private void classifyByKey(ParsedStorageKey record) {
    String mount = record.mountPath();
    switch (record.type().format()) {
      case JSON, SETTINGS, KV_V1_SECRET, APP_ROLE, OIDC_KEY, UNKNOWN ->
          put(record, record.path(), "", CommandEffect.ITEM_UNREADABLE);
      case SECONDARY_RECORD ->
          put(record, record.path(), record.relativeKey(), CommandEffect.ITEM_UNREADABLE);
      case JSON_BY_ID, SALT_OR_KEY, KV_SETTINGS, IDENTITIES ->
          put(record, mount, record.relativeKey(), CommandEffect.ITEM_UNREADABLE);
      case MFA_METHOD, MFA_ENFORCEMENT ->
          put(
              record,
              record.namespace() + "identity/mfa/",
              record.relativeKey(),
              CommandEffect.ITEM_UNREADABLE);
      case KV_METADATA -> put(record, mount, "a secret's metadata", CommandEffect.ITEM_UNREADABLE);
      case KV_VERSION -> put(record, mount, "a version of a secret", CommandEffect.NONE);
      case ROLE_ID, SECRET_ID, SECRET_ID_ACCESSOR ->
          put(record, mount + "role/", "a role ID or secret ID", CommandEffect.ITEM_UNREADABLE);
      case ROUTINE -> classifyRoutineRecord(record);
      case MOUNTS, TUNING, AUDIT_DEVICES, NAMESPACE, AUTOPILOT, SEAL, CORE, UNDECRYPTABLE ->
          put(record, "sys/raw/" + record.storageKey(), "", CommandEffect.COMMAND_FAILS);
    }
  }

  /** Of the records that change in normal operation, commands can skip only leases and tokens. */
  private void classifyRoutineRecord(ParsedStorageKey record) {
    if (matchesUnderSys(record, LEASE_PREFIX + ".+")) {
      String leaseId = record.relativeKey().substring(LEASE_PREFIX.length());
      put(record, record.namespace() + leaseId, "lease", CommandEffect.NONE);
    } else if (matchesUnderSys(record, "token/(id|accessor)/.+")) {
      String detail = record.isToken() ? "token" : "token accessor";
      put(record, record.mountPath() + record.relativeKey(), detail, CommandEffect.NONE);
    } else {
      // A routine record's template is its category. The storage keys of lockouts and cubbyholes
      // contain credentials, so don't show them.
      String category = record.type().pathTemplate();
      boolean isSensitive = Set.of("lockouts", "cubbyholes").contains(category);
      String detail = isSensitive ? category : record.relativeKey();
      put(record, record.mountPath(), detail, CommandEffect.COMMAND_FAILS);
    }
  }

  private void classifyKvMetadata(
      NamespaceReader namespace, KvMount kv, List<ParsedStorageKey> records) throws IOException {
    Optional<KvPathCipher> pathCipher = KvPathCipher.of(namespace, kv);
    for (ParsedStorageKey record : records) {
      if (pathCipher.isPresent() && record.storageKey().startsWith(kv.secretsPrefix())) {
        Optional<String> name = pathCipher.get().decryptPath(record.storageKey());
        if (name.isPresent()) {
          put(record, record.mountPath() + name.get(), "metadata", CommandEffect.ITEM_UNREADABLE);
        }
      }
    }
  }

  private void classifyKvVersions(KvMount kv) throws IOException {
    String salt = kv.readSalt(intactView);
    intactView.scan(
        List.of(kv.secretsPrefix()),
        (metadataKey, content) -> {
          KvMetadata metadata = KvMetadata.read(metadataKey, content.read());
          for (long version : metadata.undestroyedVersions()) {
            String key = KvVersionReader.dataStorageKey(kv, salt, metadata.name(), version);
            if (damagedKeys.contains(key)) {
              ParsedStorageKey record = keyParser.parse(key);
              boolean isCurrent = version == metadata.currentVersion();
              CommandEffect effect = isCurrent ? CommandEffect.ITEM_UNREADABLE : CommandEffect.NONE;
              put(record, record.mountPath() + metadata.name(), "version " + version, effect);
            }
          }
        });
  }

  private void classifyAppRoleRecords(String prefix, List<ParsedStorageKey> records)
      throws IOException {
    Map<String, String> rolesBySecretIdPrefix = new HashMap<>();
    List<String> rolesWithoutRoleId = new ArrayList<>();
    for (StoredItem role :
        StoredItem.find(intactView, keyParser, List.of(prefix + "role"), (_, _) -> true).values()) {
      role.secretIdPrefix()
          .ifPresent(secretIdPrefix -> rolesBySecretIdPrefix.put(secretIdPrefix, role.path()));
      if (role.contentsByKey().keySet().stream()
          .noneMatch(key -> key.startsWith(prefix + "role_id/"))) {
        rolesWithoutRoleId.add(role.path());
      }
    }
    for (ParsedStorageKey record : records) {
      String role = rolesBySecretIdPrefix.get(record.secretIdPrefix());
      if (role != null) {
        put(record, role, "secret ID", CommandEffect.ITEM_UNREADABLE);
      } else if (record.type().format() == RecordFormat.ROLE_ID && rolesWithoutRoleId.size() == 1) {
        // The storage key of a role ID is a hash, so its role is only known by elimination.
        put(record, rolesWithoutRoleId.getFirst(), "role ID", CommandEffect.ITEM_UNREADABLE);
      }
    }
  }

  private void put(ParsedStorageKey record, String path, String detail, CommandEffect effect) {
    damagedRecordsByKey.put(
        record.storageKey(),
        new DamagedRecord(
            record.storageKey(), record.mountPath(), path, detail, riskOf(record), effect));
  }

  private static ServerRisk riskOf(ParsedStorageKey record) {
    if (matchesUnderSys(record, LEASE_PREFIX + ".+")) {
      return ServerRisk.LEASE_SEALS_CLUSTER;
    }
    boolean affectsOnlyItself =
        switch (record.type().format()) {
          case KV_V1_SECRET,
              KV_METADATA,
              KV_VERSION,
              APP_ROLE,
              ROLE_ID,
              SECRET_ID,
              SECRET_ID_ACCESSOR ->
              true;
          // A damaged policy affects only itself, except for a built-in policy, which a server
          // loads when it unseals. Only 'default' needs excluding here: the other built-in policies
          // have the format ROUTINE.
          case JSON ->
              record.isTransitKey()
                  || matchesUnderSys(record, "policy/(?!default$).+|workflows/.+");
          case ROUTINE -> matchesUnderSys(record, "token/(id|accessor)/.+");
          default -> record.isTransitArchive();
        };
    return affectsOnlyItself ? ServerRisk.ITEM_ONLY : ServerRisk.MAY_SEAL_CLUSTER;
  }

  private static boolean matchesUnderSys(ParsedStorageKey record, String pattern) {
    return record.mountStoragePrefix().endsWith("sys/")
        && record.relativeKey().matches("(?s)" + pattern);
  }
}
