package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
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
  private final DeletedItemMerge deletions;
  private final EditedItemMerge edits;

  /**
   * The item IDs of the private keys and default settings that are recovered without being
   * selected, because a selected CA needs them.
   */
  private final Set<String> neededByCas = new HashSet<>();

  ItemMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
    this.deletions = new DeletedItemMerge(states, selection);
    this.edits = new EditedItemMerge(states, selection);
    CaRecords cas = new CaRecords(states.before.items(), states.after.items());
    for (StoredItem old : states.before.items().values()) {
      boolean isDeletedCa = states.after.item(old.id()).isEmpty() && CaRecords.isIssuer(old);
      if (isDeletedCa && isChosen(old)) {
        cas.neededBy(old).forEach(needed -> neededByCas.add(needed.id()));
      }
    }
  }

  MergeResult run() {
    Map<String, StoredItem> all = new LinkedHashMap<>(states.before.items());
    // A mount's settings have default values until they get a storage record. So if the incident
    // created that record, it counts as an edit to revert, not as an added item to keep.
    states.after.items().values().stream()
        .filter(StoredItem::isSettings)
        .forEach(settings -> all.putIfAbsent(settings.id(), settings));
    MergeResult merge =
        MergeResult.join(
            all.values().stream().filter(item -> !item.parsedKey().isQuota()).map(this::merge));
    return withoutDefaultsOfMissingItems(withUniqueNames(merge));
  }

  private MergeResult merge(StoredItem stored) {
    Optional<MountState> mount = states.oldMountIn(stored.parsedKey().mountStoragePrefix());
    if (mount.isEmpty() || !isChosen(stored)) {
      return MergeResult.NOTHING;
    }
    ItemRef item = refOf(stored);
    Optional<StoredItem> to = states.after.item(stored.id());
    if (stored.isSettings()) {
      Optional<StoredItem> from = states.before.item(stored.id());
      return stored.fieldRules().differingFields(fieldsOf(from), fieldsOf(to)).isEmpty()
          ? MergeResult.NOTHING
          : states.inMount(mount.get(), item, current -> mergeSettings(item, current, stored));
    }
    boolean wasDeletedOrRecreated = to.filter(stored::isSameItemAs).isEmpty();
    if (wasDeletedOrRecreated) {
      return states.inMount(mount.get(), item, current -> deletions.merge(item, current, stored));
    }
    if (edits.hasChangeToRevert(stored, to.get())) {
      return states.inMount(
          mount.get(), item, current -> edits.merge(item, current, stored, to.get()));
    }
    return MergeResult.NOTHING;
  }

  private boolean isChosen(StoredItem stored) {
    ItemRef item = refOf(stored);
    return (neededByCas.contains(stored.id()) && !selection.excludes(item))
        || states
            .oldMountIn(stored.parsedKey().mountStoragePrefix())
            .filter(mount -> states.isChosen(selection, mount, item))
            .isPresent();
  }

  private ItemRef refOf(StoredItem stored) {
    return ItemRef.of(stored.mainPart().orElseThrow())
        .withAlternativePath(
            states.after.item(stored.id()).map(after -> new FullPath(after.path())));
  }

  private MergeResult mergeSettings(ItemRef item, NamespacedMount mount, StoredItem stored) {
    Optional<StoredItem> from = states.before.item(stored.id());
    Optional<StoredItem> now = states.now.item(stored.id());
    FieldRules rules = stored.fieldRules();
    FieldMerge.Result result =
        FieldMerge.of(
            rules,
            fieldsOf(from),
            fieldsOf(states.after.item(stored.id())),
            fieldsOf(now),
            /* oldCredentials= */ false);
    // Start with the defaults, because once the storage record exists, the mount reads any field
    // that it lacks as empty.
    JsonObject fields = rules.defaults();
    fields.asMap().putAll(result.fields().asMap());
    Optional<StoredItem> wanted =
        rules.differingFields(fields, fieldsOf(from)).isEmpty()
            ? from
            : Optional.of(stored.withFields(fields));
    return MergeResult.ofFields(
        item,
        result,
        () -> new WantedWrite.Item(item, mount, now, wanted, /* revertsCredentials= */ false));
  }

  /**
   * Skips reverting an item that Vault stores by ID, such as a PKI issuer, if another item would
   * still have the same name after the merge.
   */
  private MergeResult withUniqueNames(MergeResult merge) {
    Map<String, StoredItem> staying = new HashMap<>(states.now.items());
    itemsOf(merge).forEach(write -> write.current().ifPresent(item -> staying.remove(item.id())));
    Successors holders = new Successors(Map.of(), staying);
    for (WantedWrite.Item write : itemsOf(merge).toList()) {
      Optional<StoredItem> holder = holders.namesakeOf(write.wantedOrCurrent());
      if (holder.isPresent()) {
        return withUniqueNames(
            skipWrite(merge, write, MergeSkipReason.NAME_TAKEN, holder.get().path()));
      }
    }
    return merge;
  }

  /**
   * Skips reverting a mount's default issuer or key if that issuer or key won't exist afterwards.
   */
  private MergeResult withoutDefaultsOfMissingItems(MergeResult merge) {
    Set<String> existing = new HashSet<>(states.now.items().keySet());
    itemsOf(merge).forEach(write -> existing.add(write.wantedOrCurrent().id()));
    MergeResult rest = merge;
    for (WantedWrite.Item write : itemsOf(merge).toList()) {
      Optional<StoredItem> linked =
          write.wanted().flatMap(CaRecords::defaultOf).flatMap(states.before::item);
      if (linked.isPresent() && !existing.contains(linked.get().id())) {
        rest = skipWrite(rest, write, MergeSkipReason.LINK_LEFT_OUT, linked.get().path());
      }
    }
    return rest;
  }

  private static MergeResult skipWrite(
      MergeResult merge, WantedWrite write, MergeSkipReason reason, String detail) {
    List<WantedWrite> others =
        merge.wantedWrites().stream().filter(other -> !other.equals(write)).toList();
    return new MergeResult(others, merge.unreverted())
        .withUnrevertedIfAny(write.item(), reason, List.of(detail));
  }

  private static Stream<WantedWrite.Item> itemsOf(MergeResult merge) {
    return merge.wantedWrites().stream().map(WantedWrite.Item.class::cast);
  }

  static boolean isSameExceptCredentials(StoredItem one, StoredItem other) {
    return one.fieldRules()
        .credentials()
        .containsAll(one.fieldRules().differingFields(one.fields(), other.fields()));
  }

  private static JsonObject fieldsOf(Optional<StoredItem> item) {
    return item.map(StoredItem::fields).orElseGet(JsonObject::new);
  }
}
