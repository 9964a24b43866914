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
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.PolicyName;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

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
  private final Denials denialsNow;

  /**
   * The item IDs of the private keys and default settings that are recovered without being
   * selected, because a selected CA needs them.
   */
  private final Set<String> implied = new HashSet<>();

  ItemMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
    this.credentials = new CredentialRules(states.mode, selection);
    this.successorsThen = new Successors(states.from.items(), states.to.items());
    this.successorsNow = new Successors(states.from.items(), states.now.items());
    this.denialsNow =
        states.mode.revertsRun() ? Denials.after(Merge.NOTHING, states.now) : Denials.NONE;
    CaRecords cas = new CaRecords(states.from.items(), states.to.items());
    for (StoredItem old : states.from.items().values()) {
      if (states.to.item(old.id()).isEmpty() && CaRecords.isIssuer(old) && isChosen(old)) {
        cas.neededBy(old).forEach(needed -> implied.add(needed.id()));
      }
    }
  }

  Merge run() {
    Map<String, StoredItem> all = new LinkedHashMap<>(states.from.items());
    // A mount's settings have default values until they get a storage record. So if the incident
    // created that record, it counts as an edit to revert, not as an added item to keep.
    states.to.items().values().stream()
        .filter(StoredItem::isSettings)
        .forEach(settings -> all.putIfAbsent(settings.id(), settings));
    Merge merge =
        Merge.join(all.values().stream().filter(item -> !item.source().isQuota()).map(this::merge));
    return withoutDeadDefaults(withUniqueNames(merge));
  }

  private Merge merge(StoredItem stored) {
    Optional<MountState> mount = states.oldMountIn(stored.source().folder());
    if (mount.isEmpty() || !isChosen(stored)) {
      return Merge.NOTHING;
    }
    ItemRef item = refOf(stored);
    Optional<StoredItem> to = states.to.item(stored.id());
    if (stored.isSettings()) {
      Optional<StoredItem> from = states.from.item(stored.id());
      return stored.fieldRules().differing(fieldsOf(from), fieldsOf(to)).isEmpty()
          ? Merge.NOTHING
          : states.inMount(mount.get(), item, current -> mergeSettings(item, current, stored));
    }
    if (to.filter(stored::isSameItemAs).isEmpty()) {
      return states.inMount(mount.get(), item, current -> revertDeletion(item, current, stored));
    }
    if (isSameSettings(stored, to.get()) && credentials.lostIn(stored, to.get()).isEmpty()) {
      return Merge.NOTHING;
    }
    return states.inMount(
        mount.get(),
        item,
        current ->
            stored.source().isTransitKey()
                ? revertEditOfKey(item, current, stored, to.get())
                : revertEdit(item, current, withoutLaterLosses(stored, to.get()), to.get()));
  }

  private boolean isChosen(StoredItem stored) {
    ItemRef item = refOf(stored);
    return (implied.contains(stored.id()) && !selection.excludes(item))
        || states
            .oldMountIn(stored.source().folder())
            .filter(mount -> states.isChosen(selection, mount, item))
            .isPresent();
  }

  private ItemRef refOf(StoredItem stored) {
    return ItemRef.of(stored.main().orElseThrow())
        .alsoAt(states.to.item(stored.id()).map(after -> new FullPath(after.path())));
  }

  private Merge mergeSettings(ItemRef item, NamespacedMount mount, StoredItem stored) {
    Optional<StoredItem> from = states.from.item(stored.id());
    Optional<StoredItem> now = states.now.item(stored.id());
    Fields rules = stored.fieldRules();
    FieldMerge.Result result =
        FieldMerge.of(
            rules, fieldsOf(from), fieldsOf(states.to.item(stored.id())), fieldsOf(now), false);
    // Start with the defaults, because once the storage record exists, the mount reads any field
    // that it lacks as empty.
    JsonObject fields = rules.defaults();
    fields.asMap().putAll(result.fields().asMap());
    Optional<StoredItem> wanted =
        rules.differing(fields, fieldsOf(from)).isEmpty()
            ? from
            : Optional.of(stored.withFields(fields));
    return Merge.ofFields(item, result, () -> new Revert.Item(item, mount, now, wanted, false));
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
  private Merge revertEditOfKey(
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
      return withoutKeptCredentials(
              revertEdit(item, mount, TransitVersions.usableFrom(oldest, old), to))
          .noting(item, MergeSkipReason.TRIMMED, List.of(Long.toString(oldest)));
    }
    // Raising min_decryption_version takes versions out of the key's storage record, but lowering
    // it puts them back. So they aren't lost, and only a manual rotation is reported as kept
    // credentials.
    Merge merge = revertEdit(item, mount, old, to);
    return TransitVersions.wasRotatedByHand(old, to) ? merge : withoutKeptCredentials(merge);
  }

  private static Merge withoutKeptCredentials(Merge merge) {
    return new Merge(
        merge.wanted(),
        merge.leftovers().stream()
            .filter(each -> each.reason() != MergeSkipReason.KEPT_CREDENTIALS)
            .toList());
  }

  /**
   * Merges an item that the incident has edited, unless it is gone, unknown or revoked.
   *
   * @param old the item before the incident
   * @param to the item right after the incident
   */
  private Merge revertEdit(ItemRef item, NamespacedMount mount, StoredItem old, StoredItem to) {
    Optional<StoredItem> now = states.now.item(old.id());
    if (now.filter(old::isSameItemAs).isEmpty()) {
      return isSameSettings(old, to)
          ? Merge.NOTHING
          : Merge.leaving(
              item, now.isEmpty() ? MergeSkipReason.DELETED_LATER : MergeSkipReason.CREATED_AGAIN);
    }
    if (old.source().type().form() == RecordType.Form.UNKNOWN
        && !selection.names(item)
        && !isSameSettings(old, now.get())) {
      return Merge.leaving(item, MergeSkipReason.UNKNOWN_RECORD);
    }
    if (CaRecords.isRevokedSince(old, to)) {
      return Merge.leaving(item, MergeSkipReason.REVOKED);
    }
    return mergeEdit(item, mount, old, to, now.get());
  }

  /**
   * Merges an edited item's fields, refuses a result that would reopen access, and writes it with
   * the old or the current credentials.
   */
  private Merge mergeEdit(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem to, StoredItem now) {
    boolean oldCredentials = credentials.revertsEdit(item, old, to, now);
    FieldMerge.Result merged =
        old.source().isOfAuthMethod()
            ? FieldMerge.ofLogin(
                old.fieldRules(), old.fields(), to.fields(), now.fields(), oldCredentials)
            : FieldMerge.of(
                old.fieldRules(), old.fields(), to.fields(), now.fields(), oldCredentials);

    if (old.source().isRevocationList()
        && !serialsIn(merged.fields()).containsAll(serialsIn(now.fields()))) {
      return Merge.leaving(item, MergeSkipReason.LIFTS_REVOCATION);
    }
    if (states.mode.revertsRun() && mayGrantMore(mount, now.fields(), merged.fields())) {
      // The other settings stay too, because they say who may log in with these policies.
      List<String> revived = now.secretIdsRevivedSince(old);
      if (!revived.isEmpty()) {
        return Merge.NOTHING.noting(item, MergeSkipReason.BOUND_TO_REVIVED_SECRET_IDS, revived);
      }
      if (!oldCredentials && credentials.hasLoginOfRun(old, to, now)) {
        return Merge.leaving(item, MergeSkipReason.BOUND_TO_RUN_CREDENTIALS);
      }
    }

    Supplier<Revert> write =
        () ->
            new Revert.Item(
                item,
                mount,
                Optional.of(now),
                Optional.of(withFields(old, merged.fields())),
                oldCredentials);
    List<String> lost = credentials.stillLostIn(old, to, now);
    if (!oldCredentials || lost.isEmpty()) {
      List<String> written =
          Merge.apiNames(old.fieldRules().differing(merged.fields(), now.fields()));
      List<String> unreverted = lost.stream().filter(name -> !written.contains(name)).toList();
      return Merge.ofFields(item, merged, write)
          .noting(item, credentials.reasonForKeeping(old), unreverted);
    }
    if (old.source().type().isKey()) {
      // Revert the whole key instead of merging its fields, because its current settings can refer
      // to versions that the old key lacks.
      return Merge.writing(new Revert.Item(item, mount, Optional.of(now), Optional.of(old), true));
    }
    // Secret IDs have storage records of their own, so recovering them needs a write even if none
    // of the role's fields changes.
    return Merge.ofFields(item, merged.writing(), write);
  }

  /** Returns whether a login gains a policy, or loses one that denies something. */
  private boolean mayGrantMore(NamespacedMount mount, JsonObject now, JsonObject merged) {
    Set<String> current = FieldMerge.policiesIn(now);
    Set<String> wanted = FieldMerge.policiesIn(merged);
    return !current.containsAll(wanted)
        || current.stream()
            .filter(policy -> !wanted.contains(policy))
            .anyMatch(policy -> denialsNow.include(mount, new PolicyName(policy)));
  }

  /**
   * Returns the old item with the merged fields if its storage record is JSON. Other formats can't
   * be merged by field, so the old item is returned unchanged.
   */
  private static StoredItem withFields(StoredItem old, JsonObject fields) {
    return old.source().type().form().isJson() ? old.withFields(fields) : old;
  }

  /** Merges an item that the incident has deleted, or deleted and recreated. */
  private Merge revertDeletion(ItemRef item, NamespacedMount mount, StoredItem old) {
    Optional<StoredItem> successor = successorsThen.inPlaceOf(old);
    Optional<StoredItem> now = successorsNow.inPlaceOf(old);
    if (now.isPresent() && old.isSameItemAs(now.get())) {
      return mergeWithNamesake(item, mount, old, now.get());
    }
    if (successor.isPresent() && now.isEmpty()) {
      return Merge.leaving(item, MergeSkipReason.DELETED_LATER);
    }
    if (now.isPresent() && successor.filter(then -> then.isSameItemAs(now.get())).isEmpty()) {
      return Merge.leaving(item, MergeSkipReason.CREATED_AGAIN);
    }
    if (now.isPresent() && !isSameSettings(successor.orElseThrow(), now.get())) {
      return Merge.leaving(item, MergeSkipReason.SUCCESSOR_EDITED);
    }
    if (now.isPresent()
        && CaRecords.haveSameMaterial(old, now.get())
        && CaRecords.isRevokedSince(old, now.get())) {
      return Merge.leaving(item, MergeSkipReason.REVOKED);
    }
    if (now.isPresent()
        && !credentials.replacesSuccessor(item, old, successor.orElseThrow(), now.get())) {
      return keepSuccessor(item, old, now.get());
    }
    return Merge.writing(new Revert.Item(item, mount, now, Optional.of(old), true));
  }

  /**
   * Keeps a successor's settings too: the old ones could grant more to those who hold its
   * credentials.
   */
  private Merge keepSuccessor(ItemRef item, StoredItem old, StoredItem now) {
    List<String> settings = new ArrayList<>(old.fieldRules().differing(old.fields(), now.fields()));
    settings.removeAll(old.fieldRules().credentials());
    return Merge.NOTHING
        .noting(item, MergeSkipReason.BOUND_TO_PASSWORD, Merge.apiNames(settings))
        .noting(
            item,
            credentials.reasonForKeeping(old),
            old.source().type().isKey() ? List.of("key material") : credentials.lostIn(old, now));
  }

  /**
   * Merges an item that the incident deleted, and that exists again now. If Vault gives such items
   * no ID, the settings decide: the same settings count as the original or a manual repair, and
   * other settings as a new item, which is a conflict.
   */
  private Merge mergeWithNamesake(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem now) {
    if (old.source().type().hasId()) {
      return Merge.NOTHING;
    }
    if (!isSameSettings(old, now)) {
      return Merge.leaving(item, MergeSkipReason.CREATED_AGAIN);
    }
    List<String> lost = credentials.lostIn(old, now);
    return selection.wantsOldCredentials(item)
            && states.mode.mayReplaceCredentials(/* wouldLoseNewer= */ true)
            && !lost.isEmpty()
        ? Merge.writing(new Revert.Item(item, mount, Optional.of(now), Optional.of(old), true))
        : Merge.NOTHING.noting(item, credentials.reasonForKeeping(old), lost);
  }

  /**
   * Skips reverting an item that Vault stores by ID, such as a PKI issuer, if another item would
   * still have the same name after the merge.
   */
  private Merge withUniqueNames(Merge merge) {
    Map<String, StoredItem> staying = new HashMap<>(states.now.items());
    itemsOf(merge).forEach(write -> write.expected().ifPresent(item -> staying.remove(item.id())));
    Successors holders = new Successors(Map.of(), staying);
    for (Revert.Item write : itemsOf(merge).toList()) {
      Optional<StoredItem> holder = holders.namesakeOf(write.inEitherState());
      if (holder.isPresent()) {
        return withUniqueNames(
            replace(merge, write, MergeSkipReason.NAME_TAKEN, holder.get().path()));
      }
    }
    return merge;
  }

  /**
   * Skips reverting a mount's default issuer or key if that issuer or key won't exist afterwards.
   */
  private Merge withoutDeadDefaults(Merge merge) {
    Set<String> existing = new HashSet<>(states.now.items().keySet());
    itemsOf(merge).forEach(write -> existing.add(write.inEitherState().id()));
    Merge rest = merge;
    for (Revert.Item write : itemsOf(merge).toList()) {
      Optional<StoredItem> linked =
          write.wanted().flatMap(CaRecords::defaultOf).flatMap(states.from::item);
      if (linked.isPresent() && !existing.contains(linked.get().id())) {
        rest = replace(rest, write, MergeSkipReason.LINK_LEFT_OUT, linked.get().path());
      }
    }
    return rest;
  }

  private static Merge replace(Merge merge, Revert write, MergeSkipReason reason, String detail) {
    List<Revert> others = merge.wanted().stream().filter(other -> !other.equals(write)).toList();
    return new Merge(others, merge.leftovers()).noting(write.item(), reason, List.of(detail));
  }

  private static Stream<Revert.Item> itemsOf(Merge merge) {
    return merge.wanted().stream().map(Revert.Item.class::cast);
  }

  private static boolean isSameSettings(StoredItem one, StoredItem other) {
    return one.fieldRules()
        .credentials()
        .containsAll(one.fieldRules().differing(one.fields(), other.fields()));
  }

  private static JsonObject fieldsOf(Optional<StoredItem> item) {
    return item.map(StoredItem::fields).orElseGet(JsonObject::new);
  }
}
