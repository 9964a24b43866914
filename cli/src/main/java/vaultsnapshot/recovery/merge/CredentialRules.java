package vaultsnapshot.recovery.merge;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Decides whether the merge reverts an item's <i>lost</i> (changed or removed) credentials. {@code
 * old} is the item before the incident, {@code after} right after it, and {@code now} at present.
 *
 * <p>The incident can be a <i>run</i>: an earlier {@code recover} or {@code undo}, which may have
 * made old credentials valid again. Reverting a run must not lose credentials from after it.
 */
record CredentialRules(UndoMode mode, UndoSelection selection) {
  /**
   * Returns the names of the credentials that a later state lacks. When reverting a run, any change
   * to an OIDC key's signing keys is a loss, because a run never rotates them. That doesn't hold
   * for other items: a run does rotate a static role, whose old password no longer works.
   */
  List<String> lostBetween(StoredItem old, StoredItem later) {
    return mode.revertsEarlierRun()
            && isOidcKey(old)
            && differ(old.fieldRules().credentialFields(), old, later)
        ? List.of("keys")
        : old.credentialsLostIn(later);
  }

  List<String> stillLostSinceIncident(StoredItem old, StoredItem after, StoredItem now) {
    return lostBetween(old, now).stream().filter(lostBetween(old, after)::contains).toList();
  }

  /** True if they may be reverted, and the edit lost some or changed their username or URL. */
  boolean shouldRevertCredentials(ItemRef item, StoredItem old, StoredItem after, StoredItem now) {
    boolean wasAccountEdited =
        old.fieldRules().credentialGroups().stream()
            .anyMatch(group -> differ(group.accountFields(), old, after));
    return mayRevertCredentials(item, withoutTemporarySecretIds(old, after, now), now)
        && (wasAccountEdited || !lostBetween(old, after).isEmpty());
  }

  /**
   * Secret IDs that only {@code after} has are gone again, which doesn't count as later work: a
   * user who reverts a run also destroys the secret IDs that it revived.
   */
  private static StoredItem withoutTemporarySecretIds(
      StoredItem old, StoredItem after, StoredItem now) {
    Set<String> destroyedKeys = new HashSet<>(secretIdStorageKeys(after));
    destroyedKeys.removeAll(old.contentsByKey().keySet());
    destroyedKeys.removeAll(now.contentsByKey().keySet());
    return after.withoutSecretIds(destroyedKeys);
  }

  boolean mayRevertCredentials(ItemRef item, StoredItem after, StoredItem now) {
    return selection.wantsOldCredentials(item)
        && mode.allowsOldCredentials(wouldLoseNewerCredentials(after, now));
  }

  /** A <i>successor</i> is the item that the incident created in place of a deleted one. */
  boolean mayReplaceSuccessor(ItemRef item, StoredItem old, StoredItem successor, StoredItem now) {
    if (!mode.revertsEarlierRun() || lostBetween(old, now).isEmpty()) {
      return true; // Only the revert of a run protects a successor's different credentials.
    }
    // Key material needs no --old-credentials, because a replaced key isn't lost: it is renamed to
    // NAME-replaced. The undo command that a run prints therefore lacks that option.
    return old.parsedKey().type().holdsKeyMaterial()
        ? mode.allowsOldCredentials(/* wouldLoseNewer= */ false)
        : mayRevertCredentials(item, successor, now);
  }

  /**
   * Returns whether a user or role still has a password or ID that the run changed. Vault's own
   * account, such as an LDAP bind password, doesn't count, because it lets nobody log in.
   */
  boolean stillHasRevivedCredential(StoredItem old, StoredItem after, StoredItem now) {
    Set<String> fields = new HashSet<>(old.fieldRules().credentialFields());
    old.fieldRules()
        .credentialGroups()
        .forEach(group -> group.passwordFields().forEach(fields::remove));
    return old.parsedKey().belongsToAuthMethod()
        && fields.stream()
            .map(List::of)
            .anyMatch(field -> differ(field, old, after) && !differ(field, after, now));
  }

  MergeSkipReason keptCredentialsReason(StoredItem item) {
    if (!isOidcKey(item)) {
      return MergeSkipReason.KEPT_CREDENTIALS;
    }
    return mode.revertsEarlierRun()
        ? MergeSkipReason.KEPT_SIGNING_KEYS_AFTER_RUN
        : MergeSkipReason.KEPT_SIGNING_KEYS;
  }

  /** True if credentials changed after the incident. Replaced key material is renamed, not lost. */
  private static boolean wouldLoseNewerCredentials(StoredItem after, StoredItem now) {
    Set<String> fields = new HashSet<>(after.fieldRules().credentialFields());
    after.fieldRules().credentialGroups().forEach(group -> fields.addAll(group.accountFields()));
    return !after.parsedKey().type().holdsKeyMaterial()
        && (differ(fields, after, now)
            || !after.credentialsLostIn(now).isEmpty()
            || !secretIdStorageKeys(after).containsAll(secretIdStorageKeys(now)));
  }

  static Set<String> secretIdStorageKeys(StoredItem item) {
    return item.secretIdStorageKeys(_ -> true);
  }

  private static boolean differ(Collection<String> fields, StoredItem one, StoredItem other) {
    return !one.fieldRules().differingFields(fields, one.fields(), other.fields()).isEmpty();
  }

  private static boolean isOidcKey(StoredItem item) {
    return item.parsedKey().type().format() == RecordType.RecordFormat.OIDC_KEY;
  }
}
