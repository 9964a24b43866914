package vaultsnapshot.cli.plan;

import vaultsnapshot.recovery.plan.Omission;

/** The wording for what a plan leaves out by design. */
final class OmissionTexts {
  private OmissionTexts() {}

  static String of(Omission code, NoteText note) {
    return switch (code) {
      case ADDED -> "created after the first snapshot";
      case DIFFERS -> "differs from the snapshot; add --overwrite to revert it";
      case UNCOMPARED ->
          "not compared with the snapshot, because recovering it needs downtime; to include it, pass its exact path or add --exact";
      case SCHEDULED_DELETION ->
          "matches the snapshot, but Vault will delete it at %s (delete_version_after)"
              .formatted(note.values());
      case UNSUPPORTED_FIELDS ->
          "recovered without %s, which this server's API can't set".formatted(note.values());
      case UNSUPPORTED_RESTRICTION ->
          "recovered without %s, which this server lacks, so it may allow more than before"
              .formatted(note.values());
      case UNREADABLE_TUNING ->
          "some tuning may still differ, because your token can't read all of the mount's settings";
      case NEWER_KEY_VERSIONS -> "recovered without any key versions created after the snapshot";
      case UNCHECKED_REFERENCE ->
          "its reference to %s may be broken; your token can't check that ID"
              .formatted(note.paths());
      case ID_OF_COPY ->
          "was recreated, and keeps its new ID; add --exact --overwrite to recover the original ID";
      case ID_IN_OTHER_CLUSTER ->
          "keeps its current ID; it is matched by name only, because the snapshot is from another cluster";
      case ALIAS_IDS ->
          "its aliases keep their new IDs; add --exact --overwrite to recover the original IDs";
      case MFA_SECRETS -> "the entity's deleted MFA secrets, if any, are not recovered";
      case ISSUER_ID ->
          "gets a new ID. These roles refer to the old ID, so recover them too to update them: "
              + note.paths();
      case ISSUER_REPLACED ->
          "a different CA is now named %s, and will sign this role's certificates. To avoid that, rename the new CA and recover the original"
              .formatted(note.values());
      case ISSUER_NOT_RECOVERED ->
          "its CA is missing, so also recover %s. Until then, issuing fails or uses the current default CA"
              .formatted(note.paths());
    };
  }
}
