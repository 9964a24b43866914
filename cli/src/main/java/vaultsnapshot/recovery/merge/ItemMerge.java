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
 * Merges roles, users, keys, CAs, policies and all other items that have storage records of their
 * own. It finds the selected items, and passes each to {@link EditedItemMerge} or {@link
 * DeletedItemMerge}. It merges a mount's settings itself, which always exist, because they have
 * defaults.
 */
final class ItemMerge {
  private final ThreeStates states;
  private final UndoSelection selection;
  private final DeletedItemMerge deletedItemMerge;
  private final EditedItemMerge editedItemMerge;

  /** The private keys and default settings that selected CAs need, which count as selected. */
  private final Set<String> idsNeededByCas = new HashSet<>();

  ItemMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
    this.deletedItemMerge = new DeletedItemMerge(states, selection);
    this.editedItemMerge = new EditedItemMerge(states, selection);
    CaRecords caRecords = new CaRecords(states.before.items(), states.after.items());
    for (StoredItem old : states.before.items().values()) {
      boolean isDeletedCa = states.after.item(old.id()).isEmpty() && CaRecords.isIssuer(old);
      if (isDeletedCa && isSelected(old)) {
        caRecords.itemsNeededBy(old).forEach(neededItem -> idsNeededByCas.add(neededItem.id()));
      }
    }
  }

  MergeResult run() {
    Map<String, StoredItem> candidateItems = new LinkedHashMap<>(states.before.items());
    // A mount's settings have default values until they get a storage record. So if the incident
    // created that record, it counts as an edit to revert, not as an added item to keep.
    states.after.items().values().stream()
        .filter(StoredItem::isSettings)
        .forEach(settings -> candidateItems.putIfAbsent(settings.id(), settings));
    candidateItems.values().removeIf(item -> item.parsedKey().isQuota()); // See QuotaMerge.

    MergeResult result = MergeResult.join(candidateItems.values().stream().map(this::merge));
    return withoutDefaultsOfMissingItems(withUniqueNames(result));
  }

  private MergeResult merge(StoredItem storedItem) {
    Optional<MountState> oldMount =
        states.oldMountAtPrefix(storedItem.parsedKey().mountStoragePrefix());
    if (oldMount.isEmpty() || !isSelected(storedItem)) {
      return MergeResult.NOTHING;
    }
    ItemRef item = refOf(storedItem);
    Optional<StoredItem> after = states.after.item(storedItem.id());
    if (storedItem.isSettings()) {
      Optional<StoredItem> before = states.before.item(storedItem.id());
      return storedItem.fieldRules().differingFields(fieldsOf(before), fieldsOf(after)).isEmpty()
          ? MergeResult.NOTHING
          : states.mergeInCurrentMount(
              oldMount.get(), item, mount -> mergeSettings(item, mount, storedItem));
    }
    boolean wasDeletedOrRecreated = after.filter(storedItem::isSameItemAs).isEmpty();
    if (wasDeletedOrRecreated) {
      return states.mergeInCurrentMount(
          oldMount.get(), item, mount -> deletedItemMerge.merge(item, mount, storedItem));
    }
    if (editedItemMerge.hasChangeToRevert(storedItem, after.get())) {
      return states.mergeInCurrentMount(
          oldMount.get(),
          item,
          mount -> editedItemMerge.merge(item, mount, storedItem, after.get()));
    }
    return MergeResult.NOTHING;
  }

  private boolean isSelected(StoredItem storedItem) {
    ItemRef item = refOf(storedItem);
    return (idsNeededByCas.contains(storedItem.id()) && !selection.excludes(item))
        || states
            .oldMountAtPrefix(storedItem.parsedKey().mountStoragePrefix())
            .filter(mount -> states.isSelected(selection, mount, item))
            .isPresent();
  }

  private ItemRef refOf(StoredItem storedItem) {
    return ItemRef.of(storedItem.mainPart().orElseThrow())
        .withAlternativePath(
            states.after.item(storedItem.id()).map(after -> new FullPath(after.path())));
  }

  private MergeResult mergeSettings(ItemRef item, NamespacedMount mount, StoredItem storedItem) {
    Optional<StoredItem> before = states.before.item(storedItem.id());
    Optional<StoredItem> now = states.now.item(storedItem.id());
    FieldRules rules = storedItem.fieldRules();
    FieldMerge.Result result =
        FieldMerge.merge(
            rules,
            fieldsOf(before),
            fieldsOf(states.after.item(storedItem.id())),
            fieldsOf(now),
            /* revertsCredentials= */ false);
    // Start with the defaults, because once the storage record exists, the mount reads any field
    // that it lacks as empty.
    JsonObject fields = rules.defaults();
    fields.asMap().putAll(result.fields().asMap());
    Optional<StoredItem> wanted =
        rules.differingFields(fields, fieldsOf(before)).isEmpty()
            ? before
            : Optional.of(storedItem.withFields(fields));
    return MergeResult.ofFields(
        item,
        result,
        () -> new WantedWrite.Item(item, mount, now, wanted, /* revertsCredentials= */ false));
  }

  /**
   * Skips reverting an item that Vault stores by ID, such as a PKI issuer, if another item would
   * still have the same name after the merge.
   */
  private MergeResult withUniqueNames(MergeResult mergeResult) {
    Map<String, StoredItem> remainingItems = new HashMap<>(states.now.items());
    itemWritesOf(mergeResult)
        .forEach(write -> write.current().ifPresent(item -> remainingItems.remove(item.id())));
    SuccessorFinder namesakeFinder = new SuccessorFinder(/* oldItems= */ Map.of(), remainingItems);
    for (WantedWrite.Item write : itemWritesOf(mergeResult).toList()) {
      Optional<StoredItem> namesake = namesakeFinder.namesakeOf(write.wantedOrCurrent());
      if (namesake.isPresent()) {
        return withUniqueNames(
            mergeResult.withWriteSkipped(write, MergeSkipReason.NAME_TAKEN, namesake.get().path()));
      }
    }
    return mergeResult;
  }

  /** Skips reverting a mount's default issuer or key if its target won't exist afterwards. */
  private MergeResult withoutDefaultsOfMissingItems(MergeResult mergeResult) {
    Set<String> idsAfterMerge = new HashSet<>(states.now.items().keySet());
    itemWritesOf(mergeResult).forEach(write -> idsAfterMerge.add(write.wantedOrCurrent().id()));
    MergeResult filteredResult = mergeResult;
    for (WantedWrite.Item write : itemWritesOf(mergeResult).toList()) {
      Optional<StoredItem> defaultItem =
          write.wanted().flatMap(CaRecords::storageKeyOfDefault).flatMap(states.before::item);
      if (defaultItem.isPresent() && !idsAfterMerge.contains(defaultItem.get().id())) {
        filteredResult =
            filteredResult.withWriteSkipped(
                write, MergeSkipReason.LINK_LEFT_OUT, defaultItem.get().path());
      }
    }
    return filteredResult;
  }

  private static Stream<WantedWrite.Item> itemWritesOf(MergeResult mergeResult) {
    return mergeResult.wantedWrites().stream().map(WantedWrite.Item.class::cast);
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
