package vaultsnapshot.recovery.merge;

import static vaultsnapshot.recovery.merge.ItemMerge.isSameExceptCredentials;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * Merges a role, user, key or the like that the incident has deleted. {@code old} is the item
 * before the incident, {@code successor} any item that the incident created in its place, and
 * {@code now} whatever is in its place at present.
 */
final class DeletedItemMerge {
  private final MergeInputs inputs;
  private final UndoSelection selection;
  private final CredentialRules credentialRules;
  private final SuccessorFinder afterFinder;
  private final SuccessorFinder nowFinder;

  DeletedItemMerge(MergeInputs inputs, UndoSelection selection) {
    this.inputs = inputs;
    this.selection = selection;
    this.credentialRules = new CredentialRules(inputs.mode, selection);
    this.afterFinder = new SuccessorFinder(inputs.before.items(), inputs.after.items());
    this.nowFinder = new SuccessorFinder(inputs.before.items(), inputs.now.items());
  }

  MergeResult merge(ItemRef item, NamespacedMount mount, StoredItem old) {
    Optional<StoredItem> successor = afterFinder.findSelfOrSuccessor(old);
    Optional<StoredItem> now = nowFinder.findSelfOrSuccessor(old);
    if (now.isEmpty()) {
      // If somebody has deleted the successor too, the item is no longer needed.
      return successor.isPresent()
          ? MergeResult.ofUnreverted(item, MergeSkipReason.DELETED_LATER)
          : wholeItemWrite(item, mount, now, old);
    }
    if (old.mayBeSameInstanceAs(now.get())) {
      return mergeWithReappearedItem(item, mount, old, now.get());
    }
    if (successor.isPresent() && successor.get().mayBeSameInstanceAs(now.get())) {
      return mergeWithSuccessor(item, mount, old, successor.get(), now.get());
    }
    // The current item was created after the incident, so it is later work.
    return MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
  }

  private MergeResult mergeWithSuccessor(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem successor, StoredItem now) {
    if (!isSameExceptCredentials(successor, now)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.SUCCESSOR_EDITED);
    }
    if (CaRecords.haveSameKeyMaterial(old, now) && CaRecords.wasRevokedBetween(old, now)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.REVOKED);
    }
    if (!credentialRules.mayReplaceSuccessor(item, old, successor, now)) {
      return keepSuccessor(item, old, now);
    }
    return wholeItemWrite(item, mount, Optional.of(now), old);
  }

  /** Keeps its credentials, and also its settings, as the old ones could give them more access. */
  private MergeResult keepSuccessor(ItemRef item, StoredItem old, StoredItem now) {
    List<String> settings =
        new ArrayList<>(old.fieldRules().differingFields(old.fields(), now.fields()));
    settings.removeAll(old.fieldRules().credentialFields());
    return MergeResult.NOTHING
        .withUnrevertedIfAny(
            item, MergeSkipReason.BOUND_TO_PASSWORD, MergeResult.displayNames(settings))
        .withUnrevertedIfAny(
            item,
            credentialRules.keptCredentialsReason(old),
            old.parsedKey().type().holdsKeyMaterial()
                ? List.of("key material")
                : credentialRules.lostBetween(old, now));
  }

  /**
   * Merges an item that the incident deleted, and that exists again now. If Vault gives such items
   * no ID, the settings decide: the same settings count as the original or a manual repair, and
   * other settings as a new item, which is a conflict.
   */
  private MergeResult mergeWithReappearedItem(
      ItemRef item, NamespacedMount mount, StoredItem old, StoredItem now) {
    if (old.parsedKey().type().canDetectRecreation()) {
      return MergeResult.NOTHING; // It is certain to be the original.
    }
    if (!isSameExceptCredentials(old, now)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
    }
    List<String> lostCredentials = credentialRules.lostBetween(old, now);
    // The item reappeared after the incident, so its credentials are always newer than that.
    boolean mayRevert =
        selection.wantsOldCredentials(item)
            && inputs.mode.allowsOldCredentials(/* wouldLoseNewer= */ true);
    if (mayRevert && !lostCredentials.isEmpty()) {
      return wholeItemWrite(item, mount, Optional.of(now), old);
    }
    return MergeResult.NOTHING.withUnrevertedIfAny(
        item, credentialRules.keptCredentialsReason(old), lostCredentials);
  }

  private static MergeResult wholeItemWrite(
      ItemRef item, NamespacedMount mount, Optional<StoredItem> now, StoredItem old) {
    return MergeResult.ofWrite(
        new WantedWrite.OrdinaryItem(
            item, mount, now, Optional.of(old), /* revertsCredentials= */ true));
  }
}
