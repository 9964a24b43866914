package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Merges roles, users, keys, CAs, policies and all other items that have storage records of their
 * own.
 */
final class ItemMerge {
  private final ThreeStates states;
  private final UndoSelection selection;
  private final CredentialRules credentials;

  private final Successors successorsThen;
  private final Successors successorsNow;
  private final DenyingPolicies denialsNow;

  /**
   * The item IDs of the private keys and default settings that are recovered without being
   * selected, because a selected CA needs them.
   */
  private final Set<String> implied = new HashSet<>();

  ItemMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
    this.credentials = new CredentialRules(states.mode, selection);
    this.successorsThen = new Successors(states.before.items(), states.after.items());
    this.successorsNow = new Successors(states.before.items(), states.now.items());
    this.denialsNow =
        states.mode.revertsEarlierRun()
            ? DenyingPolicies.afterWrites(MergeResult.NOTHING, states.now)
            : DenyingPolicies.NONE;
    CaRecords cas = new CaRecords(states.before.items(), states.after.items());
    for (StoredItem old : states.before.items().values()) {
      if (states.after.item(old.id()).isEmpty() && CaRecords.isIssuer(old) && isChosen(old)) {
        cas.neededBy(old).forEach(needed -> implied.add(needed.id()));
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
    return withoutDeadDefaults(withUniqueNames(merge));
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
    if (to.filter(stored::isSameItemAs).isEmpty()) {
      return states.inMount(mount.get(), item, current -> revertDeletion(item, current, stored));
    }
    if (isSameExceptCredentials(stored, to.get())
        && credentials.lostIn(stored, to.get()).isEmpty()) {
      return MergeResult.NOTHING;
    }
    return states.inMount(
        mount.get(),
        item,
        current ->
            stored.parsedKey().isTransitKey()
                ? revertEditOfKey(item, current, stored, to.get())
                : revertEdit(item, current, withoutLaterLosses(stored, to.get()), to.get()));
  }

  private boolean isChosen(StoredItem stored) {
    ItemRef item = refOf(stored);
    return (implied.contains(stored.id()) && !selection.excludes(item))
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
            rules, fieldsOf(from), fieldsOf(states.after.item(stored.id())), fieldsOf(now), false);
    // Start with the defaults, because once the storage record exists, the mount reads any field
    // that it lacks as empty.
    JsonObject fields = rules.defaults();
    fields.asMap().putAll(result.fields().asMap());
    Optional<StoredItem> wanted =
        rules.differingFields(fields, fieldsOf(from)).isEmpty()
            ? from
            : Optional.of(stored.withFields(fields));
    return MergeResult.ofFields(
        item, result, () -> new WantedWrite.Item(item, mount, now, wanted, false));
  }

  /**
   * Returns the item from before the incident without the AppRole secret IDs that disappeared after
   * the incident. They aren't recovered, because they were revoked on purpose or used up.
   */
  private StoredItem withoutLaterLosses(StoredItem old, StoredItem to) {
    Set<String> lost = new HashSet<>(to.secretIdKeys(_ -> true));
    states.now.item(old.id()).ifPresent(now -> lost.removeAll(now.records().keySet()));
    return old.withoutSecretIds(lost);
  }

  private static Set<String> serialsIn(JsonObject revocationList) {
    return Json.objectOrEmpty(revocationList, "serials").keySet();
  }

  /**
   * Merges a transit key that the incident has edited. Trimmed versions aren't added back, because
   * nothing proves that they belong to the current key.
   */
  private MergeResult revertEditOfKey(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem to) {
    long oldest =
        states
            .now
            .item(old.id())
            .filter(old::isSameItemAs)
            .map(TransitVersions::oldestStored)
            .orElse(1L);
    boolean isWholeKeyWanted =
        selection.wantsOldCredentials(item) && !credentials.lostIn(old, to).isEmpty();
    if (isWholeKeyWanted) {
      return revertEdit(item, mount, old, to);
    }
    if (TransitVersions.hasLostAny(old, to, oldest)) {
      return withoutKeptCredentialsNotes(
              revertEdit(item, mount, TransitVersions.usableFrom(oldest, old), to))
          .withUnrevertedIfAny(item, MergeSkipReason.TRIMMED, List.of(Long.toString(oldest)));
    }
    // Raising min_decryption_version takes versions out of the key's storage record, but lowering
    // it puts them back. So they aren't lost, and only a manual rotation is reported as kept
    // credentials.
    MergeResult merge = revertEdit(item, mount, old, to);
    return TransitVersions.wasRotatedByHand(old, to) ? merge : withoutKeptCredentialsNotes(merge);
  }

  private static MergeResult withoutKeptCredentialsNotes(MergeResult merge) {
    return new MergeResult(
        merge.wantedWrites(),
        merge.unreverted().stream()
            .filter(each -> each.reason() != MergeSkipReason.KEPT_CREDENTIALS)
            .toList());
  }

  /**
   * Merges an item that the incident has edited, unless it is gone, unknown or revoked.
   *
   * @param old the item before the incident
   * @param to the item right after the incident
   */
  private MergeResult revertEdit(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem to) {
    Optional<StoredItem> now = states.now.item(old.id());
    if (now.filter(old::isSameItemAs).isEmpty()) {
      return isSameExceptCredentials(old, to)
          ? MergeResult.NOTHING
          : MergeResult.ofUnreverted(
              item, now.isEmpty() ? MergeSkipReason.DELETED_LATER : MergeSkipReason.CREATED_AGAIN);
    }
    if (old.parsedKey().type().form() == RecordType.Form.UNKNOWN
        && !selection.isNamedExplicitly(item)
        && !isSameExceptCredentials(old, now.get())) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.UNKNOWN_RECORD);
    }
    if (CaRecords.isRevokedSince(old, to)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.REVOKED);
    }
    return mergeEdit(item, mount, old, to, now.get());
  }

  /**
   * Merges an edited item's fields, refuses a result that would reopen access, and writes it with
   * the old or the current credentials.
   */
  private MergeResult mergeEdit(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem to, StoredItem now) {
    boolean oldCredentials = credentials.revertsCredentialsWithEdit(item, old, to, now);
    FieldMerge.Result merged =
        old.parsedKey().isOfAuthMethod()
            ? FieldMerge.ofAuthItem(
                old.fieldRules(), old.fields(), to.fields(), now.fields(), oldCredentials)
            : FieldMerge.of(
                old.fieldRules(), old.fields(), to.fields(), now.fields(), oldCredentials);

    if (old.parsedKey().isRevocationList()
        && !serialsIn(merged.fields()).containsAll(serialsIn(now.fields()))) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.LIFTS_REVOCATION);
    }
    if (states.mode.revertsEarlierRun() && mayGrantMore(mount, now.fields(), merged.fields())) {
      // The other settings stay too, because they say who may log in with these policies.
      List<String> revived = now.secretIdsRevivedSince(old);
      if (!revived.isEmpty()) {
        return MergeResult.NOTHING.withUnrevertedIfAny(
            item, MergeSkipReason.BOUND_TO_REVIVED_SECRET_IDS, revived);
      }
      if (!oldCredentials && credentials.keepsCredentialOfRevertedRun(old, to, now)) {
        return MergeResult.ofUnreverted(item, MergeSkipReason.BOUND_TO_RUN_CREDENTIALS);
      }
    }

    Supplier<WantedWrite> write =
        () ->
            new WantedWrite.Item(
                item,
                mount,
                Optional.of(now),
                Optional.of(withFields(old, merged.fields())),
                oldCredentials);
    List<String> lost = credentials.stillLostIn(old, to, now);
    if (!oldCredentials || lost.isEmpty()) {
      List<String> written =
          MergeResult.apiNames(old.fieldRules().differingFields(merged.fields(), now.fields()));
      List<String> unreverted = lost.stream().filter(name -> !written.contains(name)).toList();
      return MergeResult.ofFields(item, merged, write)
          .withUnrevertedIfAny(item, credentials.reasonForKeeping(old), unreverted);
    }
    if (old.parsedKey().type().holdsKeyMaterial()) {
      // Revert the whole key instead of merging its fields, because its current settings can refer
      // to versions that the old key lacks.
      return MergeResult.ofWrite(
          new WantedWrite.Item(item, mount, Optional.of(now), Optional.of(old), true));
    }
    // Secret IDs have storage records of their own, so recovering them needs a write even if none
    // of the role's fields changes.
    return MergeResult.ofFields(item, merged.withForcedWrite(), write);
  }

  /** Returns whether a login gains a policy, or loses one that denies something. */
  private boolean mayGrantMore(NamespacedMount mount, JsonObject now, JsonObject merged) {
    Set<String> current = FieldMerge.policiesIn(now);
    Set<String> wanted = FieldMerge.policiesIn(merged);
    return !current.containsAll(wanted)
        || current.stream()
            .filter(policy -> !wanted.contains(policy))
            .anyMatch(policy -> denialsNow.contains(mount, new PolicyName(policy)));
  }

  /**
   * Returns the old item with the merged fields if its storage record is JSON. Other formats can't
   * be merged by field, so the old item is returned unchanged.
   */
  private static StoredItem withFields(StoredItem old, JsonObject fields) {
    return old.parsedKey().type().form().isJson() ? old.withFields(fields) : old;
  }

  /** Merges an item that the incident has deleted, or deleted and recreated. */
  private MergeResult revertDeletion(ItemRef item, NamespacedMount mount, StoredItem old) {
    Optional<StoredItem> successor = successorsThen.inPlaceOf(old);
    Optional<StoredItem> now = successorsNow.inPlaceOf(old);
    if (now.isPresent() && old.isSameItemAs(now.get())) {
      return mergeWithReappearedItem(item, mount, old, now.get());
    }
    if (successor.isPresent() && now.isEmpty()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.DELETED_LATER);
    }
    if (now.isPresent() && successor.filter(then -> then.isSameItemAs(now.get())).isEmpty()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
    }
    if (now.isPresent() && !isSameExceptCredentials(successor.orElseThrow(), now.get())) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.SUCCESSOR_EDITED);
    }
    if (now.isPresent()
        && CaRecords.haveSameMaterial(old, now.get())
        && CaRecords.isRevokedSince(old, now.get())) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.REVOKED);
    }
    if (now.isPresent()
        && !credentials.replacesSuccessor(item, old, successor.orElseThrow(), now.get())) {
      return keepSuccessor(item, old, now.get());
    }
    return MergeResult.ofWrite(new WantedWrite.Item(item, mount, now, Optional.of(old), true));
  }

  /**
   * Keeps a successor's settings too: the old ones could grant more to those who hold its
   * credentials.
   */
  private MergeResult keepSuccessor(ItemRef item, StoredItem old, StoredItem now) {
    List<String> settings =
        new ArrayList<>(old.fieldRules().differingFields(old.fields(), now.fields()));
    settings.removeAll(old.fieldRules().credentials());
    return MergeResult.NOTHING
        .withUnrevertedIfAny(
            item, MergeSkipReason.BOUND_TO_PASSWORD, MergeResult.apiNames(settings))
        .withUnrevertedIfAny(
            item,
            credentials.reasonForKeeping(old),
            old.parsedKey().type().holdsKeyMaterial()
                ? List.of("key material")
                : credentials.lostIn(old, now));
  }

  /**
   * Merges an item that the incident deleted, and that exists again now. If Vault gives such items
   * no ID, the settings decide: the same settings count as the original or a manual repair, and
   * other settings as a new item, which is a conflict.
   */
  private MergeResult mergeWithReappearedItem(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem now) {
    if (old.parsedKey().type().canDetectRecreation()) {
      return MergeResult.NOTHING;
    }
    if (!isSameExceptCredentials(old, now)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
    }
    List<String> lost = credentials.lostIn(old, now);
    return selection.wantsOldCredentials(item)
            && states.mode.mayReplaceCredentials(/* wouldLoseNewer= */ true)
            && !lost.isEmpty()
        ? MergeResult.ofWrite(
            new WantedWrite.Item(item, mount, Optional.of(now), Optional.of(old), true))
        : MergeResult.NOTHING.withUnrevertedIfAny(item, credentials.reasonForKeeping(old), lost);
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
  private MergeResult withoutDeadDefaults(MergeResult merge) {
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

  private static boolean isSameExceptCredentials(StoredItem one, StoredItem other) {
    return one.fieldRules()
        .credentials()
        .containsAll(one.fieldRules().differingFields(one.fields(), other.fields()));
  }

  private static JsonObject fieldsOf(Optional<StoredItem> item) {
    return item.map(StoredItem::fields).orElseGet(JsonObject::new);
  }
}
