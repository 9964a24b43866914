package vaultsnapshot.recovery.merge;

import static vaultsnapshot.recovery.merge.ItemMerge.isSameExceptCredentials;

import com.google.gson.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Merges a role, user, key or the like that the incident has edited. Throughout, {@code old} is the
 * item before the incident, {@code to} the item right after it, and {@code now} the current one.
 */
final class EditedItemMerge {
  private final ThreeStates states;
  private final UndoSelection selection;
  private final CredentialRules credentials;
  private final DenyingPolicies denialsNow;

  EditedItemMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
    this.credentials = new CredentialRules(states.mode, selection);
    this.denialsNow =
        states.mode.revertsEarlierRun()
            ? DenyingPolicies.afterWrites(MergeResult.NOTHING, states.now)
            : DenyingPolicies.NONE;
  }

  /**
   * Returns whether the incident changed the item's settings, or removed any of its credentials.
   */
  boolean hasChangeToRevert(StoredItem old, StoredItem to) {
    return !isSameExceptCredentials(old, to) || !credentials.lostIn(old, to).isEmpty();
  }

  MergeResult merge(ItemRef item, NamespacedMount mount, StoredItem old, StoredItem to) {
    return old.parsedKey().isTransitKey()
        ? revertEditOfKey(item, mount, old, to)
        : revertEdit(item, mount, withoutLaterLosses(old, to), to);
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

  /**
   * Merges a transit key that the incident has edited. Trimmed versions aren't added back, because
   * nothing proves that they belong to the current key.
   */
  private MergeResult revertEditOfKey(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem to) {
    long oldestStoredVersion =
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
    if (TransitVersions.hasLostAny(old, to, oldestStoredVersion)) {
      return withoutKeptCredentialsNotes(
              revertEdit(item, mount, TransitVersions.usableFrom(oldestStoredVersion, old), to))
          .withUnrevertedIfAny(
              item, MergeSkipReason.TRIMMED, List.of(Long.toString(oldestStoredVersion)));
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

  /** Merges an item that the incident has edited, unless it is gone, unknown or revoked. */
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
    // An earlier recover or undo may have revived a secret ID or password. Reverting that run must
    // not give their holders more access than they have now. The item's other settings stay too,
    // because they say who may log in with these policies.
    if (states.mode.revertsEarlierRun() && mayGrantMore(mount, now.fields(), merged.fields())) {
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
    boolean recoversCredentials = oldCredentials && !lost.isEmpty();
    if (recoversCredentials && old.parsedKey().type().holdsKeyMaterial()) {
      // Revert the whole key instead of merging its fields, because its current settings can refer
      // to versions that the old key lacks.
      return MergeResult.ofWrite(
          new WantedWrite.Item(
              item, mount, Optional.of(now), Optional.of(old), /* revertsCredentials= */ true));
    }
    if (recoversCredentials) {
      // Secret IDs have storage records of their own, so recovering them needs a write even if none
      // of the role's fields changes.
      return MergeResult.ofFields(item, merged.withForcedWrite(), write);
    }
    List<String> written =
        MergeResult.apiNames(old.fieldRules().differingFields(merged.fields(), now.fields()));
    List<String> unreverted = lost.stream().filter(name -> !written.contains(name)).toList();
    return MergeResult.ofFields(item, merged, write)
        .withUnrevertedIfAny(item, credentials.reasonForKeeping(old), unreverted);
  }

  private static Set<String> serialsIn(JsonObject revocationList) {
    return Json.objectOrEmpty(revocationList, "serials").keySet();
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
}
