package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Merges roles, users, keys, CAs, policies and other items with separate storage records. It passes
 * each selected item to {@link EditedItemMerge} or {@link DeletedItemMerge}, except for a mount's
 * config records, such as {@code pki/config/urls}. Those have defaults, so it merges their fields.
 */
final class ItemMerge {
  private final MergeInputs inputs;
  private final UndoSelection selection;
  private final DeletedItemMerge deletedItemMerge;
  private final EditedItemMerge editedItemMerge;

  /** The private keys and default settings that selected CAs need, which count as selected. */
  private final Set<String> issuerDependencyIds = new HashSet<>();

  ItemMerge(MergeInputs inputs, UndoSelection selection) {
    this.inputs = inputs;
    this.selection = selection;
    this.deletedItemMerge = new DeletedItemMerge(inputs, selection);
    this.editedItemMerge = new EditedItemMerge(inputs, selection);
    CaRecords caRecords = new CaRecords(inputs.before.items(), inputs.after.items());
    for (StoredItem old : inputs.before.items().values()) {
      boolean isDeletedCa = inputs.after.item(old.id()).isEmpty() && CaRecords.isIssuer(old);
      if (isDeletedCa && isSelected(old)) {
        caRecords.itemsNeededBy(old).forEach(needed -> issuerDependencyIds.add(needed.id()));
      }
    }
  }

  MergeResult run() {
    Map<String, StoredItem> candidates = new LinkedHashMap<>(inputs.before.items());
    // A mount's settings have default values until they get a storage record. So if the incident
    // created that record, it counts as an edit to revert, not as an added item to keep.
    inputs.after.items().values().stream()
        .filter(StoredItem::isSettings)
        .forEach(settings -> candidates.putIfAbsent(settings.id(), settings));
    candidates.values().removeIf(item -> item.parsedKey().isQuota()); // See QuotaMerge.

    MergeResult result = MergeResult.join(candidates.values().stream().map(this::merge));
    return withoutDanglingDefaults(withUniqueNames(result));
  }

  /** Takes an item from before the incident, or settings that got their first record in it. */
  private MergeResult merge(StoredItem candidate) {
    Optional<MountState> oldMount =
        inputs.oldMountAtPrefix(candidate.parsedKey().mountStoragePrefix());
    if (oldMount.isEmpty() || !isSelected(candidate)) {
      return MergeResult.NOTHING;
    }
    ItemRef item = refOf(candidate);
    Optional<StoredItem> after = inputs.after.item(candidate.id());
    if (candidate.isSettings()) {
      Optional<StoredItem> before = inputs.before.item(candidate.id());
      return candidate.fieldRules().differingFields(fieldsOf(before), fieldsOf(after)).isEmpty()
          ? MergeResult.NOTHING
          : inputs.mergeIfMounted(
              oldMount.get(), item, mount -> mergeSettings(item, mount, candidate));
    }
    boolean wasDeleted = after.filter(candidate::mayBeSameInstanceAs).isEmpty();
    if (wasDeleted) {
      return inputs.mergeIfMounted(
          oldMount.get(), item, mount -> deletedItemMerge.merge(item, mount, candidate));
    }
    if (editedItemMerge.hasChangeToRevert(candidate, after.get())) {
      return inputs.mergeIfMounted(
          oldMount.get(),
          item,
          mount -> editedItemMerge.merge(item, mount, candidate, after.get()));
    }
    return MergeResult.NOTHING;
  }

  private boolean isSelected(StoredItem candidate) {
    ItemRef item = refOf(candidate);
    return (issuerDependencyIds.contains(candidate.id()) && !selection.mustNotWrite(item))
        || inputs
            .oldMountAtPrefix(candidate.parsedKey().mountStoragePrefix())
            .filter(mount -> inputs.isSelected(selection, mount, item))
            .isPresent();
  }

  private ItemRef refOf(StoredItem candidate) {
    return ItemRef.of(candidate.mainRecord().orElseThrow())
        .withOtherPath(inputs.after.item(candidate.id()).map(after -> new FullPath(after.path())));
  }

  private MergeResult mergeSettings(ItemRef item, NamespacedMount mount, StoredItem candidate) {
    Optional<StoredItem> before = inputs.before.item(candidate.id());
    Optional<StoredItem> now = inputs.now.item(candidate.id());
    FieldRules rules = candidate.fieldRules();
    FieldMerge.Result result =
        FieldMerge.merge(
            rules,
            fieldsOf(before),
            fieldsOf(inputs.after.item(candidate.id())),
            fieldsOf(now),
            /* revertsCredentials= */ false);
    // Start with the defaults, because once the storage record exists, the mount reads any field
    // that it lacks as empty.
    JsonObject fields = rules.defaults();
    fields.asMap().putAll(result.fields().asMap());
    // If all fields are reverted, write the old record, or reset to the defaults if it had none.
    Optional<StoredItem> target =
        rules.differingFields(fields, fieldsOf(before)).isEmpty()
            ? before
            : Optional.of(candidate.withFields(fields));
    return MergeResult.ofFieldMerge(
        item,
        result,
        () ->
            new WantedWrite.OrdinaryItem(
                item, mount, now, target, /* revertsCredentials= */ false));
  }

  /** Skips an item stored by ID, such as a PKI issuer, if its name would still be taken. */
  private MergeResult withUniqueNames(MergeResult result) {
    Map<String, StoredItem> remainingItems = new HashMap<>(inputs.now.items());
    itemWritesOf(result)
        .forEach(write -> write.current().ifPresent(item -> remainingItems.remove(item.id())));
    SuccessorFinder finder = new SuccessorFinder(/* oldItems= */ Map.of(), remainingItems);
    for (WantedWrite.OrdinaryItem write : itemWritesOf(result).toList()) {
      Optional<StoredItem> sameNamed = finder.findSameNamed(write.wantedOrCurrent());
      if (sameNamed.isPresent()) {
        return withUniqueNames(
            result.withWriteSkipped(write, MergeSkipReason.NAME_TAKEN, sameNamed.get().path()));
      }
    }
    return result;
  }

  /** Skips reverting a mount's default issuer or key if its target won't exist afterwards. */
  private MergeResult withoutDanglingDefaults(MergeResult result) {
    Set<String> idsAfterMerge = new HashSet<>(inputs.now.items().keySet());
    itemWritesOf(result).forEach(write -> idsAfterMerge.add(write.wantedOrCurrent().id()));
    MergeResult filtered = result;
    for (WantedWrite.OrdinaryItem write : itemWritesOf(result).toList()) {
      Optional<StoredItem> defaultItem =
          write.wanted().flatMap(CaRecords::storageKeyOfDefault).flatMap(inputs.before::item);
      if (defaultItem.isPresent() && !idsAfterMerge.contains(defaultItem.get().id())) {
        filtered =
            filtered.withWriteSkipped(
                write, MergeSkipReason.LINK_LEFT_OUT, defaultItem.get().path());
      }
    }
    return filtered;
  }

  private static Stream<WantedWrite.OrdinaryItem> itemWritesOf(MergeResult result) {
    return result.wantedWrites().stream().map(WantedWrite.OrdinaryItem.class::cast);
  }

  static boolean isSameExceptCredentials(StoredItem one, StoredItem other) {
    return one.fieldRules()
        .credentialFields()
        .containsAll(one.fieldRules().differingFields(one.fields(), other.fields()));
  }

  private static JsonObject fieldsOf(Optional<StoredItem> item) {
    return item.map(StoredItem::fields).orElseGet(JsonObject::new);
  }
}
