package vaultsnapshot.cli.plan.notes;

import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.recovery.plan.OmissionReason;

/** The wording for what a plan leaves out by design. */
final class OmissionTexts {
  private OmissionTexts() {}

  static String message(OmissionReason code, NoteRenderer renderer) {
    return switch (code) {
      case ADDED -> "created after the snapshot that you are reverting to";
      case DIFFERS -> "differs from the snapshot; add --overwrite to revert it";
      case UNCOMPARED ->
          renderer.suggester().commandHasOtherTarget()
              ? "not copied, because Vault's API can't write it"
              : "not compared, because that takes a snapshot of the cluster. If you suspect a change, pass this path by itself to 'recover' with "
                  + renderer.suggester().snapshotOption();
      case UNLISTED -> "your token can't list this path, so a deleted item would go unnoticed";
      case SCHEDULED_DELETION ->
          "matches the snapshot, but Vault will delete it at %s (delete_version_after)"
              .formatted(renderer.quotedValues());
      case UNSUPPORTED_FIELDS ->
          "recovered without %s, which this server's API can't set"
              .formatted(renderer.quotedValues());
      case UNSUPPORTED_RESTRICTION ->
          "may allow more access than before, because this server doesn't support %s"
              .formatted(renderer.quotedValues());
      case UNREADABLE_TUNING ->
          "the mount's tune settings may still differ from the snapshot, because your token can't read them all";
      case UNREADABLE_LIMITS ->
          "writing this version may permanently delete older ones: your token can't read the mount's config to check its max_versions";
      case KEPT_MAX_VERSIONS ->
          "keeps its current max_versions, because the snapshot's lower limit would permanently delete versions. To lower it anyway, "
              + renderer.recoverAdvice(Flag.OVERWRITE);
      case KEPT_DELETE_VERSION_AFTER ->
          "keeps its current delete_version_after, because new versions would expire sooner under the snapshot's. To recover that setting anyway, "
              + renderer.recoverAdvice(Flag.OVERWRITE);
      case NEWER_VERSION_UNUSED ->
          "gets the snapshot's value, although Vault still has the newer version "
              + renderer.quotedValue(0);
      case NEWER_VERSION_DESTROYED ->
          "the newer version %s was destroyed. If that was a rotation, the recovered value is outdated"
              .formatted(renderer.quotedValue(0));
      case NEWER_KEY_VERSIONS ->
          "gets only the key versions that are in the snapshot, not any created later";
      case UNCHECKED_REFERENCE ->
          "refers to %s by ID or accessor; check that this reference still works, because your token can't read that path"
              .formatted(renderer.quotedPaths());
      case ID_OF_COPY -> // The "copy" is the recreated item.
          "was deleted and recreated, so its ID has changed. To recover the original ID, "
              + renderer.recoverAdvice(Flag.EXACT, Flag.OVERWRITE);
      case ID_IN_OTHER_CLUSTER ->
          "keeps its current ID instead of the snapshot's, because the snapshot is from another cluster";
      case ALIAS_IDS ->
          "its alias IDs will differ from the snapshot's. To recover the original IDs, "
              + renderer.recoverAdvice(Flag.EXACT, Flag.OVERWRITE);
      case MFA_SECRETS ->
          "its MFA secrets aren't compared or recovered. Reverting them takes --exact --overwrite --old-credentials "
              + renderer.suggester().snapshotOption();
      case CYCLIC_SUBGROUPS ->
          "doesn't regain these subgroups, because that would create a membership cycle: %s. To add them back, remove the newer membership that puts this group inside them, directly or through other groups, and recover this group again with --overwrite %s"
              .formatted(renderer.quotedPaths(), renderer.suggester().snapshotOption());
      case ISSUER_ID ->
          "gets a new issuer ID. These roles still use the old ID, and can't issue certificates: %s. To recover them too, %s"
              .formatted(renderer.quotedPaths(), renderer.includeRelatedAdvice());
      case ISSUER_REPLACED ->
          "this role's certificates will be signed by a different CA, which has taken over the name %s. To use the original CA, rename the new one, then recover the original"
              .formatted(renderer.quotedValues());
      case ISSUER_NOT_RECOVERED ->
          "its CA no longer exists, so certificate requests will fail or use the current default CA. To recover %s too, %s"
              .formatted(renderer.quotedPaths(), renderer.includeRelatedAdvice());
    };
  }
}
