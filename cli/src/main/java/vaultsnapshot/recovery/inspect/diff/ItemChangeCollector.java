package vaultsnapshot.recovery.inspect.diff;

import static java.time.temporal.ChronoUnit.SECONDS;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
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
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.Change.Subject;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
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
   * The mounts' salts, by storage key. A KV v2 engine's salt is needed to compute the storage keys
   * of its secrets' versions.
   */
  private final Map<String, String> salts = new HashMap<>();

  /**
   * The number of entries in each mount that only one snapshot has, by the mount's storage prefix.
   */
  final Map<String, Long> mountEntries = new HashMap<>();

  private final ComparedSnapshot before;
  private final ComparedSnapshot after;
  private final Consumer<String> routineChangeCounts;
  private final Map<String, Item> items = new LinkedHashMap<>();
  private final Map<String, Version> versions = new HashMap<>();

  /**
   * The number of AppRole secret IDs that were added or deleted along with their role, by the
   * storage prefix of the role's secret IDs.
   */
  private final Map<String, Long> secretIds = new HashMap<>();

  private final Map<String, Long> destroyedSecretIds = new HashMap<>();
  private final Set<String> secretIdPrefixesOfChangedRoles = new HashSet<>();
  private final Set<String> prefixesToSearch = new TreeSet<>();

  /** The names of entities and groups by their IDs. */
  private final Map<String, String> names = new HashMap<>();

  /**
   * For KV secrets whose engine was upgraded to v2 between the snapshots, the hash of the current
   * v2 value, by the secret's item ID.
   */
  private final Map<String, String> upgradedValues = new HashMap<>();

  /** The paths at which a mount was disabled, and another one enabled. */
  private final Set<String> enabledAgain = new HashSet<>();

  private record Version(ParsedStorageKey parsedKey, Kind kind) {}

  /**
   * The parts of an item that its main storage record holds in the first ({@code old}) and the
   * second snapshot ({@code now}). Both are empty if only the item's other records differ.
   */
  private static final class Item {
    final ItemPart firstSeenPart;
    Optional<ItemPart> old = Optional.empty();
    Optional<ItemPart> after = Optional.empty();

    Item(ItemPart firstSeenPart) {
      this.firstSeenPart = firstSeenPart;
    }

    ItemPart any() {
      return old.or(() -> after).orElse(firstSeenPart);
    }

    Stream<ItemPart> presentMainParts() {
      return Stream.concat(old.stream(), after.stream());
    }

    /**
     * Returns the item's main parts in the two snapshots, as {@link #presentMainParts} does, or the
     * part from another of its records if there are none. The same part can appear twice.
     */
    Stream<ItemPart> mainPartsOrFallback() {
      return Stream.concat(Stream.of(any()), after.stream());
    }

    Set<String> paths() {
      return mainPartsOrFallback()
          .flatMap(part -> Stream.concat(Stream.of(part.path()), part.tunedMountPath().stream()))
          .collect(Collectors.toSet());
    }

    Optional<ChangedItem.PolicyTexts> policy() {
      return any()
          .type()
          .fieldRules()
          .document()
          .map(field ->
              new ChangedItem.PolicyTexts(
                  old.flatMap(part -> Json.text(part.fields(), field)).orElse(""),
                  after.flatMap(part -> Json.text(part.fields(), field)).orElse("")));
    }

    boolean isUpgraded() {
      return old.isPresent() && after.isPresent() && KvUpgrades.isUpgrade(old.get(), after.get());
    }
  }

  ItemChangeCollector(
      ComparedSnapshot before, ComparedSnapshot after, Consumer<String> routineChangeCounts) {
    this.before = before;
    this.after = after;
    this.routineChangeCounts = routineChangeCounts;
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
        keep(part, true);
        differs = true;
      }
    }
    unmatched.values().forEach(part -> keep(part, false));
    if (!differs && unmatched.isEmpty()) {
      routineChangeCounts.accept(UNCHANGED_REWRITES);
    }
  }

  private void keep(ItemPart part, boolean isOld) {
    Item item = items.computeIfAbsent(part.id(), _ -> new Item(part));
    if (part.isMain() && isOld) {
      item.old = Optional.of(part);
    } else if (part.isMain()) {
      item.after = Optional.of(part);
    }
    part.secretIdPrefix().ifPresent(secretIdPrefixesOfChangedRoles::add);
    if (part.type().form() == Form.IDENTITIES) {
      Json.text(part.fields(), "name").ifPresent(name -> names.putIfAbsent(part.id(), name));
    }
  }

  void addVersion(ParsedStorageKey parsedKey, boolean added, boolean inBoth) {
    Kind kind = inBoth ? Kind.CHANGED : added ? Kind.ADDED : Kind.DELETED;
    versions.put(parsedKey.storageKey(), new Version(parsedKey, kind));
  }

  /**
   * Counts an AppRole secret ID that only one snapshot has. A role's storage record sorts before
   * its secret IDs, so it is already known whether the role has changed.
   *
   * @param side the snapshot that has the secret ID
   * @return true if someone destroyed the secret ID; false if it is new, or may have expired or
   *     been used up, which is routine
   */
  boolean countSecretIdAndTestDestroyed(ParsedStorageKey parsedKey, ComparedSnapshot side)
      throws IOException {
    String prefix = parsedKey.secretIdPrefix();
    boolean known = secretIdPrefixesOfChangedRoles.contains(prefix);
    if (known) {
      secretIds.merge(prefix, 1L, Long::sum);
    }
    // Add a second, because the snapshot's time is rounded to seconds. A secret ID that expired
    // within that second must not count as destroyed.
    Instant secondSnapshot = after.takenAt.plusSeconds(1);
    boolean wasDestroyed =
        side.equals(before)
            && before.parts(parsedKey).getFirst().isSecretIdSurelyValidAt(secondSnapshot);
    if (wasDestroyed) {
      destroyedSecretIds.merge(prefix, 1L, Long::sum);
      if (!known) {
        prefixesToSearch.add(parsedKey.mountStoragePrefix() + "role/");
      }
      return true;
    }
    return false;
  }

  /** Passes the changes within the scope to the receiver, and returns the number outside it. */
  long emitChanges(Scope scope, Consumer<ChangedItem> receiver) throws IOException {
    readSalts(before, item -> item.old);
    readSalts(after, item -> item.after);
    pairNamesakes();
    findMountsEnabledAgain();
    findUnchangedItems();
    hashUpgradedValues();
    OidcClients.attachToKeys(
        before.snapshot, items.values().stream().flatMap(item -> item.old.stream()).toList());
    OidcClients.attachToKeys(
        after.snapshot, items.values().stream().flatMap(item -> item.after.stream()).toList());
    long outside = 0;
    Set<String> named =
        scope.paths().isEmpty()
            ? Set.of()
            : items.values().stream()
                .flatMap(item -> item.paths().stream())
                .collect(Collectors.toSet());
    for (Item item : items.values()) {
      Optional<Change> change = change(item, scope);
      if (change.isPresent()
          && (isIn(scope, item, change.get())
              || pathAfterMountMove(item)
                  .filter(path -> scope.contains(path) && !named.contains(path))
                  .isPresent())) {
        Set<String> ids = item.mainPartsOrFallback().map(ItemPart::id).collect(Collectors.toSet());

        receiver.accept(
            new ChangedItem(
                change.get(), item.any().parsedKey(), ids, item.paths(), item.policy()));
      } else if (change.isPresent()) {
        outside++;
      }
    }
    for (Version stray : strayVersions()) {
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
    Map<String, Item> deleted = new HashMap<>();
    for (Item item : items.values()) {
      if (item.after.isEmpty() && item.any().type().form().isStoredById()) {
        item.old.ifPresent(old -> deleted.put(old.nameKey(), item));
      }
    }
    for (Item added : List.copyOf(items.values())) {
      if (added.old.isEmpty() && added.any().type().form().isStoredById()) {
        Item original = deleted.remove(added.any().nameKey());
        if (original != null) {
          original.after = added.after;
          items.remove(added.any().id());
        }
      }
    }
  }

  /**
   * Finds the paths at which one mount was disabled and another enabled. These stay two separate
   * changes, because each mount has its own entries to count.
   */
  private void findMountsEnabledAgain() {
    Set<String> paths = new HashSet<>();
    for (Item item : items.values()) {
      boolean isMount = item.any().type().form() == Form.MOUNTS;
      boolean isInOneSnapshot = item.presentMainParts().count() == 1;
      if (isMount && isInOneSnapshot && !paths.add(item.any().path())) {
        enabledAgain.add(item.any().path());
      }
    }
  }

  /** Reads the salts of the KV v2 engines in which one snapshot has changed secrets. */
  private void readSalts(ComparedSnapshot side, Function<Item, Optional<ItemPart>> partInSide)
      throws IOException {
    Set<String> keys =
        items.values().stream()
            .flatMap(item -> partInSide.apply(item).stream())
            .filter(part -> part.type().form() == Form.KV_METADATA)
            .map(ItemPart::saltKey)
            .filter(key -> !salts.containsKey(key))
            .collect(Collectors.toSet());
    side.snapshot
        .readAll(keys)
        .forEach((key, salt) -> salts.put(key, new String(salt, StandardCharsets.UTF_8)));
  }

  private void hashUpgradedValues() throws IOException {
    List<Item> upgraded = items.values().stream().filter(Item::isUpgraded).toList();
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
    upgradedValues.putAll(KvUpgrades.hashValues(before.snapshot, old, salts));
    upgradedValues.putAll(KvUpgrades.hashValues(after.snapshot, now, salts));
  }

  /**
   * Rereads the first snapshot to find the names of added or removed group members, and the roles
   * of destroyed secret IDs. The comparison didn't keep their storage records, which are unchanged,
   * because caching all unchanged records would take as much memory as the snapshot.
   */
  private void findUnchangedItems() throws IOException {
    Set<String> wanted = new HashSet<>();
    for (Item item : items.values()) {
      if (item.any().type().form() == Form.IDENTITIES) {
        for (FieldChange field : compare(item).fields()) {
          if (REFERENCES.contains(field.name())) {
            wanted.addAll(field.removed());
            wanted.addAll(field.added());
            prefixesToSearch.add(item.any().parsedKey().mountStoragePrefix() + "packer/");
          }
        }
      }
    }
    Set<String> ownerless = new HashSet<>(destroyedSecretIds.keySet());
    ownerless.removeAll(secretIdPrefixesOfChangedRoles);
    before.search(
        prefixesToSearch,
        part -> {
          if (wanted.contains(part.id())) {
            Json.text(part.fields(), "name").ifPresent(name -> names.put(part.id(), name));
          } else if (part.secretIdPrefix().filter(ownerless::remove).isPresent()) {
            keep(part, true);
            keep(part, false);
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
  private List<Version> strayVersions() {
    for (Item item : items.values()) {
      item.presentMainParts()
          .filter(part -> part.type().form() == Form.KV_METADATA)
          .flatMap(part -> part.versionKeys(salts.getOrDefault(part.saltKey(), "")).stream())
          .forEach(versions::remove);
    }
    return new ArrayList<>(versions.values());
  }

  private Optional<String> pathAfterMountMove(Item item) {
    return item.old
        .filter(_ -> item.after.isEmpty())
        .flatMap(old -> after.translatePath(old.parsedKey(), old.path()));
  }

  private static boolean isIn(Scope scope, Item item, Change change) {
    if (item.any().type().form() == Form.MOUNTS && change.kind() == Kind.CHANGED) {
      return item.presentMainParts().anyMatch(part -> scope.touches(part.path()));
    }
    return item.paths().stream().anyMatch(scope::contains);
  }

  private Optional<Change> change(Item item, Scope scope) {
    ItemPart part = item.any();
    Form form = part.type().form();
    String path = scope.relativize(part.path());
    if (!part.isMain()) {
      // Only a secondary record of the item changed, such as the older versions of a transit key.
      FieldChange data =
          FieldChange.of(part.parsedKey().relativeKey().replaceFirst("(?s)/.*", ""), true);
      return Optional.of(Change.of(Kind.CHANGED, path, Subject.ITEM, data));
    }
    Kind kind = kind(item);
    boolean isMount = form == Form.MOUNTS;
    boolean isAddedOrDeleted = kind != Kind.CHANGED;
    if (form == Form.TUNING && isAddedOrDeleted) {
      return Optional.empty(); // The mount has its own change.
    }
    boolean isDeletedMount = isMount && kind == Kind.DELETED;
    if (part.isCreatedByServer() && (kind == Kind.ADDED || isDeletedMount)) {
      routineChangeCounts.accept(isMount ? ItemTable.BOOKKEEPING : "logins");
      return Optional.empty();
    }
    // Only a certificate's revocation record has this flag. The records of issued certificates are
    // ignored as routine, so a change at a certificate's path is always about its revocation.
    boolean isRevocation = part.type().isRecoveredOnlyByExactPath();
    boolean wasTidied = isRevocation && kind == Kind.DELETED && part.isExpiredAt(after.takenAt);
    if (wasTidied) {
      routineChangeCounts.accept("certificates");
      return Optional.empty();
    }
    ItemComparison comparison = compare(item);
    List<FieldChange> fields =
        isRevocation && isAddedOrDeleted
            ? List.of(
                FieldChange.of(
                    kind == Kind.ADDED ? "revoked" : "no longer listed as revoked", false))
            : comparison.fields().stream().map(this::withNames).toList();
    Optional<Long> secretIdCount =
        countSecretIds(item, isAddedOrDeleted ? secretIds : destroyedSecretIds);
    boolean isOnlyRewritten =
        kind == Kind.CHANGED && comparison.isSame() && secretIdCount.isEmpty();
    if (isOnlyRewritten) {
      routineChangeCounts.accept(UNCHANGED_REWRITES);
      return Optional.empty();
    }
    Optional<Long> entries =
        isMount && isAddedOrDeleted
            ? Optional.of(mountEntries.getOrDefault(part.id(), 0L))
            : Optional.empty();
    boolean isCreatedAgain =
        comparison.isRecreated() || (isMount && enabledAgain.contains(part.path()));
    return Optional.of(
        new Change(
            kind,
            path,
            subject(part),
            fields,
            entries,
            secretIdCount,
            isCreatedAgain,
            changedAt(item)));
  }

  private static Optional<Long> countSecretIds(Item role, Map<String, Long> countsByPrefix) {
    return role.presentMainParts()
        .flatMap(part -> part.secretIdPrefix().stream())
        .findFirst()
        .map(countsByPrefix::get);
  }

  /**
   * Returns when the item was last written according to the second snapshot. Returns empty if that
   * is unknown, or no later than in the first snapshot.
   */
  private static Optional<Instant> changedAt(Item item) {
    Optional<Instant> earlier = item.old.flatMap(ItemPart::changedAt);
    return item.after
        .flatMap(ItemPart::changedAt)
        .filter(time -> earlier.map(time::isAfter).orElse(true))
        .map(time -> time.truncatedTo(SECONDS));
  }

  private static Subject subject(ItemPart part) {
    return switch (part.type().form()) {
      case MOUNTS ->
          part.parsedKey().relativeKey().contains("auth") ? Subject.LOGIN_METHOD : Subject.ENGINE;
      case UNKNOWN -> Subject.RECORD;
      default -> Subject.ITEM;
    };
  }

  private static Kind kind(Item item) {
    if (hasDefaults(item)) {
      return Kind.CHANGED;
    }
    if (item.old.isEmpty() || item.after.isEmpty()) {
      return item.old.isEmpty() ? Kind.ADDED : Kind.DELETED;
    }
    boolean deleted = item.after.get().isSoftDeleted();
    if (deleted == item.old.get().isSoftDeleted()) {
      return Kind.CHANGED;
    }
    return deleted ? Kind.DELETED : Kind.ADDED;
  }

  private static boolean hasDefaults(Item item) {
    return item.any().type().form().hasDefaults();
  }

  private ItemComparison compare(Item item) {
    if (item.isUpgraded()) {
      String value = upgradedValues.get(item.any().id());
      boolean isSame =
          item.presentMainParts()
              .flatMap(part -> Json.text(part.fields(), ItemPart.DATA).stream())
              .anyMatch(hash -> hash.equals(value));
      return new ItemComparison(
          isSame ? List.of() : List.of(FieldChange.of(ItemPart.DATA, false)), false);
    }
    if (item.old.isPresent() && item.after.isPresent()) {
      return before.takenAt.isAfter(after.takenAt)
          ? ItemComparison.backward(item.after.get(), item.old.get())
          : ItemComparison.forward(item.old.get(), item.after.get());
    }
    if (!hasDefaults(item)) {
      return new ItemComparison(List.of(), false);
    }
    JsonObject old = item.old.map(ItemPart::fields).orElse(Json.of());
    JsonObject now = item.after.map(ItemPart::fields).orElse(Json.of());
    return new ItemComparison(item.any().type().fieldRules().changesBetween(old, now), false);
  }

  private FieldChange withNames(FieldChange field) {
    if (field.name().equals("aliases")) {
      return field.withIdsAsNames(alias ->
          before
              .keyParser
              .describeAlias(alias)
              .orElseGet(() -> after.keyParser.describeAliasOrAccessor(alias)));
    }
    return field.withIdsAsNames(id -> names.getOrDefault(id, id));
  }
}
