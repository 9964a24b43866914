package vaultsnapshot.cli.plan;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.Notice;

/** The wording for caveats about a mount, or about a whole plan or result. */
final class NoticeTexts {
  private NoticeTexts() {}

  static String of(Notice code, NoteText note) {
    return switch (code) {
      case WIDER_THAN_REQUESTED ->
          "The snapshots span a longer period than you asked for, so intended changes may be reverted too. Review every path in the plan, and use --exclude for changes that you want to keep. The plan flags changes outside your period only for KV v2 secrets. Values that existed only between the snapshots can't be recovered.";
      case SERVER_UPGRADED ->
          "The server was upgraded from %s to %s in this period. The plan leaves the usual upgrade changes alone, but may not recognize them all. If it lists a change that no user or client made, keep that change with --exclude."
              .formatted(note.note().values().getFirst(), note.note().values().getLast());
      case OTHER_CLUSTER ->
          "Warning: The snapshot is from another cluster, %s (ID %s). That is expected if you have rebuilt the cluster. Otherwise, check that VAULT_ADDR and the snapshot are the ones you meant."
              .formatted(note.value(1), note.value(0));
      case NEWER_SNAPSHOT ->
          "A later snapshot has newer data for %s than this plan recovers. If you want the newer data, skip the path now with --exclude. Then run a separate 'undo' for it, starting from %s"
              .formatted(note.paths(), note.values());
      case OVERWRITE_ASSUMED -> "This plan overwrites current values with those from the snapshot.";
      case VERSION_CHOSEN_BY_DATE ->
          "This plan uses version %s, written %s, from the secret's version history in Vault. The snapshot hasn't been decrypted, so its copy of the value and metadata may differ."
              .formatted(note.value(0), note.value(1));
      case NEW_IDS ->
          "The entities, groups and CAs that this plan recreates get new IDs. Policies, MFA enforcements and OIDC assignments that use the old IDs won't apply to them.";
      case EXACT_KEEPS_IDS ->
          "To keep the original IDs, add --exact. That needs brief downtime and an administrator's token.";
      case ENABLES_ENGINE ->
          "Your token sees no secrets engine at %s, so this plan enables it again. That is equivalent to running:%s"
              .formatted(note.paths(), "\n  " + note.unquoted());
      case DIFFERENT_ENGINE ->
          "%s is a different mount than in the snapshot: another secrets engine now uses that path. The items will be written to that engine, because your token can't find the original."
              .formatted(note.paths());
      case WITHOUT_KV_HISTORY -> recoveredWithout("older versions and soft-deleted secrets", note);
      case WITHOUT_PKI_HISTORY ->
          recoveredWithout(
              "its CRL, so revoked certificates become valid again. Issued certificates, issuer IDs, and ACME and tidy settings are missing too",
              note);
      case WITHOUT_WRAPPING_KEY ->
          recoveredWithout("its wrapping key for key imports (BYOK)", note);
      case WHOLE_MOUNTS ->
          "Entire mounts return to their state in the snapshot. Users, secret IDs and certificates that were revoked after the snapshot become valid again, so revoke them again afterwards. Key versions created after the snapshot aren't recovered, and neither are leases or tokens.";
      case DATABASE_PASSWORDS ->
          "If a database's root password has changed since the snapshot, Vault will have the old one: afterwards, write the current password to MOUNT/config/NAME. Static role passwords will be rotated.";
      case ADDED_SINCE ->
          "Kept %s created since the snapshot that you reverted to. To list all remaining differences, run:%s"
              .formatted(Amounts.count(note.note().paths().size(), "item"), note.suggest().diff());
      case CREDENTIALS_CHANGED_SINCE ->
          "These items keep their current passwords or keys, which differ from those in the snapshot that you reverted to: "
              + Problems.firstOf(
                  note.note().paths().stream().map(note.suggest()::path).toList(), ", ");
      case ISSUED_SINCE ->
          "'undo' doesn't revoke the %s issued since the snapshot that you reverted to. If you are undoing an attack, revoke the attacker's credentials yourself."
              .formatted(issued(note));
      case LOST_WRITES ->
          "Warning: Any writes that couldn't be blocked during the downtime may be lost, including Vault's own. Check any paths listed above, and repeat the missing writes.";
      case CLUSTER_NEEDS_ATTENTION ->
          "The cluster needs attention. Follow the instructions above now. Until you do, clients may get HTTP 429 errors or outdated data.";
    };
  }

  private static String issued(NoteText note) {
    return Stream.of(note.count(0, "secret ID"), note.count(1, "token"))
        .filter(count -> !count.startsWith("0 "))
        .collect(Collectors.joining(" and "));
  }

  private static String recoveredWithout(String lost, NoteText note) {
    return "%s will be recovered without %s. If you need that data, don't apply this plan: rerun with --whole, which needs brief downtime. --whole works only on the snapshot's own cluster, and only while the engine is disabled or empty."
        .formatted(note.paths(), lost);
  }
}
