package vaultsnapshot.recovery.merge;

import static vaultsnapshot.recovery.merge.ItemMerge.isSameExceptCredentials;

import com.google.gson.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Merges a role, user, key or the like that the incident has edited. {@code old} is the item before
 * the incident, less any secret IDs or key versions that must not return. {@code after} is the item
 * right after it, and {@code now} the current one. For <i>lost</i>, see {@link CredentialRules}.
 */
final class EditedItemMerge {
  private final MergeInputs inputs;
  private final UndoSelection selection;
  private final CredentialRules credentialRules;
  private final DenyPolicies denyPolicies;

  EditedItemMerge(MergeInputs inputs, UndoSelection selection) {
    this.inputs = inputs;
    this.selection = selection;
    this.credentialRules = new CredentialRules(inputs.mode, selection);
    // Only reverting an earlier recover or undo needs these. No writes means the current policies.
    this.denyPolicies =
        inputs.mode.revertsEarlierRun()
            ? DenyPolicies.afterWrites(MergeResult.NOTHING, inputs.now)
            : DenyPolicies.NONE;
  }

  boolean hasChangeToRevert(StoredItem old, StoredItem after) {
    return !isSameExceptCredentials(old, after)
        || !credentialRules.lostBetween(old, after).isEmpty();
  }

  MergeResult merge(ItemRef item, NamespacedMount mount, StoredItem old, StoredItem after) {
    return old.parsedKey().isTransitKey()
        ? revertEditOfTransitKey(item, mount, old, after)
        : revertEdit(item, mount, withoutRevokedSecretIds(old, after), after);
  }

  /** Secret IDs that disappeared after the incident were revoked on purpose or used up. */
  private StoredItem withoutRevokedSecretIds(StoredItem old, StoredItem after) {
    Set<String> revokedKeys = new HashSet<>(CredentialRules.secretIdStorageKeys(after));
    inputs.now.item(old.id()).ifPresent(now -> revokedKeys.removeAll(now.contentsByKey().keySet()));
    return old.withoutSecretIds(revokedKeys);
  }

  /** Trimmed versions aren't recovered: nothing proves that they belong to the current key. */
  private MergeResult revertEditOfTransitKey(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem after) {
    Optional<StoredItem> now = inputs.now.item(old.id()).filter(old::mayBeSameInstanceAs);
    long oldestVersion = now.map(TransitVersions::oldestStoredVersion).orElse(1L);
    boolean revertsWholeKey =
        selection.wantsOldCredentials(item) && !credentialRules.lostBetween(old, after).isEmpty();
    if (revertsWholeKey) {
      return revertEdit(item, mount, old, after);
    }
    if (TransitVersions.hasLostVersions(old, after, oldestVersion)) {
      // The note on trimmed versions replaces the general one on kept credentials.
      StoredItem trimmed = TransitVersions.withMinVersionsAtLeast(oldestVersion, old);
      return withoutKeptCredentialsNotes(revertEdit(item, mount, trimmed, after))
          .withUnrevertedIfAny(
              item, MergeSkipReason.TRIMMED, List.of(Long.toString(oldestVersion)));
    }
    // Raising min_decryption_version takes versions out of the key's record, but lowering it puts
    // them back. So they aren't lost, and only a manual rotation is reported as kept credentials.
    MergeResult mergeResult = revertEdit(item, mount, old, after);
    return TransitVersions.wasRotatedByHand(old, after)
        ? mergeResult
        : withoutKeptCredentialsNotes(mergeResult);
  }

  private static MergeResult withoutKeptCredentialsNotes(MergeResult mergeResult) {
    return new MergeResult(
        mergeResult.wantedWrites(),
        mergeResult.unrevertedChanges().stream()
            .filter(each -> each.reason() != MergeSkipReason.KEPT_CREDENTIALS)
            .toList());
  }

  private MergeResult revertEdit(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem after) {
    Optional<StoredItem> now = inputs.now.item(old.id());
    if (now.filter(old::mayBeSameInstanceAs).isEmpty()) {
      return isSameExceptCredentials(old, after)
          ? MergeResult.NOTHING
          : MergeResult.ofUnreverted(
              item, now.isEmpty() ? MergeSkipReason.DELETED_LATER : MergeSkipReason.CREATED_AGAIN);
    }
    if (old.parsedKey().type().format() == RecordType.RecordFormat.UNKNOWN
        && !selection.isNamedExplicitly(item)
        && !isSameExceptCredentials(old, now.get())) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.UNKNOWN_RECORD);
    }
    if (CaRecords.wasRevokedBetween(old, after)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.REVOKED);
    }
    return mergeFieldsAndCredentials(item, mount, old, after, now.get());
  }

  /** Refuses a result that would reopen access. */
  private MergeResult mergeFieldsAndCredentials(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem after, StoredItem now) {
    boolean revertsCredentials = credentialRules.shouldRevertCredentials(item, old, after, now);
    FieldMerge.Result merged =
        old.parsedKey().belongsToAuthMethod()
            ? FieldMerge.mergeAuthItem(
                old.fieldRules(), old.fields(), after.fields(), now.fields(), revertsCredentials)
            : FieldMerge.merge(
                old.fieldRules(), old.fields(), after.fields(), now.fields(), revertsCredentials);

    if (old.parsedKey().isRevocationList()
        && !serialsIn(merged.fields()).containsAll(serialsIn(now.fields()))) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.LIFTS_REVOCATION);
    }
    // An earlier recover or undo may have revived a secret ID or password. Reverting that run must
    // not give their holders more access than they have now. The item's other settings stay too,
    // because they say who may log in with these policies.
    if (inputs.mode.revertsEarlierRun() && mayGrantMore(mount, now.fields(), merged.fields())) {
      List<String> revivedIds = now.accessorsRevivedSince(old);
      if (!revivedIds.isEmpty()) {
        return MergeResult.NOTHING.withUnrevertedIfAny(
            item, MergeSkipReason.BOUND_TO_REVIVED_SECRET_IDS, revivedIds);
      }
      if (!revertsCredentials && credentialRules.stillHasRevivedCredential(old, after, now)) {
        return MergeResult.ofUnreverted(item, MergeSkipReason.BOUND_TO_RUN_CREDENTIALS);
      }
    }
    List<String> lostCredentials = credentialRules.stillLostSinceIncident(old, after, now);
    return planWrite(item, mount, old, now, merged, revertsCredentials, lostCredentials);
  }

  private MergeResult planWrite(
      ItemRef item,
      NamespacedMount mount,
      StoredItem old,
      StoredItem now,
      FieldMerge.Result merged,
      boolean revertsCredentials,
      List<String> lostCredentials) {
    Function<StoredItem, WantedWrite> writeOf =
        target ->
            new WantedWrite.OrdinaryItem(
                item, mount, Optional.of(now), Optional.of(target), revertsCredentials);
    Supplier<WantedWrite> write = () -> writeOf.apply(withFields(old, merged.fields()));
    if (revertsCredentials && !lostCredentials.isEmpty()) {
      if (old.parsedKey().type().holdsKeyMaterial()) {
        // Revert the whole key: its current settings can refer to versions that the old key lacks.
        return MergeResult.ofWrite(writeOf.apply(old));
      }
      // Secret IDs have records of their own, so they need a write even if no field changes.
      return MergeResult.ofFieldMerge(item, merged.withNeedsWrite(), write);
    }

    // Report the lost credentials that aren't written back. Both lists hold display names.
    List<String> writtenFields =
        MergeResult.displayNames(old.fieldRules().differingFields(merged.fields(), now.fields()));
    List<String> stillLost =
        lostCredentials.stream().filter(name -> !writtenFields.contains(name)).toList();
    return MergeResult.ofFieldMerge(item, merged, write)
        .withUnrevertedIfAny(item, credentialRules.keptCredentialsReason(old), stillLost);
  }

  private static Set<String> serialsIn(JsonObject revocationList) {
    return Json.objectOrEmpty(revocationList, "serials").keySet();
  }

  /** Returns whether a login gains a policy, or loses one that denies something. */
  private boolean mayGrantMore(NamespacedMount mount, JsonObject now, JsonObject merged) {
    Set<String> currentPolicies = FieldMerge.policiesIn(now);
    Set<String> mergedPolicies = FieldMerge.policiesIn(merged);
    return !currentPolicies.containsAll(mergedPolicies)
        || currentPolicies.stream()
            .filter(policy -> !mergedPolicies.contains(policy))
            .anyMatch(policy -> denyPolicies.contains(mount, new PolicyName(policy)));
  }

  /** Only a JSON record can be merged by field. Any other is reverted as a whole. */
  private static StoredItem withFields(StoredItem old, JsonObject fields) {
    return old.parsedKey().type().format().isPlainJson() ? old.withFields(fields) : old;
  }
}
