package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord.Reading;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord.Risk;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvNames;
import vaultsnapshot.recovery.snapshot.kv.KvVersions;

/**
 * Maps damaged records to the items that they belong to, using their storage keys and related
 * intact records.
 */
final class DamageNames {
  private static final String LEASES = "expire/id/";

  private final OpenSnapshot intact;
  private final Set<String> keys;
  private final RecordNames names;
  private final Map<String, DamagedRecord> found = new HashMap<>();

  private DamageNames(OpenSnapshot snapshot, Set<String> keys) throws IOException {
    this.intact = snapshot.reading(new FilteredArchive(snapshot.archive(), keys::contains));
    this.keys = keys;
    this.names = new RecordNames(snapshot);
  }

  static List<DamagedRecord> describe(OpenSnapshot snapshot, List<String> keys) throws IOException {
    if (keys.isEmpty()) {
      return List.of();
    }
    try {
      return new DamageNames(snapshot, Set.copyOf(keys)).describeAll();
    } catch (DamagedArchiveException damagedTable) {
      return keys.stream().map(DamageNames::withoutMountTable).toList();
    }
  }

  private static DamagedRecord withoutMountTable(String key) {
    // Show only the start of the storage key, because the rest can contain a role ID.
    String start = key.replaceFirst("(?s)^((namespaces/[^/]+/)?[^/]+/[^/]+/).*", "$1");
    return new DamagedRecord(key, "", "sys/raw/" + start, "", Risk.CLUSTER, Reading.FAILS);
  }

  private List<DamagedRecord> describeAll() throws IOException {
    Map<String, List<RecordName>> byMount =
        keys.stream().map(names::of).collect(Collectors.groupingBy(RecordName::folder));
    byMount.values().forEach(records -> records.forEach(this::nameByKey));
    SnapshotMounts mounts = new SnapshotMounts(intact);
    for (NamespacedMount mount : mounts.all()) {
      List<RecordName> records = byMount.get(mounts.folderOf(mount));
      if (records != null && mount.entry().kind().equals(Mount.KV_V2)) {
        KvMount kv = KvMount.of(mount.entry(), mounts.home(mount)).orElseThrow();
        nameMetadata(mounts.home(mount), kv, records);
        nameVersions(kv);
      } else if (records != null && mount.entry().type().equals("approle")) {
        nameRoles(mounts.folderOf(mount), records);
      }
    }
    return found.values().stream().sorted(Comparator.comparing(DamagedRecord::name)).toList();
  }

  private void nameByKey(RecordName record) {
    String mount = record.mountPath();
    switch (record.type().form()) {
      case JSON, SETTINGS, OPAQUE, APP_ROLE, OIDC_KEY, UNKNOWN ->
          add(record, record.path(), "", Reading.ITEM_UNREADABLE);
      case COMPANION -> add(record, record.path(), record.name(), Reading.ITEM_UNREADABLE);
      case NAMED_JSON, ENGINE_KEY, KV_SETTINGS, IDENTITIES ->
          add(record, mount, record.name(), Reading.ITEM_UNREADABLE);
      case MFA_METHOD, MFA_ENFORCEMENT ->
          add(record, record.namespace() + "identity/mfa/", record.name(), Reading.ITEM_UNREADABLE);
      case KV_METADATA -> add(record, mount, "a secret's metadata", Reading.ITEM_UNREADABLE);
      case KV_VERSION -> add(record, mount, "a version of a secret", Reading.SKIPPED);
      case ROLE_ID, SECRET_ID, SECRET_ID_ACCESSOR ->
          add(record, mount + "role/", "a role ID or secret ID", Reading.ITEM_UNREADABLE);
      case NOISE -> nameRoutineRecord(record);
      case MOUNTS, TUNING, AUDIT_DEVICES, NAMESPACE, AUTOPILOT, SEAL, CORE, LOCKED ->
          add(record, "sys/raw/" + record.key(), "", Reading.FAILS);
    }
  }

  private void nameRoutineRecord(RecordName record) {
    if (isInSystem(record, LEASES + ".+")) {
      add(
          record,
          record.namespace() + record.name().substring(LEASES.length()),
          "lease",
          Reading.SKIPPED);
    } else if (isInSystem(record, "token/(id|accessor)/.+")) {
      add(
          record,
          record.mountPath() + record.name(),
          record.isToken() ? "token" : "token accessor",
          Reading.SKIPPED);
    } else {
      // Don't show the storage keys of lockouts and cubbyholes, because they contain credentials.
      boolean isSensitive = Set.of("lockouts", "cubbyholes").contains(record.type().path());
      add(
          record,
          record.mountPath(),
          isSensitive ? record.type().path() : record.name(),
          Reading.FAILS);
    }
  }

  private void nameMetadata(Namespace namespace, KvMount kv, List<RecordName> records)
      throws IOException {
    Optional<KvNames> secrets = KvNames.of(namespace, kv);
    for (RecordName record : records) {
      if (secrets.isPresent() && record.key().startsWith(kv.namePrefix())) {
        secrets
            .get()
            .nameOf(record.key())
            .ifPresent(name ->
                add(record, record.mountPath() + name, "metadata", Reading.ITEM_UNREADABLE));
      }
    }
  }

  private void nameVersions(KvMount kv) throws IOException {
    String saltKey = kv.storage() + "salt";
    String salt =
        new String(
            intact.getAll(Set.of(saltKey)).getOrDefault(saltKey, new byte[0]),
            StandardCharsets.UTF_8);
    intact.scan(
        List.of(kv.namePrefix()),
        (metadataKey, content) -> {
          KvMetadata secret = KvMetadata.read(metadataKey, content.read());
          for (long version : secret.readableVersions()) {
            String key = KvVersions.key(kv, salt, secret.name(), version);
            if (keys.contains(key)) {
              RecordName record = names.of(key);
              add(
                  record,
                  record.mountPath() + secret.name(),
                  "version " + version,
                  version == secret.currentVersion() ? Reading.ITEM_UNREADABLE : Reading.SKIPPED);
            }
          }
        });
  }

  private void nameRoles(String folder, List<RecordName> records) throws IOException {
    Map<String, String> bySecretIdFolder = new HashMap<>();
    List<String> withoutRoleId = new ArrayList<>();
    for (StoredItem role :
        StoredItem.find(intact, names, List.of(folder + "role"), (_, _) -> true).values()) {
      role.secretIdFolder().ifPresent(secretIds -> bySecretIdFolder.put(secretIds, role.path()));
      if (role.records().keySet().stream().noneMatch(key -> key.startsWith(folder + "role_id/"))) {
        withoutRoleId.add(role.path());
      }
    }
    for (RecordName record : records) {
      String role = bySecretIdFolder.get(record.secretIdFolder());
      if (role != null) {
        add(record, role, "secret ID", Reading.ITEM_UNREADABLE);
      } else if (record.type().form() == Form.ROLE_ID && withoutRoleId.size() == 1) {
        add(record, withoutRoleId.getFirst(), "role ID", Reading.ITEM_UNREADABLE);
      }
    }
  }

  private void add(RecordName record, String path, String detail, Reading reading) {
    found.put(
        record.key(),
        new DamagedRecord(record.key(), record.mountPath(), path, detail, riskOf(record), reading));
  }

  private static Risk riskOf(RecordName record) {
    if (isInSystem(record, LEASES + ".+")) {
      return Risk.LEASE;
    }
    boolean affectsOnlyItself =
        switch (record.type().form()) {
          case OPAQUE, KV_METADATA, KV_VERSION, APP_ROLE, ROLE_ID, SECRET_ID, SECRET_ID_ACCESSOR ->
              true;
          // A damaged policy affects only itself, except for a built-in policy, which a server
          // loads when it unseals. Only 'default' needs excluding here: the other built-in policies
          // have the form NOISE.
          case JSON ->
              record.isTransitKey() || isInSystem(record, "policy/(?!default$).+|workflows/.+");
          case NOISE -> isInSystem(record, "token/(id|accessor)/.+");
          default -> record.isTransitArchive();
        };
    return affectsOnlyItself ? Risk.OWN_ITEM : Risk.CLUSTER;
  }

  private static boolean isInSystem(RecordName record, String pattern) {
    return record.folder().endsWith("sys/") && record.name().matches("(?s)" + pattern);
  }
}
