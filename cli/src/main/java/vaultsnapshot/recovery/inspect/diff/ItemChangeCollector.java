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
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;

/**
 * Collects the item parts that differ between two snapshots, and combines them into one change per
 * item. An item part is the portion of an item that one storage record holds.
 */
final class ItemChangeCollector {
  static final String UNCHANGED_REWRITES = "rewrites";

  /** The names of the fields whose values are lists of entity or group IDs. */
  private static final Set<String> REFERENCES = Set.of("members", "parent_groups");

  /**
   * The number of entries in each mount that only one snapshot has, by the mount's storage prefix.
   */
  private final Map<String, Long> mountEntries = new HashMap<>();

  private final ComparedSnapshot before;
  private final ComparedSnapshot after;
  private final Consumer<String> routineChangeCounts;
  private final Map<String, DifferingItem> items = new LinkedHashMap<>();
  private final Map<String, Version> versions = new HashMap<>();

  private final SecretIdCounts secretIds;

  /** The names of entities and groups by their IDs. */
  private final Map<String, String> names = new HashMap<>();

  private record Version(ParsedStorageKey parsedKey, Kind kind) {}

  ItemChangeCollector(
      ComparedSnapshot before, ComparedSnapshot after, Consumer<String> routineChangeCounts) {
    this.before = before;
    this.after = after;
    this.routineChangeCounts = routineChangeCounts;
    this.secretIds = new SecretIdCounts(before, after);
  }

  /**
   * Compares the item parts that one storage record holds in the first and the second snapshot, and
   * keeps those that differ.
   */
  void add(List<ItemPart> old, List<ItemPart> now) {
    Map<String, ItemPart> unmatched = new LinkedHashMap<>();
    now.forEach(part -> unmatched.put(part.id(), part));
    boolean differs = false;
    for (ItemPart part : old) {
      ItemPart match = unmatched.get(part.id());
      if (match != null && Json.isIdentical(part.fields(), match.fields())) {
        unmatched.remove(part.id());
      } else {
        keepFromFirst(part);
        differs = true;
      }
    }
    unmatched.values().forEach(this::keepFromSecond);
    if (!differs && unmatched.isEmpty()) {
      routineChangeCounts.accept(UNCHANGED_REWRITES);
    }
  }

  private void keepFromFirst(ItemPart part) {
    DifferingItem item = register(part);
    if (part.isMain()) {
      item.old = Optional.of(part);
    }
  }

  private void keepFromSecond(ItemPart part) {
    DifferingItem item = register(part);
    if (part.isMain()) {
      item.after = Optional.of(part);
    }
  }

  private DifferingItem register(ItemPart part) {
    part.secretIdPrefix().ifPresent(secretIds::addChangedRole);
    if (part.type().form() == Form.IDENTITIES) {
      Json.text(part.fields(), "name").ifPresent(name -> names.putIfAbsent(part.id(), name));
    }
    return items.computeIfAbsent(part.id(), _ -> new DifferingItem(part));
  }

  /** Keeps the record of a KV v2 version's data that differs. */
  void addVersion(ParsedStorageKey parsedKey, Kind kind) {
    versions.put(parsedKey.storageKey(), new Version(parsedKey, kind));
  }

  /** Counts a record of a mount that only one snapshot has. */
  void countMountEntry(ParsedStorageKey parsedKey) {
    long count = parsedKey.type().form().isUserItem() ? 1 : 0;
    mountEntries.merge(parsedKey.mountStoragePrefix(), count, Long::sum);
  }

  /**
   * Counts a secret ID that only one snapshot has. See {@link
   * SecretIdCounts#countAndTestDestroyed}.
   */
  boolean countSecretIdAndTestDestroyed(ParsedStorageKey parsedKey, ComparedSnapshot side)
      throws IOException {
    return secretIds.countAndTestDestroyed(parsedKey, side);
  }

  /**
   * Passes the changes within the scope to the receiver, and returns the number outside it. Call
   * this once, after all records were added.
   */
  long emitChanges(Scope scope, Consumer<ChangedItem> receiver) throws IOException {
    // Complete the items first, because the description needs their final parts.
    Map<String, String> salts = readSalts();
    pairNamesakes();
    Set<String> enabledAgain = findMountsEnabledAgain();
    findUnchangedItems();
    Map<String, String> upgradedValues = hashUpgradedValues(salts);
    // An OIDC key's clients show whether it was recreated or only rotated.
    OidcClients.attachToKeys(before.snapshot, mainParts(item -> item.old));
    OidcClients.attachToKeys(after.snapshot, mainParts(item -> item.after));

    ItemDescriber describer =
        new ItemDescriber(
            before,
            after,
            routineChangeCounts,
            secretIds,
            names,
            upgradedValues,
            mountEntries,
            enabledAgain);
    long itemsOutside = emitItems(describer, scope, receiver);
    return itemsOutside + emitStrayVersions(salts, scope, receiver);
  }

  private List<ItemPart> mainParts(Function<DifferingItem, Optional<ItemPart>> partInSide) {
    return items.values().stream().flatMap(item -> partInSide.apply(item).stream()).toList();
  }

  private long emitItems(ItemDescriber describer, Scope scope, Consumer<ChangedItem> receiver) {
    Set<String> changedPaths = new HashSet<>();
    if (!scope.paths().isEmpty()) {
      items.values().forEach(item -> changedPaths.addAll(item.paths()));
    }
    long outside = 0;
    for (DifferingItem item : items.values()) {
      Optional<Change> change = describer.describe(item, scope);
      if (change.isEmpty()) {
        continue;
      }
      if (isIn(scope, item, change.get())
          || isSelectedThroughMovedMount(scope, item, changedPaths)) {
        Set<String> ids = item.mainPartsOrFallback().map(ItemPart::id).collect(Collectors.toSet());
        receiver.accept(
            new ChangedItem(
                change.get(), item.leadingPart().parsedKey(), ids, item.paths(), item.policy()));
      } else {
        outside++;
      }
    }
    return outside;
  }

  private long emitStrayVersions(
      Map<String, String> salts, Scope scope, Consumer<ChangedItem> receiver) {
    long outside = 0;
    for (Version stray : strayVersions(salts)) {
      String path = stray.parsedKey().path();
      if (scope.contains(path)) {
        Change change = Change.of(stray.kind(), scope.relativize(path), Subject.RECORD);
        receiver.accept(ChangedItem.of(change, stray.parsedKey()));
      } else {
        outside++;
      }
    }
    return outside;
  }

  /** Joins a deleted item and an added item that have the same name, but different IDs. */
  private void pairNamesakes() {
    Map<String, DifferingItem> deleted = new HashMap<>();
    for (DifferingItem item : items.values()) {
      if (item.after.isEmpty() && item.leadingPart().type().form().isStoredById()) {
        item.old.ifPresent(old -> deleted.put(old.nameKey(), item));
      }
    }
    for (DifferingItem added : List.copyOf(items.values())) {
      if (added.old.isEmpty() && added.leadingPart().type().form().isStoredById()) {
        DifferingItem original = deleted.remove(added.leadingPart().nameKey());
        if (original != null) {
          original.after = added.after;
          items.remove(added.leadingPart().id());
        }
      }
    }
  }

  /**
   * Finds the paths at which one mount was disabled and another enabled. These stay two separate
   * changes, because each mount has its own entries to count.
   */
  private Set<String> findMountsEnabledAgain() {
    Set<String> enabledAgain = new HashSet<>();
    Set<String> paths = new HashSet<>();
    for (DifferingItem item : items.values()) {
      boolean isMount = item.leadingPart().type().form() == Form.MOUNTS;
      boolean isInOneSnapshot = item.presentMainParts().count() == 1;
      if (isMount && isInOneSnapshot && !paths.add(item.leadingPart().path())) {
        enabledAgain.add(item.leadingPart().path());
      }
    }
    return enabledAgain;
  }

  /**
   * Reads the salts of the KV v2 engines that have changed secrets, by storage key. An engine's
   * salt is needed to compute the storage keys of its secrets' versions.
   */
  private Map<String, String> readSalts() throws IOException {
    Map<String, String> salts = new HashMap<>();
    addMissingSalts(salts, before, mainParts(item -> item.old));
    addMissingSalts(salts, after, mainParts(item -> item.after));
    return salts;
  }

  private static void addMissingSalts(
      Map<String, String> salts, ComparedSnapshot side, List<ItemPart> parts) throws IOException {
    Set<String> keys =
        parts.stream()
            .filter(part -> part.type().form() == Form.KV_METADATA)
            .map(ItemPart::saltKey)
            .filter(key -> !salts.containsKey(key))
            .collect(Collectors.toSet());
    side.snapshot
        .readAll(keys)
        .forEach((key, salt) -> salts.put(key, new String(salt, StandardCharsets.UTF_8)));
  }

  /** Hashes the v2 value of each secret whose KV engine was upgraded between the snapshots. */
  private Map<String, String> hashUpgradedValues(Map<String, String> salts) throws IOException {
    List<DifferingItem> upgraded =
        items.values().stream().filter(DifferingItem::isUpgraded).toList();
    List<ItemPart> old =
        upgraded.stream()
            .flatMap(item -> item.old.stream())
            .filter(KvUpgrades::isVersioned)
            .toList();
    List<ItemPart> now =
        upgraded.stream()
            .flatMap(item -> item.after.stream())
            .filter(KvUpgrades::isVersioned)
            .toList();
    Map<String, String> upgradedValues =
        new HashMap<>(KvUpgrades.hashValues(before.snapshot, old, salts));
    upgradedValues.putAll(KvUpgrades.hashValues(after.snapshot, now, salts));
    return upgradedValues;
  }

  /**
   * Rereads the first snapshot to find the names of added or removed group members, and the roles
   * of destroyed secret IDs. The comparison didn't keep their storage records, which are unchanged,
   * because caching all unchanged records would take as much memory as the snapshot.
   */
  private void findUnchangedItems() throws IOException {
    Set<String> prefixesToSearch = new TreeSet<>(secretIds.rolePrefixesToSearch());
    Set<String> memberIds = new HashSet<>();
    for (DifferingItem item : items.values()) {
      if (item.leadingPart().type().form() == Form.IDENTITIES) {
        for (FieldChange field : item.compareFields(before, after).fields()) {
          if (REFERENCES.contains(field.name())) {
            memberIds.addAll(field.removed());
            memberIds.addAll(field.added());
            prefixesToSearch.add(item.leadingPart().parsedKey().mountStoragePrefix() + "packer/");
          }
        }
      }
    }
    Set<String> ownerless = secretIds.prefixesWithoutRole();
    before.search(
        prefixesToSearch,
        part -> {
          if (memberIds.contains(part.id())) {
            Json.text(part.fields(), "name").ifPresent(name -> names.put(part.id(), name));
          } else if (part.secretIdPrefix().filter(ownerless::remove).isPresent()) {
            // The role is the same in both snapshots, but is listed for its destroyed secret IDs.
            keepFromFirst(part);
            keepFromSecond(part);
          }
        });
    // The remaining secret IDs belong to roles that were deleted before the first snapshot, so
    // count their removal as routine.
    ownerless.forEach(prefix -> routineChangeCounts.accept(SnapshotComparer.SECRET_IDS));
  }

  /**
   * Returns the storage records of KV v2 version data that differ, but belong to no secret whose
   * metadata has changed.
   */
  private List<Version> strayVersions(Map<String, String> salts) {
    Set<String> keysOfChangedSecrets = new HashSet<>();
    for (DifferingItem item : items.values()) {
      item.presentMainParts()
          .filter(part -> part.type().form() == Form.KV_METADATA)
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
      Scope scope, DifferingItem item, Set<String> changedPaths) {
    return item.old
        .filter(_ -> item.after.isEmpty())
        .flatMap(old -> after.translatePath(old.parsedKey(), old.path()))
        .filter(path -> scope.contains(path) && !changedPaths.contains(path))
        .isPresent();
  }

  private static boolean isIn(Scope scope, DifferingItem item, Change change) {
    if (item.leadingPart().type().form() == Form.MOUNTS && change.kind() == Kind.CHANGED) {
      return item.presentMainParts().anyMatch(part -> scope.touches(part.path()));
    }
    return item.paths().stream().anyMatch(scope::contains);
  }
}
