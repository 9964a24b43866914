package vaultsnapshot.recovery.merge;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/** Decides which credentials an item has lost, and whether the merge brings them back. */
record CredentialRules(UndoMode mode, UndoSelection selection) {
  /**
   * Returns the names of the credentials that a later state lacks. A run never rotates an OIDC key,
   * so other signing keys are a loss. It does rotate a static role, whose old password no longer
   * works.
   */
  List<String> lostIn(StoredItem old, StoredItem later) {
    return mode.revertsEarlierRun()
            && isOidcKey(old)
            && differ(old.fieldRules().credentials(), old, later)
        ? List.of("keys")
        : old.credentialsLostIn(later);
  }

  /** Returns the names of the credentials that the incident removed, and that are still missing. */
  List<String> stillLostIn(StoredItem old, StoredItem to, StoredItem now) {
    return lostIn(old, now).stream().filter(lostIn(old, to)::contains).toList();
  }

  /** Returns whether reverting an edit also reverts the item's credentials. */
  boolean revertsCredentialsWithEdit(ItemRef item, StoredItem old, StoredItem to, StoredItem now) {
    boolean touchedAccount =
        old.fieldRules().accounts().stream()
            .anyMatch(account -> differ(account.fieldsBoundToPassword(), old, to));
    return revertsCredentials(item, withoutDestroyedAdditions(old, to, now), now)
        && (touchedAccount || !lostIn(old, to).isEmpty());
  }

  /** Destroying the secret IDs that a run revived is part of its revert, and not later work. */
  private static StoredItem withoutDestroyedAdditions(
      StoredItem old, StoredItem to, StoredItem now) {
    Set<String> destroyed = new HashSet<>(to.secretIdKeys(_ -> true));
    destroyed.removeAll(old.records().keySet());
    destroyed.removeAll(now.records().keySet());
    return to.withoutSecretIds(destroyed);
  }

  /** Returns whether an item gets its old credentials instead of its current ones. */
  boolean revertsCredentials(ItemRef item, StoredItem to, StoredItem now) {
    return selection.wantsOldCredentials(item)
        && mode.mayReplaceCredentials(wouldLoseNewer(to, now));
  }

  /** Returns whether an item may replace its successor, and so the successor's credentials. */
  boolean replacesSuccessor(ItemRef item, StoredItem old, StoredItem successor, StoredItem now) {
    if (!mode.revertsEarlierRun() || lostIn(old, now).isEmpty()) {
      return true;
    }
    // The printed command has no --old-credentials for a key that the run only renamed.
    return old.parsedKey().type().holdsKeyMaterial()
        ? mode.mayReplaceCredentials(/* wouldLoseNewer= */ false)
        : revertsCredentials(item, successor, now);
  }

  /**
   * Returns whether a user or role still has a password or ID that the run may have written.
   * Vault's own account, such as an LDAP bind password, lets nobody log in.
   */
  boolean keepsCredentialOfRevertedRun(StoredItem old, StoredItem to, StoredItem now) {
    Set<String> fields = new HashSet<>(old.fieldRules().credentials());
    old.fieldRules()
        .accounts()
        .forEach(account -> account.passwordFields().forEach(fields::remove));
    return old.parsedKey().isOfAuthMethod()
        && fields.stream()
            .map(List::of)
            .anyMatch(field -> differ(field, old, to) && !differ(field, to, now));
  }

  MergeSkipReason reasonForKeeping(StoredItem item) {
    if (!isOidcKey(item)) {
      return MergeSkipReason.KEPT_CREDENTIALS;
    }
    return mode.revertsEarlierRun()
        ? MergeSkipReason.KEPT_SIGNING_KEYS_AFTER_RUN
        : MergeSkipReason.KEPT_SIGNING_KEYS;
  }

  /** A key, such as a transit key, is never lost, because the plan renames it. */
  private static boolean wouldLoseNewer(StoredItem to, StoredItem now) {
    Set<String> fields = new HashSet<>(to.fieldRules().credentials());
    to.fieldRules().accounts().forEach(account -> fields.addAll(account.fieldsBoundToPassword()));
    return !to.parsedKey().type().holdsKeyMaterial()
        && (differ(fields, to, now)
            || !to.credentialsLostIn(now).isEmpty()
            || !to.secretIdKeys(_ -> true).containsAll(now.secretIdKeys(_ -> true)));
  }

  private static boolean differ(Collection<String> fields, StoredItem one, StoredItem other) {
    return !one.fieldRules().differingFields(fields, one.fields(), other.fields()).isEmpty();
  }

  private static boolean isOidcKey(StoredItem item) {
    return item.parsedKey().type().form() == RecordType.Form.OIDC_KEY;
  }
}
