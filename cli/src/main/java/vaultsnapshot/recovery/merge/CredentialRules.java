package vaultsnapshot.recovery.merge;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Decides which credentials an item has lost, and whether the merge reverts them. {@code old} is
 * the item before the incident, {@code after} right after it, and {@code now} the current one.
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

  /** Returns the names of the credentials that the incident removed, and that are still missing. */
  List<String> lostAndStillMissing(StoredItem old, StoredItem after, StoredItem now) {
    return lostBetween(old, now).stream().filter(lostBetween(old, after)::contains).toList();
  }

  /** Applies only if the edit lost credentials, or changed their account's username or URL. */
  boolean revertsCredentialsOfEdit(ItemRef item, StoredItem old, StoredItem after, StoredItem now) {
    boolean wasAccountEdited =
        old.fieldRules().credentialGroups().stream()
            .anyMatch(group -> differ(group.accountFields(), old, after));
    return mayRevertCredentials(item, withoutTemporarySecretIds(old, after, now), now)
        && (wasAccountEdited || !lostBetween(old, after).isEmpty());
  }

  /**
   * Returns {@code after} without the secret IDs that only it has. Destroying those that a run made
   * valid again is part of reverting that run, so it doesn't count as later work.
   */
  private static StoredItem withoutTemporarySecretIds(
      StoredItem old, StoredItem after, StoredItem now) {
    Set<String> destroyedKeys = new HashSet<>(secretIdStorageKeys(after));
    destroyedKeys.removeAll(old.contentsByKey().keySet());
    destroyedKeys.removeAll(now.contentsByKey().keySet());
    return after.withoutSecretIds(destroyedKeys);
  }

  /** Returns whether the user asked for the old credentials, and the mode allows them. */
  boolean mayRevertCredentials(ItemRef item, StoredItem after, StoredItem now) {
    return selection.wantsOldCredentials(item)
        && mode.mayReplaceCredentials(wouldLoseNewerCredentials(after, now));
  }

  /** Returns whether a deleted item may replace the one that the incident created in its place. */
  boolean mayReplaceSuccessor(ItemRef item, StoredItem old, StoredItem successor, StoredItem now) {
    if (!mode.revertsEarlierRun() || lostBetween(old, now).isEmpty()) {
      return true;
    }
    // Key material needs no --old-credentials. A run renames the key that it replaces to
    // NAME-replaced, so the undo command that it prints lacks that option.
    return old.parsedKey().type().holdsKeyMaterial()
        ? mode.mayReplaceCredentials(/* wouldLoseNewer= */ false)
        : mayRevertCredentials(item, successor, now);
  }

  /**
   * Returns whether a user or role still has a password or ID that the run changed. Vault's own
   * account, such as an LDAP bind password, doesn't count, because it lets nobody log in.
   */
  boolean stillHasEditedCredential(StoredItem old, StoredItem after, StoredItem now) {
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
