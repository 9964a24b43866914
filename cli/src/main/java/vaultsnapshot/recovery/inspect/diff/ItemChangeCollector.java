package vaultsnapshot.recovery.inspect.diff;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.Change.Subject;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.OidcClients;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;

/**
 * Collects the records that differ between two snapshots, and combines them into one change per
 * item. An {@link ItemRecord} is what one storage record holds of one item. An item exists if its
 * <i>main</i> record does. Its <i>preferred</i> record is the main one, or else a secondary one.
 */
final class ItemChangeCollector {
  static final String SAME_VALUE_CATEGORY = "rewrites"; // Written again, but unchanged.

  private static final Set<String> ID_LIST_FIELDS = Set.of("members", "parent_groups");

  private final Map<String, Long> itemCountsByMount = new HashMap<>();

  private final DiffSide first;
  private final DiffSide second;
  private final Consumer<String> countRoutineChange;
  private final Map<String, DifferingItem> items = new LinkedHashMap<>();
  private final Map<String, KvVersionChange> changedKvVersions = new HashMap<>();
  private final SecretIdCounts secretIdCounts;
  private final Map<String, String> identityNames = new HashMap<>();

  private record KvVersionChange(ParsedStorageKey parsedKey, Kind kind) {}

  ItemChangeCollector(
      DiffSide first,
      DiffSide second,
      SecretIdCounts secretIdCounts,
      Consumer<String> countRoutineChange) {
    this.first = first;
    this.second = second;
    this.countRoutineChange = countRoutineChange;
    this.secretIdCounts = secretIdCounts;
  }

  /** Compares the items in one storage record of both snapshots, and keeps those that differ. */
  void add(List<ItemRecord> inFirst, List<ItemRecord> inSecond) {
    Map<String, ItemRecord> unmatched = new LinkedHashMap<>();
    inSecond.forEach(record -> unmatched.put(record.id(), record));
    boolean differs = false;
    for (ItemRecord record : inFirst) {
      ItemRecord match = unmatched.get(record.id());
      if (match != null && Json.equalsExactly(record.fields(), match.fields())) {
        unmatched.remove(record.id());
      } else {
        registerFromFirst(record);
        differs = true;
      }
    }
    unmatched.values().forEach(this::registerFromSecond);
    if (!differs && unmatched.isEmpty()) {
      countRoutineChange.accept(SAME_VALUE_CATEGORY);
    }
  }

  private void registerFromFirst(ItemRecord record) {
    DifferingItem item = register(record);
    if (record.isMainRecord()) {
      item.inFirst = Optional.of(record);
    }
  }

  private void registerFromSecond(ItemRecord record) {
    DifferingItem item = register(record);
    if (record.isMainRecord()) {
      item.inSecond = Optional.of(record);
    }
  }

  private DifferingItem register(ItemRecord record) {
    record.secretIdPrefix().ifPresent(secretIdCounts::addChangedRole);
    if (record.type().format() == RecordFormat.IDENTITIES) {
      Json.text(record.fields(), "name")
          .ifPresent(name -> identityNames.putIfAbsent(record.id(), name));
    }
    return items.computeIfAbsent(record.id(), _ -> new DifferingItem(record));
  }

  void addKvVersion(ParsedStorageKey parsedKey, Kind kind) {
    changedKvVersions.put(parsedKey.storageKey(), new KvVersionChange(parsedKey, kind));
  }

  /** Counts a record of an added or deleted mount, if it is an item that users know. */
  void countItemOfMount(ParsedStorageKey parsedKey) {
    if (parsedKey.type().format().isUserManaged()) {
      itemCountsByMount.merge(parsedKey.mountStoragePrefix(), 1L, Long::sum);
    }
  }

  /**
   * Passes the changes within the scope to the receiver, and returns the number outside it. Call
   * this once, after all records were added.
   */
  long emitAndCountOutOfScope(DiffScope scope, Consumer<ChangedItem> receiver) throws IOException {
    // Complete the items first. A recreated group must be paired before its members are named.
    Map<String, String> salts = readSalts();
    pairRecreated();
    Set<String> reusedMountPaths = findReusedMountPaths();
    loadMemberNamesAndRoles();
    Map<String, String> upgradedValueHashes = hashUpgradedKvValues(salts);
    // An OIDC key's clients show whether it was recreated or only rotated.
    OidcClients.attachToOidcKeys(first.snapshot, mainRecords(item -> item.inFirst));
    OidcClients.attachToOidcKeys(second.snapshot, mainRecords(item -> item.inSecond));

    ItemDescriber describer =
        new ItemDescriber(
            first,
            second,
            countRoutineChange,
            secretIdCounts,
            identityNames,
            upgradedValueHashes,
            itemCountsByMount,
            reusedMountPaths);
    long outOfScopeCount = emitItems(describer, scope, receiver);
    return outOfScopeCount + emitOrphanKvVersions(salts, scope, receiver);
  }

  private List<ItemRecord> mainRecords(Function<DifferingItem, Optional<ItemRecord>> recordInSide) {
    return items.values().stream().flatMap(item -> recordInSide.apply(item).stream()).toList();
  }

  private long emitItems(ItemDescriber describer, DiffScope scope, Consumer<ChangedItem> receiver) {
    Set<String> changedPaths = new HashSet<>();
    if (!scope.paths().isEmpty()) {
      items.values().forEach(item -> changedPaths.addAll(item.paths()));
    }
    long outOfScopeCount = 0;
    for (DifferingItem item : items.values()) {
      Optional<Change> change = describer.describe(item, scope);
      if (change.isEmpty()) {
        continue;
      }
      if (isInScope(scope, item, change.get())
          || isSelectedThroughMovedMount(scope, item, changedPaths)) {
        Set<String> ids = item.preferredRecords().map(ItemRecord::id).collect(Collectors.toSet());
        ParsedStorageKey key = item.preferredRecord().parsedKey();
        receiver.accept(new ChangedItem(change.get(), key, ids, item.paths(), item.policyTexts()));
      } else {
        outOfScopeCount++;
      }
    }
    return outOfScopeCount;
  }

  private long emitOrphanKvVersions(
      Map<String, String> salts, DiffScope scope, Consumer<ChangedItem> receiver) {
    long outOfScopeCount = 0;
    for (KvVersionChange orphan : orphanKvVersions(salts)) {
      String path = orphan.parsedKey().path();
      if (scope.contains(path)) {
        Change change = Change.of(orphan.kind(), scope.relativize(path), Subject.RECORD);
        receiver.accept(ChangedItem.of(change, orphan.parsedKey()));
      } else {
        outOfScopeCount++;
      }
    }
    return outOfScopeCount;
  }

  /** Joins a deleted item and an added item that have the same name, but different IDs. */
  private void pairRecreated() {
    Map<String, DifferingItem> deletedByName = new HashMap<>();
    for (DifferingItem item : items.values()) {
      if (item.inSecond.isEmpty() && item.preferredRecord().type().format().isStoredById()) {
        item.inFirst.ifPresent(inFirst -> deletedByName.put(inFirst.qualifiedName(), item));
      }
    }
    for (DifferingItem added : List.copyOf(items.values())) {
      if (added.inFirst.isEmpty() && added.preferredRecord().type().format().isStoredById()) {
        DifferingItem original = deletedByName.remove(added.preferredRecord().qualifiedName());
        if (original != null) {
          original.inSecond = added.inSecond;
          items.remove(added.preferredRecord().id());
        }
      }
    }
  }

  /** A mount and its replacement at the same path stay two changes, each with its own count. */
  private Set<String> findReusedMountPaths() {
    Set<String> reusedMountPaths = new HashSet<>();
    Set<String> paths = new HashSet<>();
    for (DifferingItem item : items.values()) {
      boolean isMount = item.preferredRecord().type().format() == RecordFormat.MOUNTS;
      boolean isInOneSnapshot = item.mainRecords().count() == 1;
      if (isMount && isInOneSnapshot && !paths.add(item.preferredRecord().path())) {
        reusedMountPaths.add(item.preferredRecord().path());
      }
    }
    return reusedMountPaths;
  }

  /** Reads the KV v2 salts, by storage key. They determine the storage keys of secret versions. */
  private Map<String, String> readSalts() throws IOException {
    Map<String, String> salts = new HashMap<>();
    addMissingSalts(salts, first, mainRecords(item -> item.inFirst));
    addMissingSalts(salts, second, mainRecords(item -> item.inSecond));
    return salts;
  }

  private static void addMissingSalts(
      Map<String, String> salts, DiffSide side, List<ItemRecord> records) throws IOException {
    Set<String> keys =
        records.stream()
            .filter(record -> record.type().format() == RecordFormat.KV_METADATA)
            .map(ItemRecord::saltStorageKey)
            .filter(key -> !salts.containsKey(key))
            .collect(Collectors.toSet());
    side.snapshot
        .readRecords(keys)
        .forEach((key, salt) -> salts.put(key, new String(salt, StandardCharsets.UTF_8)));
  }

  /** Hashes the v2 value of each secret whose KV engine was upgraded between the snapshots. */
  private Map<String, String> hashUpgradedKvValues(Map<String, String> salts) throws IOException {
    Map<String, String> hashes = new HashMap<>();
    hashes.putAll(
        KvUpgrades.hashValues(first.snapshot, upgradedRecords(item -> item.inFirst), salts));
    hashes.putAll(
        KvUpgrades.hashValues(second.snapshot, upgradedRecords(item -> item.inSecond), salts));
    return hashes;
  }

  private List<ItemRecord> upgradedRecords(
      Function<DifferingItem, Optional<ItemRecord>> recordInSide) {
    return items.values().stream()
        .filter(DifferingItem::wasUpgradedToKvV2)
        .flatMap(item -> recordInSide.apply(item).stream())
        .filter(KvUpgrades::isVersioned)
        .toList();
  }

  /**
   * Rereads the first snapshot to find the names of added or removed group members, and the roles
   * of destroyed secret IDs. The comparison didn't keep their storage records, which are unchanged,
   * because caching all unchanged records would take as much memory as the snapshot.
   */
  private void loadMemberNamesAndRoles() throws IOException {
    Set<String> foldersToScan = new TreeSet<>(secretIdCounts.unchangedRoleFolders());
    Set<String> memberIds = new HashSet<>();
    for (DifferingItem item : items.values()) {
      if (item.preferredRecord().type().format() == RecordFormat.IDENTITIES) {
        for (FieldChange field : item.compareFields(first, second).fieldChanges()) {
          if (ID_LIST_FIELDS.contains(field.name())) {
            memberIds.addAll(field.removed());
            memberIds.addAll(field.added());
            foldersToScan.add(item.preferredRecord().parsedKey().mountStoragePrefix() + "packer/");
          }
        }
      }
    }
    Set<String> idPrefixesToFind = secretIdCounts.idPrefixesOfUnchangedRoles();
    first.scanItemRecords(
        foldersToScan,
        record -> {
          if (memberIds.contains(record.id())) {
            Json.text(record.fields(), "name")
                .ifPresent(name -> identityNames.put(record.id(), name));
          } else if (record.secretIdPrefix().filter(idPrefixesToFind::contains).isPresent()) {
            idPrefixesToFind.remove(record.secretIdPrefix().orElseThrow());
            // The role is the same in both snapshots, but is listed for its destroyed secret IDs.
            registerFromFirst(record);
            registerFromSecond(record);
          }
        });
    // The other secret IDs outlived roles deleted before the first snapshot, so they are routine.
    idPrefixesToFind.forEach(
        idPrefix -> countRoutineChange.accept(SnapshotComparer.SECRET_IDS_CATEGORY));
  }

  /** Returns the differing KV v2 version records whose secrets' metadata hasn't changed. */
  private List<KvVersionChange> orphanKvVersions(Map<String, String> salts) {
    Set<String> keysOfChangedSecrets = new HashSet<>();
    for (DifferingItem item : items.values()) {
      item.mainRecords()
          .filter(record -> record.type().format() == RecordFormat.KV_METADATA)
          .flatMap(record ->
              record.versionStorageKeys(salts.getOrDefault(record.saltStorageKey(), "")).stream())
          .filter(changedKvVersions::containsKey)
          .forEach(keysOfChangedSecrets::add);
    }
    return changedKvVersions.values().stream()
        .filter(version -> !keysOfChangedSecrets.contains(version.parsedKey().storageKey()))
        .toList();
  }

  /**
   * In a moved mount, {@code new/db} selects the deleted {@code old/db}, unless another changed
   * item has that path.
   */
  private boolean isSelectedThroughMovedMount(
      DiffScope scope, DifferingItem item, Set<String> changedPaths) {
    return item.inFirst
        .filter(_ -> item.inSecond.isEmpty())
        .flatMap(inFirst -> second.pathAfterMountMove(inFirst.parsedKey(), inFirst.path()))
        .filter(path -> scope.contains(path) && !changedPaths.contains(path))
        .isPresent();
  }

  private static boolean isInScope(DiffScope scope, DifferingItem item, Change change) {
    if (item.preferredRecord().type().format() == RecordFormat.MOUNTS
        && change.kind() == Kind.CHANGED) {
      return item.mainRecords().anyMatch(record -> scope.overlaps(record.path()));
    }
    return item.paths().stream().anyMatch(scope::contains);
  }
}
