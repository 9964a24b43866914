package vaultsnapshot.cli.plan;

import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.Notice;

/** The wording for caveats about a mount, or about a whole plan or result. */
final class NoticeTexts {
  private NoticeTexts() {}

  static String of(Notice code, NoteText note) {
    return switch (code) {
      case WIDER_THAN_REQUESTED ->
          "The snapshots span a longer period than you asked for, so intended changes may be reverted too. Only KV v2 writes can be checked against your times. Review the other paths, and exclude changes that you want to keep. Data that is in neither snapshot can't be recovered.";
      case SERVER_UPGRADED ->
          "The server was upgraded from %s to %s in this period. Changes known to come from an upgrade aren't reverted. If the plan lists other changes that the upgrade caused, skip them with --exclude."
              .formatted(note.note().values().getFirst(), note.note().values().getLast());
      case OTHER_CLUSTER ->
          "Warning: The snapshot is from another cluster, %s (ID %s). That is expected if you have rebuilt the cluster. Otherwise, check that VAULT_ADDR and the snapshot are the ones you meant."
              .formatted(note.value(1), note.value(0));
      case NEWER_SNAPSHOT ->
          "A later snapshot has newer data for %s. To get that data, skip the path with --exclude, then run a separate 'undo' for it, starting from %s"
              .formatted(note.paths(), note.values());
      case OVERWRITE_ASSUMED ->
          "This plan overwrites current values, as if you had passed --overwrite.";
      case VERSION_CHOSEN_BY_DATE ->
          "This plan uses version %s, written %s, from the secret's version history in Vault. That version was chosen only because it predates the snapshot. Neither its value nor the secret's metadata was compared with the snapshot."
              .formatted(note.value(0), note.value(1));
      case NEW_IDS ->
          "The entities, groups and CAs that this plan recreates get new IDs. Policies, MFA enforcements and OIDC assignments that use the old IDs won't apply to them.";
      case EXACT_KEEPS_IDS ->
          "To keep the original IDs, add --exact. That needs brief downtime and an administrator's token.";
      case ENABLES_ENGINE ->
          "The secrets engine at %s is disabled or hidden from your token, so this plan enables it again. That is equivalent to running:%s"
              .formatted(note.paths(), "\n  " + note.unquoted());
      case DIFFERENT_ENGINE ->
          "%s is a different mount than in the snapshot. The original is disabled or hidden from your token, so the items will be written to the new mount."
              .formatted(note.paths());
      case WITHOUT_KV_HISTORY -> recoveredWithout("older versions and soft-deleted secrets", note);
      case WITHOUT_PKI_HISTORY ->
          recoveredWithout(
              "its CRL, so revoked certificates become valid again. Issued certificates, issuer IDs, and ACME and tidy settings are missing too",
              note);
      case WITHOUT_WRAPPING_KEY ->
          recoveredWithout("its wrapping key for key imports (BYOK)", note);
      case WHOLE_MOUNTS ->
          "Entire mounts are recovered as the snapshot has them, without leases, tokens or later key versions. Users, secret IDs and certificates that were revoked after the snapshot become valid again.";
      case DATABASE_PASSWORDS ->
          "If a database's root password has changed since the snapshot, Vault will have the old one: afterwards, write the current password to MOUNT/config/NAME. Static role passwords will be rotated.";
      case ADDED_SINCE ->
          "Kept %s created since the first snapshot. To list all remaining differences, run:%s"
              .formatted(Amounts.count(note.note().paths().size(), "item"), note.suggest().diff());
      case CREDENTIALS_CHANGED_SINCE ->
          "The credentials of these items changed after the first snapshot, and were not reverted: "
              + Problems.firstOf(
                  note.note().paths().stream().map(note.suggest()::path).toList(), ", ");
      case ISSUED_SINCE ->
          "'undo' doesn't revoke the %s and %s issued since the first snapshot. If this was an attack, revoke them yourself to lock out the attacker."
              .formatted(note.count(0, "secret ID"), note.count(1, "token"));
      case LOST_WRITES ->
          "Warning: Writes that clients or Vault itself made during the downtime may be lost. Check any paths listed above, and repeat the missing writes.";
      case CLUSTER_NEEDS_ATTENTION ->
          "The cluster needs attention. A standby node may not have the recovered data, or clients may still be blocked with HTTP 429. The messages above say which.";
    };
  }

  private static String recoveredWithout(String lost, NoteText note) {
    return "%s will be recovered without %s. To recover everything, rerun with --whole instead of applying this plan: --whole requires a disabled or empty engine, in the cluster that the snapshot came from."
        .formatted(note.paths(), lost);
  }
}
