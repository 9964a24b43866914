package vaultsnapshot.recovery.inspect.diff;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.Change.Subject;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;

/**
 * Describes the change of one item, or counts it as routine work.
 *
 * @param upgradedValueHashes for each KV secret whose engine was upgraded to v2 between the
 *     snapshots, the hash of its v2 value, by item ID
 * @param itemCountsByMount the number of items in each added or deleted mount, by storage prefix
 * @param reusedMountPaths the paths at which a mount was disabled, and another one enabled
 */
record ItemDescriber(
    DiffSide first,
    DiffSide second,
    Consumer<String> countRoutineChange,
    SecretIdCounts secretIdCounts,
    Map<String, String> identityNames,
    Map<String, String> upgradedValueHashes,
    Map<String, Long> itemCountsByMount,
    Set<String> reusedMountPaths) {

  /** Returns the item's change, or empty if it isn't worth listing. */
  Optional<Change> describe(DifferingItem item, DiffScope scope) {
    ItemRecord record = item.preferredRecord();
    String path = scope.relativize(record.path());
    if (!record.isMainRecord()) {
      // Only a secondary record changed. Those mostly hold keys or IDs, such as a role ID or a
      // transit key's older versions, so the change counts as one of credentials.
      FieldChange field =
          FieldChange.of(
              record.parsedKey().relativeKey().replaceFirst("(?s)/.*", ""),
              /* isCredential= */ true);
      return Optional.of(Change.of(Kind.CHANGED, path, Subject.ITEM, field));
    }
    Kind kind = item.kind();
    if (record.type().format() == RecordFormat.TUNING && kind != Kind.CHANGED) {
      return Optional.empty(); // The mount has its own change.
    }
    Optional<String> category = routineCategoryOf(record, kind);
    if (category.isPresent()) {
      countRoutineChange.accept(category.get());
      return Optional.empty();
    }

    ItemComparison comparison = compare(item);
    List<FieldChange> fields = listedFields(record, kind, comparison);
    Optional<Long> secretIdCount = secretIdCounts.countFor(item);
    boolean isOnlyRewritten =
        kind == Kind.CHANGED && comparison.isSame() && secretIdCount.isEmpty();
    if (isOnlyRewritten) {
      countRoutineChange.accept(ItemChangeCollector.SAME_VALUE_CATEGORY);
      return Optional.empty();
    }

    Optional<Long> itemCount =
        isMount(record) && kind != Kind.CHANGED
            ? Optional.of(itemCountsByMount.getOrDefault(record.id(), 0L))
            : Optional.empty();
    boolean isCreatedAgain =
        comparison.isRecreated() || (isMount(record) && reusedMountPaths.contains(record.path()));
    return Optional.of(
        new Change(
            kind,
            path,
            subject(record),
            fields,
            itemCount,
            secretIdCount,
            isCreatedAgain,
            item.changedAt()));
  }

  /** Returns a category if the server added or deleted the item by itself. */
  private Optional<String> routineCategoryOf(ItemRecord record, Kind kind) {
    boolean isDeletedMount = isMount(record) && kind == Kind.DELETED;
    if (record.isAutoCreated() && (kind == Kind.ADDED || isDeletedMount)) {
      return Optional.of(isMount(record) ? ItemTable.BOOKKEEPING_CATEGORY : "logins");
    }
    boolean wasTidied =
        isRevocation(record) && kind == Kind.DELETED && record.isExpiredAt(second.takenAt);
    return wasTidied ? Optional.of("certificates") : Optional.empty();
  }

  private List<FieldChange> listedFields(ItemRecord record, Kind kind, ItemComparison comparison) {
    if (isRevocation(record) && kind != Kind.CHANGED) {
      String label = kind == Kind.ADDED ? "revoked" : "no longer listed as revoked";
      return List.of(FieldChange.of(label, /* isCredential= */ false));
    }
    return comparison.fieldChanges().stream().map(this::withNames).toList();
  }

  private static boolean isMount(ItemRecord record) {
    return record.type().format() == RecordFormat.MOUNTS;
  }

  private static boolean isRevocation(ItemRecord record) {
    // Issued certificates are routine, so a change at a certificate's path is about its revocation.
    return record.type().isRevocation();
  }

  private static Subject subject(ItemRecord record) {
    return switch (record.type().format()) {
      case MOUNTS ->
          record.parsedKey().relativeKey().contains("auth") ? Subject.LOGIN_METHOD : Subject.ENGINE;
      case UNKNOWN -> Subject.RECORD;
      default -> Subject.ITEM;
    };
  }

  private ItemComparison compare(DifferingItem item) {
    if (item.wasUpgradedToKvV2()) {
      String upgradedHash = upgradedValueHashes.get(item.preferredRecord().id());
      boolean isSame =
          item.mainRecords()
              .flatMap(record -> Json.text(record.fields(), ItemRecord.CONTENT_HASH_FIELD).stream())
              .anyMatch(hash -> hash.equals(upgradedHash));
      FieldChange value = FieldChange.of(ItemRecord.CONTENT_HASH_FIELD, /* isCredential= */ false);
      return new ItemComparison(isSame ? List.of() : List.of(value), /* isRecreated= */ false);
    }
    return item.compareFields(first, second);
  }

  private FieldChange withNames(FieldChange field) {
    if (field.name().equals("aliases")) {
      return field.withIdsReplacedByNames(alias ->
          first
              .keyParser
              .describeAlias(alias)
              .orElseGet(() -> second.keyParser.describeAliasOrAccessor(alias)));
    }
    return field.withIdsReplacedByNames(id -> identityNames.getOrDefault(id, id));
  }
}
