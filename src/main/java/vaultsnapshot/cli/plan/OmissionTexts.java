package vaultsnapshot.cli.plan;

import vaultsnapshot.recovery.plan.Omission;

/** The wording for what a plan leaves out by design. */
final class OmissionTexts {
  private OmissionTexts() {}

  static String of(Omission code, NoteText note) {
    return switch (code) {
      case ADDED -> "created after the snapshot that you are reverting to";
      case DIFFERS -> "differs from the snapshot; add --overwrite to revert it";
      case UNCOMPARED ->
          "not compared with the snapshot; if you need it recovered, run 'recover' with the item's full path (needs brief downtime)";
      case SCHEDULED_DELETION ->
          "matches the snapshot, but Vault will delete it at %s (delete_version_after)"
              .formatted(note.values());
      case UNSUPPORTED_FIELDS ->
          "recovered without %s, which this server's API can't set".formatted(note.values());
      case UNSUPPORTED_RESTRICTION ->
          "may allow more access than before, because this server doesn't support %s"
              .formatted(note.values());
      case UNREADABLE_TUNING ->
          "the mount's tune settings may still differ from the snapshot, because your token can't read them all";
      case NEWER_KEY_VERSIONS -> "recovered without any key versions created after the snapshot";
      case UNCHECKED_REFERENCE ->
          "its reference to %s may be broken; check that the item still has its original ID, which your token can't read"
              .formatted(note.paths());
      case ID_OF_COPY ->
          "was recreated after the snapshot, and keeps its new ID; add --exact --overwrite to recover the original ID";
      case ID_IN_OTHER_CLUSTER ->
          "keeps its current ID instead of the snapshot's, because the snapshot is from another cluster";
      case ALIAS_IDS ->
          "its alias IDs will differ from the snapshot's; add --exact --overwrite to recover the original IDs";
      case MFA_SECRETS -> "the entity's deleted MFA secrets, if any, are not recovered";
      case ISSUER_ID ->
          "gets a new ID. Also recover these roles, which can't issue certificates while they refer to the old ID: "
              + note.paths();
      case ISSUER_REPLACED ->
          "a different CA is now named %s, and will sign this role's certificates. To avoid that, rename the new CA and recover the original"
              .formatted(note.values());
      case ISSUER_NOT_RECOVERED ->
          "refers to a CA that the cluster no longer has, so also recover %s. Until then, certificate requests fail or use the current default CA"
              .formatted(note.paths());
    };
  }
}
