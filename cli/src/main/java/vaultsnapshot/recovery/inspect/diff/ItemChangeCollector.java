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
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.OidcClients;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;

/**
 * Collects the item parts that differ between two snapshots, and combines them into one change per
 * item. An item part is the portion of an item that one storage record holds.
 */
final class ItemChangeCollector {
  static final String UNCHANGED_REWRITES = "rewrites";

  private static final Set<String> ID_LIST_FIELDS = Set.of("members", "parent_groups");

  /** The number of items in each added or deleted mount, by the mount's storage prefix. */
  private final Map<String, Long> entryCountsByMount = new HashMap<>();

  private final SnapshotCursor before;
  private final SnapshotCursor after;
  private final Consumer<String> countRoutineChange;
  private final Map<String, DifferingItem> items = new LinkedHashMap<>();
  private final Map<String, Version> versions = new HashMap<>();
  private final SecretIdCounts secretIdCounts;
  private final Map<String, String> identityNames = new HashMap<>();

  private record Version(ParsedStorageKey parsedKey, Kind kind) {}

  ItemChangeCollector(
      SnapshotCursor before,
      SnapshotCursor after,
      SecretIdCounts secretIdCounts,
      Consumer<String> countRoutineChange) {
    this.before = before;
    this.after = after;
    this.countRoutineChange = countRoutineChange;
    this.secretIdCounts = secretIdCounts;
  }

  /** Compares one storage record's item parts in the two snapshots, and keeps those that differ. */
  void add(List<ItemPart> old, List<ItemPart> newParts) {
    Map<String, ItemPart> unmatchedParts = new LinkedHashMap<>();
    newParts.forEach(part -> unmatchedParts.put(part.id(), part));
    boolean differs = false;
    for (ItemPart part : old) {
      ItemPart match = unmatchedParts.get(part.id());
      if (match != null && Json.isIdentical(part.fields(), match.fields())) {
        unmatchedParts.remove(part.id());
      } else {
        keepFromFirst(part);
        differs = true;
      }
    }
    unmatchedParts.values().forEach(this::keepFromSecond);
    if (!differs && unmatchedParts.isEmpty()) {
      countRoutineChange.accept(UNCHANGED_REWRITES);
    }
  }

  private void keepFromFirst(ItemPart part) {
    DifferingItem item = register(part);
    if (part.isMainRecord()) {
      item.partBefore = Optional.of(part);
    }
  }

  private void keepFromSecond(ItemPart part) {
    DifferingItem item = register(part);
    if (part.isMainRecord()) {
      item.partAfter = Optional.of(part);
    }
  }

  private DifferingItem register(ItemPart part) {
    part.secretIdPrefix().ifPresent(secretIdCounts::addChangedRole);
    if (part.type().form() == RecordFormat.IDENTITIES) {
      Json.text(part.fields(), "name")
          .ifPresent(name -> identityNames.putIfAbsent(part.id(), name));
    }
    return items.computeIfAbsent(part.id(), _ -> new DifferingItem(part));
  }

  void addVersion(ParsedStorageKey parsedKey, Kind kind) {
    versions.put(parsedKey.storageKey(), new Version(parsedKey, kind));
  }

  /** Counts a record of an added or deleted mount, if it is an item that users know. */
  void countMountEntry(ParsedStorageKey parsedKey) {
    if (parsedKey.type().form().isUserItem()) {
      entryCountsByMount.merge(parsedKey.mountStoragePrefix(), 1L, Long::sum);
    }
  }

  /**
   * Passes the changes within the scope to the receiver, and returns the number outside it. Call
   * this once, after all records were added.
   */
  long emitChanges(DiffScope scope, Consumer<ChangedItem> receiver) throws IOException {
    // Complete the items first. Finding a recreated group's member names needs its parts paired.
    Map<String, String> salts = readSalts();
    pairNamesakes();
    Set<String> reusedMountPaths = findReusedMountPaths();
    loadMemberNamesAndRoles();
    Map<String, String> upgradedValueHashes = hashUpgradedKvValues(salts);
    // An OIDC key's clients show whether it was recreated or only rotated.
    OidcClients.attachToKeys(before.snapshot, mainParts(item -> item.partBefore));
    OidcClients.attachToKeys(after.snapshot, mainParts(item -> item.partAfter));

    ItemDescriber describer =
        new ItemDescriber(
            before,
            after,
            countRoutineChange,
            secretIdCounts,
            identityNames,
            upgradedValueHashes,
            entryCountsByMount,
            reusedMountPaths);
    long outOfScopeItemCount = emitItems(describer, scope, receiver);
    return outOfScopeItemCount + emitStrayVersions(salts, scope, receiver);
  }

  private List<ItemPart> mainParts(Function<DifferingItem, Optional<ItemPart>> partInSide) {
    return items.values().stream().flatMap(item -> partInSide.apply(item).stream()).toList();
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
        Set<String> ids = item.mainPartsOrFallback().map(ItemPart::id).collect(Collectors.toSet());
        ParsedStorageKey key = item.identifyingPart().parsedKey();
        receiver.accept(new ChangedItem(change.get(), key, ids, item.paths(), item.policyTexts()));
      } else {
        outOfScopeCount++;
      }
    }
    return outOfScopeCount;
  }

  private long emitStrayVersions(
      Map<String, String> salts, DiffScope scope, Consumer<ChangedItem> receiver) {
    long outOfScopeCount = 0;
    for (Version strayVersion : strayVersions(salts)) {
      String path = strayVersion.parsedKey().path();
      if (scope.contains(path)) {
        Change change = Change.of(strayVersion.kind(), scope.relativize(path), Subject.RECORD);
        receiver.accept(ChangedItem.of(change, strayVersion.parsedKey()));
      } else {
        outOfScopeCount++;
      }
    }
    return outOfScopeCount;
  }

  /** Joins a deleted item and an added item that have the same name, but different IDs. */
  private void pairNamesakes() {
    Map<String, DifferingItem> deletedByName = new HashMap<>();
    for (DifferingItem item : items.values()) {
      if (item.partAfter.isEmpty() && item.identifyingPart().type().form().isStoredById()) {
        item.partBefore.ifPresent(old -> deletedByName.put(old.nameKey(), item));
      }
    }
    for (DifferingItem addedItem : List.copyOf(items.values())) {
      if (addedItem.partBefore.isEmpty()
          && addedItem.identifyingPart().type().form().isStoredById()) {
        DifferingItem original = deletedByName.remove(addedItem.identifyingPart().nameKey());
        if (original != null) {
          original.partAfter = addedItem.partAfter;
          items.remove(addedItem.identifyingPart().id());
        }
      }
    }
  }

  /** A mount and its replacement at the same path stay two changes, each with its own count. */
  private Set<String> findReusedMountPaths() {
    Set<String> reusedMountPaths = new HashSet<>();
    Set<String> paths = new HashSet<>();
    for (DifferingItem item : items.values()) {
      boolean isMount = item.identifyingPart().type().form() == RecordFormat.MOUNTS;
      boolean isInOneSnapshot = item.presentMainParts().count() == 1;
      if (isMount && isInOneSnapshot && !paths.add(item.identifyingPart().path())) {
        reusedMountPaths.add(item.identifyingPart().path());
      }
    }
    return reusedMountPaths;
  }

  /** Reads the KV v2 salts, by storage key. They determine the storage keys of secret versions. */
  private Map<String, String> readSalts() throws IOException {
    Map<String, String> salts = new HashMap<>();
    addMissingSalts(salts, before, mainParts(item -> item.partBefore));
    addMissingSalts(salts, after, mainParts(item -> item.partAfter));
    return salts;
  }

  private static void addMissingSalts(
      Map<String, String> salts, SnapshotCursor side, List<ItemPart> parts) throws IOException {
    Set<String> keys =
        parts.stream()
            .filter(part -> part.type().form() == RecordFormat.KV_METADATA)
            .map(ItemPart::saltKey)
            .filter(key -> !salts.containsKey(key))
            .collect(Collectors.toSet());
    side.snapshot
        .readRecords(keys)
        .forEach((key, salt) -> salts.put(key, new String(salt, StandardCharsets.UTF_8)));
  }

  /** Hashes the v2 value of each secret whose KV engine was upgraded between the snapshots. */
  private Map<String, String> hashUpgradedKvValues(Map<String, String> salts) throws IOException {
    Map<String, String> hashes = new HashMap<>();
    hashes.putAll(KvUpgrades.hashValues(before.snapshot, upgraded(item -> item.partBefore), salts));
    hashes.putAll(KvUpgrades.hashValues(after.snapshot, upgraded(item -> item.partAfter), salts));
    return hashes;
  }

  private List<ItemPart> upgraded(Function<DifferingItem, Optional<ItemPart>> partInSide) {
    return items.values().stream()
        .filter(DifferingItem::wasUpgradedToKvV2)
        .flatMap(item -> partInSide.apply(item).stream())
        .filter(KvUpgrades::isVersioned)
        .toList();
  }

  /**
   * Rereads the first snapshot to find the names of added or removed group members, and the roles
   * of destroyed secret IDs. The comparison didn't keep their storage records, which are unchanged,
   * because caching all unchanged records would take as much memory as the snapshot.
   */
  private void loadMemberNamesAndRoles() throws IOException {
    Set<String> prefixesToSearch = new TreeSet<>(secretIdCounts.rolePrefixesToSearch());
    Set<String> memberIds = new HashSet<>();
    for (DifferingItem item : items.values()) {
      if (item.identifyingPart().type().form() == RecordFormat.IDENTITIES) {
        for (FieldChange field : item.compareFields(before, after).fieldChanges()) {
          if (ID_LIST_FIELDS.contains(field.name())) {
            memberIds.addAll(field.removed());
            memberIds.addAll(field.added());
            prefixesToSearch.add(
                item.identifyingPart().parsedKey().mountStoragePrefix() + "packer/");
          }
        }
      }
    }
    Set<String> prefixesWithoutRole = secretIdCounts.prefixesWithoutRole();
    before.scanItemParts(
        prefixesToSearch,
        part -> {
          if (memberIds.contains(part.id())) {
            Json.text(part.fields(), "name").ifPresent(name -> identityNames.put(part.id(), name));
          } else if (part.secretIdPrefix().filter(prefixesWithoutRole::contains).isPresent()) {
            prefixesWithoutRole.remove(part.secretIdPrefix().orElseThrow());
            // The role is the same in both snapshots, but is listed for its destroyed secret IDs.
            keepFromFirst(part);
            keepFromSecond(part);
          }
        });
    // The remaining secret IDs belong to roles that were deleted before the first snapshot, so
    // count their removal as routine.
    prefixesWithoutRole.forEach(
        prefix -> countRoutineChange.accept(SnapshotComparer.SECRET_IDS_CATEGORY));
  }

  /** Returns the differing KV v2 version records whose secrets' metadata hasn't changed. */
  private List<Version> strayVersions(Map<String, String> salts) {
    Set<String> keysOfChangedSecrets = new HashSet<>();
    for (DifferingItem item : items.values()) {
      item.presentMainParts()
          .filter(part -> part.type().form() == RecordFormat.KV_METADATA)
          .flatMap(part -> part.versionKeys(salts.getOrDefault(part.saltKey(), "")).stream())
          .filter(versions::containsKey)
          .forEach(keysOfChangedSecrets::add);
    }
    return versions.values().stream()
        .filter(version -> !keysOfChangedSecrets.contains(version.parsedKey().storageKey()))
        .toList();
  }

  /**
   * Returns whether the scope has the path that a deleted item would have in its moved mount. For
   * example, {@code new/db} selects the deleted {@code old/db}, unless another changed item has
   * that path.
   */
  private boolean isSelectedThroughMovedMount(
      DiffScope scope, DifferingItem item, Set<String> changedPaths) {
    return item.partBefore
        .filter(_ -> item.partAfter.isEmpty())
        .flatMap(old -> after.correspondingPath(old.parsedKey(), old.path()))
        .filter(path -> scope.contains(path) && !changedPaths.contains(path))
        .isPresent();
  }

  private static boolean isInScope(DiffScope scope, DifferingItem item, Change change) {
    if (item.identifyingPart().type().form() == RecordFormat.MOUNTS
        && change.kind() == Kind.CHANGED) {
      return item.presentMainParts().anyMatch(part -> scope.overlaps(part.path()));
    }
    return item.paths().stream().anyMatch(scope::contains);
  }
}
