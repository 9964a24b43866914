package vaultsnapshot.cli.plan.notes;

import java.text.Normalizer;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.cluster.PluginCatalog;
import vaultsnapshot.recovery.compare.IdentifiedItem;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.NoteValues.RetainedVersionNote;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;
import vaultsnapshot.recovery.snapshot.paths.PathCorrections;

/** The wording for why an item can't be written or won't work, and how to fix it. */
final class ProblemTexts {
  static final String ALIAS_WARNING =
      "\nWarning: If that alias belongs to a disabled or restricted entity, deleting it lifts those restrictions for the user.";

  private static final String DELETED_NAMESPACE_ADVICE =
      "If it was deleted, only 'restore' brings back its logins, and that loses all later writes in the cluster. For its secrets and policies alone, recreate it with 'bao namespace create', and then ";

  private ProblemTexts() {}

  static String message(ItemProblem code, NoteRenderer renderer) {
    Note note = renderer.note();
    Suggester suggester = renderer.suggester();
    return switch (code) {
      case ERROR -> note.valueAt(0);
      case NOT_IN_SNAPSHOT -> "%s isn't in this snapshot.".formatted(renderer.quotedItemPath());
      case PATH_SYNTAX ->
          PathCorrections.hasWildcard(renderer.itemPath().text())
              ? "Wildcards aren't supported. Type each path as 'vault-snapshot diff' prints it, or a parent path with a final slash."
              : "Type the path as 'vault-snapshot diff' prints it."
                  + (renderer.itemPath().endsWithSlash()
                      ? ""
                      : " End it with a slash to select everything below it.");
      case SIMILAR_PATHS -> similarPathsMessage(renderer);
      case SAME_NAME_ELSEWHERE ->
          "Did you mean %s?"
              .formatted(
                  note.paths().stream()
                      .map(suggester::quotedPath)
                      .collect(Collectors.joining(" or ")));
      case PART_OF_ITEM ->
          "%s can only be recovered as part of %s. Use that path."
              .formatted(renderer.quotedItemPath(), renderer.quotedPaths());
      case EMPTY_IN_SNAPSHOT ->
          "%s is empty in this snapshot.".formatted(renderer.quotedItemPath());
      case TOKENS_NEED_RESTORE ->
          "Tokens and their cubbyholes can't be recovered individually. Let their clients log in again, or 'restore' the whole cluster.";
      case ONLY_DELETED_SECRETS ->
          "%s has %s, all deleted before the snapshot was taken. Choose an earlier snapshot."
              .formatted(renderer.quotedItemPath(), renderer.countAt(0, "secret"));
      case IS_NAMESPACE ->
          note.paths().isEmpty()
              ? "This is a namespace. Specify the mounts or items in it."
              : "This namespace doesn't exist, or your token can't use it. "
                  + DELETED_NAMESPACE_ADVICE
                  + renderer.recoverRelatedAdvice();
      case NAMESPACE_UNAVAILABLE ->
          "This path's namespace doesn't exist, or your token can't use it. "
              + DELETED_NAMESPACE_ADVICE
              + "recover them by their paths.";
      case OUTSIDE_MOUNTS ->
          "This storage entry belongs to no mount, so only a full cluster 'restore' can recover it.";
      case NO_SINGLE_ITEMS ->
          "Nothing under this path can be recovered on its own. Use 'recover --whole' for the entire mount, or 'restore' for the entire cluster.";
      case SSH_CA_IS_ISSUER ->
          "OpenBao stores this CA as an issuer, so 'recover' can't select it by this path. To revert the change to the CA, "
              + suggester.interactiveUndoAdvice(renderer.relatedPath());
      case NEEDS_OVERWRITE ->
          "The current value differs from the snapshot. To replace it, "
              + renderer.recoverAdvice(Flag.OVERWRITE);
      case VERSION_STILL_HELD -> retainedVersionAdvice(renderer);
      case HAS_NEWER_VERSION -> NewerVersionTexts.deletedSecret(renderer);
      case FIELDS_NOT_IN_SNAPSHOT ->
          "In this snapshot, %s lacks %s."
              .formatted(renderer.quotedItemPath(), renderer.quotedValues());
      case FIELDS_NOT_IN_VERSION ->
          "That version lacks %s. Check the spelling, or choose another version."
              .formatted(renderer.quotedValues());
      case NO_CURRENT_VALUE ->
          "The current value is deleted or unreadable, so its other fields can't be kept. Undelete it first, or omit --field to recover the whole secret.";
      case LIVE_VERSION_DELETED ->
          "Version %s is deleted. To use it, undelete it first:%s"
              .formatted(
                  renderer.quotedValue(0),
                  renderer.vaultCommand(
                      "kv undelete -versions=" + renderer.quotedValue(0),
                      renderer.quotedItemPath()));
      case LIVE_VERSION_MISSING ->
          note.paths().contains(renderer.itemPath())
              ? "Vault has no secret at this path. Check the path. If the secret was deleted, omit --live-version to recover it from a snapshot."
              : "Vault doesn't have version %s of this secret, or it is destroyed. To list the versions, run:%s"
                  .formatted(
                      renderer.quotedValue(0),
                      renderer.vaultCommand("kv metadata get", renderer.quotedItemPath()));
      case MOUNT_MISSING ->
          "Nothing is mounted at %s. To recover the mount too, %s"
              .formatted(renderer.quotedPaths(), renderer.includeRelatedAdvice());
      case MOUNT_REPLACED ->
          suggester.isFromOtherCluster()
              ? "This item can only be recovered in the cluster that took the snapshot. Check VAULT_ADDR."
              : "This item can't be recovered on its own, because its original mount isn't in this cluster. A new mount at the same path won't work, since it has different internal keys. To recover the entire mount instead, "
                  + renderer.recoverRelatedAdvice(Flag.WHOLE);
      case MOUNT_IN_OTHER_NAMESPACE ->
          "This item's mount has moved to another namespace since the snapshot. Move the mount back, then retry.";
      case MOUNT_PATH_TAKEN ->
          "This mount is now at %s. It can't move back, because another mount has taken its original path. %s"
              .formatted(
                  renderer.quotedPaths(),
                  renderer
                      .moveBackAdvice(renderer.relatedPath())
                      .orElse("Move that other mount elsewhere, then retry."));
      case DISPLACES_LOGINS ->
          "Warning: If you move or disable the current auth method, the credentials of its roles and users may stop working at this path: "
              + renderer.firstTenPaths();
      case MOUNT_TYPE_CHANGED ->
          "The mount was %s and is now %s. Vault can't change a mount's type back. If you need the old type, enable a new mount and copy the data to it."
              .formatted(renderer.quotedValue(0), renderer.quotedValue(1));
      case PLUGIN_MISSING ->
          "This mount needs the plugin %s. Register the plugin first."
              .formatted(renderer.quotedValues());
      case PLUGINS_UNREADABLE ->
          "Your token can't list the cluster's plugins. Its policy needs: "
              + PluginCatalog.READ_CATALOG_POLICY;
      case QUOTA_FROM_PAUSE ->
          "Recover the quotas from another snapshot. This one was taken while 'recover' or 'undo' had changed the quotas to block clients, so it doesn't have your real rate limits.";
      case QUOTA_MOUNT_MOVED ->
          """
          This quota can't be recovered automatically, because its mount is no longer at %s. To recover it:
          1. Create a quota with the same name, the mount's current path, and a temporary high rate.
          2. To recover the original rate and settings, %s\
          """
              .formatted(renderer.quotedPaths(), renderer.recoverAdvice(Flag.OVERWRITE));
      case NEEDS_OPENBAO -> "Only OpenBao has workflows.";
      case NEEDS_EXACT ->
          "Vault's API can't unset %s. To revert the change in Vault's storage instead, which needs downtime, %s"
              .formatted(
                  renderer.quotedValues(),
                  renderer.isUndo()
                      ? suggester.addOptionAdvice(Flag.EXACT)
                      : renderer.recoverAdvice(Flag.EXACT, Flag.OVERWRITE));
      case DIFFERENT_KEY -> keyConflictMessage(renderer);
      case KEY_TRIMMED ->
          "This key's versions before %s were trimmed after the snapshot, so their ciphertexts can't be decrypted. To recover those versions under another name, %s"
              .formatted(renderer.quotedValues(), renderer.copyKeyAdvice("-untrimmed"));
      case ACCOUNT_KEPT ->
          "The change to %s isn't reverted, because the old settings may not work with the current password or key. To revert both the settings and the password or key, %s"
              .formatted(
                  renderer.quotedValues(), suggester.oldCredentialsAdvice(renderer.groupedItems()));
      case ROLE_ID_TAKEN ->
          "This role's original role_id now belongs to another role. Give that role a new role_id, then retry.";
      case LIBRARY_ACCOUNT_TAKEN ->
          "One of this LDAP library's service accounts is now managed by %s. Remove the account there and retry, or skip this library with --exclude."
              .formatted(renderer.quotedPaths());
      case NAME_IN_USE ->
          "This item's original name is taken. Rename the item that has the name now, then retry. If both items were renamed by mistake, recover both in one command instead.";
      case ISSUER_NAME_IN_USE ->
          "A different CA in the cluster now has this name. Rename that CA with this command, then retry:"
              + renderer.vaultCommand("patch", renderer.quotedItemPath() + " issuer_name=NEW_NAME");
      case ISSUER_MISSING ->
          "The cluster no longer has the CA that this item uses. To recover %s too, %s"
              .formatted(renderer.quotedPaths(), renderer.includeRelatedAdvice());
      case ISSUER_REVOKED ->
          "This CA was revoked after the snapshot, and revocations are never reverted. Issue a new CA certificate instead.";
      case CANNOT_REVOKE ->
          "The CA's revoked certificates would be valid again, because your token can't revoke them. Its policy needs:\n  %s\nThen %s"
              .formatted(
                  note.values().stream()
                      .map(TerminalText::escapeLine)
                      .collect(Collectors.joining("\n  ")),
                  suggester.retryAdvice());
      case REVOKED_BY_PARENT ->
          "The parent CA in %s revoked this CA after the snapshot, and revocations are never reverted. Clients that check the CRL will reject this CA's certificates, so issue a new CA certificate."
              .formatted(renderer.quotedPaths());
      case IDENTITY_RECREATED ->
          "The original was deleted, and a different entity or group now has its name. To keep both, rename the new one"
              + renderer.renameIdentityAdvice()
              + "\nThen "
              + suggester.retryAdvice()
              + "\nTo replace the new one with the original, "
              + renderer.recoverAdvice(Flag.EXACT, Flag.OVERWRITE);
      case ENTITY_MISSING ->
          "This alias belongs to an entity that no longer exists. Recover the entity, which includes this alias.";
      case RESTRICTION_MISSING -> RestrictionTexts.missingRestriction(renderer);
      case RESTRICTION_UNREADABLE -> RestrictionTexts.unreadableRestriction(renderer);
      case NEEDS_ORIGINAL_ID -> RestrictionTexts.newId(renderer);
      case ENFORCEMENT_MISSING -> RestrictionTexts.missingEnforcement(renderer);
      case MISSING_NEEDS_PAUSE -> missingNeedsPause(renderer);
      case NEEDS_REVIEW ->
          "Only a person may accept that: on a terminal without --yes, or in a saved plan. To save one, "
              + suggester.savePlanAdvice(renderer.groupedItems());
      case ALIAS_IN_USE -> aliasConflictMessage(renderer);
      case GROUP_CYCLE ->
          "Adding this group back to its former parent %s would create a membership cycle. Remove the former parent from this group's subgroups, then retry."
              .formatted(renderer.quotedPaths());
      case BREAKS_REFERENCE ->
          "This item won't work if you recover it alone, because it refers to %s by an ID that no longer exists. %s"
              .formatted(renderer.quotedPaths(), originalIdAdvice(renderer, "both in one command"));
      case DEAD_REFERENCE ->
          "This item refers to %s by an ID that no longer exists, so the reference won't work. %s"
              .formatted(renderer.quotedPaths(), originalIdAdvice(renderer, "the referenced item"));
      case DEPENDENCY_MISSING ->
          "This item doesn't work without %s, which no longer exists. To recover that path too, %s"
              .formatted(renderer.quotedPaths(), renderer.includeRelatedAdvice());
      case ID_IN_USE ->
          "Recovery would change this item's ID back to the original, and break the references to it in %s. If the snapshot has those items, recover them in the same command. Otherwise, remove those references first.%s"
              .formatted(
                  renderer.quotedPaths(),
                  isGroup(renderer.itemPath())
                          && note.paths().stream().anyMatch(ProblemTexts::isGroup)
                      ? " A subgroup that leaves this group also loses this group's deny rules, which can open access."
                      : "");
      case TOKEN_LOSES_ENTITY ->
          "This run would delete or disable your own token's entity, %s."
              .formatted(renderer.quotedValues());
      case TOKEN_LOSES_MOUNT ->
          "Moving or replacing %s would revoke your own token.".formatted(renderer.quotedPaths());
      case TOKEN_ENTITY_CHANGES ->
          "This run would change your own token's entity, %s.".formatted(renderer.quotedValues());
      case TOKEN_POLICY_CHANGES ->
          "This run would change your own token's policy %s.".formatted(renderer.quotedValues());
      case TOKEN_LOSES_POLICY ->
          "Your own token would lose the policy %s, which it has through a group."
              .formatted(renderer.quotedValues());
      case TOKEN_GAINS_DENIAL ->
          "Your own token would gain the policy %s, which could deny requests that this run needs."
              .formatted(renderer.quotedValues());
      case TOKEN_LOCKED_OUT ->
          "Reverting %s would leave your own token with no policy but 'default', and other changes can only be written after it."
              .formatted(renderer.quotedPaths());
      case TOKEN_PARENT_UNKNOWN ->
          "Moving this auth method revokes its tokens and their children, and your token may be one of them. Log in through another auth method, or use an orphan token. An administrator with 'sudo' on auth/token/create can create one:\n  vault token create -orphan -policy=POLICY -ttl=1h";
      case NEEDS_OTHER_TOKEN ->
          "Your token could lose access before the command finishes. Use a root token or an orphan token, or use --exclude for every item that affects your token. An administrator with 'sudo' on auth/token/create can create the orphan token. POLICY must allow the plan's writes, and the plan must change neither POLICY nor 'default':\n  vault token create -orphan -policy=POLICY -ttl=1h";
      case STILL_DIFFERS ->
          "This item still differs from the snapshot after the write. Run the command again.";
      case BLOCKED ->
          "Blocked, because this change is only safe after the change to %s, which failed."
              .formatted(renderer.quotedPaths());
      case UNTOUCHED -> "This run didn't change the item.";
      case PARTLY_WRITTEN -> "The item is partly written.";
      case STATE_UNKNOWN -> "The item's state is unknown: it may have been written.";
      case MAY_STILL_ARRIVE -> "The write may still arrive.";
      case WRITTEN_MEANWHILE ->
          "Another version was written meanwhile. Check the current value before you replace it, because it may be newer work.";
      case UNDELETE_MANUALLY ->
          "Run 'undo' again first. Only if that succeeds and the version is still scheduled for deletion, cancel the deletion with:"
              + renderer.vaultCommand(
                  "write",
                  renderer.quotedPaths()
                      + " versions="
                      + ShellText.quote(String.join(",", note.values())));
      case RETRY_WITH_OVERWRITE ->
          "If a second run skips this path, " + renderer.recoverAdvice(Flag.OVERWRITE);
      // These follow the path of an item that makes a saved plan out of date.
      case CHANGED_SINCE_SAVED -> "no longer matches the saved plan";
      case NOT_IN_SAVED_PLAN -> "also needs to be recovered now, but isn't in the saved plan";
      case NEEDS_UNLISTED_CHANGE -> "now depends on a change that isn't in the saved plan";
      case NEEDS_NEW_PAUSE -> "now needs downtime, but didn't when the plan was saved";
    };
  }

  private static String similarPathsMessage(NoteRenderer renderer) {
    boolean listsAll = renderer.note().numberAt(0) == 0; // The only value counts unlisted paths.
    String moreSuffix = listsAll ? "" : ", and " + renderer.quotedValues() + " more";
    String message = "The snapshot has: " + renderer.quotedPaths() + moreSuffix;
    if (renderer.note().paths().stream()
        .anyMatch(path -> differsInEncodingOnly(path, renderer.itemPath()))) {
      return message
          + ". The accents in the path that you entered are encoded differently, so copy the path from this message.";
    }
    return message;
  }

  private static String keyConflictMessage(NoteRenderer renderer) {
    if (renderer.suggester().commandHasOtherTarget()) {
      return "A different key already has this name. Choose a new name with --to.";
    }
    if (renderer.note().values().contains(ItemProblem.IN_OTHER_MOUNT)) {
      return "The snapshot's key conflicts with the current key of the same name, in a mount that isn't the original. To get the old key under a new name, "
          + renderer.copyKeyAdvice("-recovered");
    }
    if (renderer.suggester().isFromOtherCluster()) {
      // Replacing the key in one step needs a pause, which refuses another cluster's snapshot.
      return "The snapshot's key has versions that the current key of the same name lacks. To get the snapshot's key under a new name, %s\nOr delete the current key, and retry. That permanently deletes any versions that only the current key has."
          .formatted(renderer.copyKeyAdvice("-recovered"));
    }
    return "The snapshot's key conflicts with the current key of the same name, which was recreated, trimmed or restored later. To get the old key under a new name, %s\nOr put the old key back under this name. %s. To do that, %s"
        .formatted(
            renderer.copyKeyAdvice("-recovered"),
            renderer.isUndo()
                ? "The current key is renamed and kept"
                : "This permanently deletes the current key",
            renderer.suggester().oldCredentialsAdvice(renderer.groupedItems()));
  }

  private static String aliasConflictMessage(NoteRenderer renderer) {
    return "The original alias can't be recovered, because %s now has a conflicting alias for %s. Look up that alias's ID, delete the alias, and retry:%s%s"
        .formatted(
            renderer.quotedRelatedPath(),
            renderer.quotedLastPath(),
            renderer.suggester().commandRenderer().deleteAliasLines(renderer.relatedPath()),
            ALIAS_WARNING);
  }

  private static String originalIdAdvice(NoteRenderer renderer, String itemsPhrase) {
    if (renderer.isUndo()) {
      return "Recover %s, with the original ID.".formatted(itemsPhrase);
    }
    IdentifiedItem.Kind kind = renderer.note().enumConstant(0, IdentifiedItem.Kind.class);
    if (kind == IdentifiedItem.Kind.ROLE) {
      // Describe the options instead of suggesting a command. They depend on whether the role still
      // exists, which the plan doesn't know.
      return "Recover %s, with %s. If the role exists with another role ID, that also takes --overwrite --old-credentials."
          .formatted(itemsPhrase, renderer.suggester().snapshotOption());
    }
    Flag idFlag = kind == IdentifiedItem.Kind.LOGIN_METHOD ? Flag.WHOLE : Flag.EXACT;
    String advice = "To recover %s, with the original ID, ".formatted(itemsPhrase);
    if (renderer.note().is(ItemProblem.DEAD_REFERENCE)) {
      return advice
          + (idFlag == Flag.WHOLE
              ? renderer.recoverRelatedAdvice(idFlag)
              : renderer.recoverRelatedAdvice(idFlag, Flag.OVERWRITE));
    }
    Flag[] flags = {idFlag, Flag.OVERWRITE};
    return advice + renderer.suggester().recoverAdvice(recoverWithRelated(renderer, flags), flags);
  }

  /** Recovers the note's items and the paths that it refers to, in one command. */
  private static Function<SuggestedCommand, Optional<SuggestedCommand>> recoverWithRelated(
      NoteRenderer renderer, Flag... flags) {
    return command ->
        command
            .asRecoverOfPlanPaths(renderer.groupedItems(), flags)
            .flatMap(itemsCommand -> itemsCommand.including(renderer.note().paths()));
  }

  private static String missingNeedsPause(NoteRenderer renderer) {
    Suggester suggester = renderer.suggester();
    String remedy =
        suggester.isFromOtherCluster()
            ? "A pause only works in the cluster that took the snapshot, so create it by hand."
            : "To recover it, which needs downtime, "
                + suggester.recoverTogetherAdvice(renderer.groupedItems());
    return "This item no longer exists, and Vault's API can't write it as it was. %s\nTo accept the loss instead, add: %s"
        .formatted(remedy, suggester.optionPerPath("--exclude", renderer.groupedItems()));
  }

  private static String retainedVersionAdvice(NoteRenderer renderer) {
    RetainedVersionNote retained = RetainedVersionNote.of(renderer.note());
    String version = ShellText.quote(retained.version());
    return "You may not need the snapshot: Vault still has version %s of this secret, which was written before the snapshot was taken. To get that version back, run the following, then check that the value is the one you want:%s%s"
        .formatted(
            version,
            retained.needsUndelete()
                ? renderer.vaultCommand(
                    "kv undelete -versions=" + version, renderer.quotedItemPath())
                : "",
            retained.needsRollback()
                ? renderer.vaultCommand(
                    "kv rollback -version=" + version, renderer.quotedItemPath())
                : "");
  }

  /** macOS often decomposes accents (NFD), and Vault doesn't normalize paths. */
  private static boolean differsInEncodingOnly(FullPath path1, FullPath path2) {
    return !path1.equals(path2)
        && Normalizer.normalize(path1.text(), Normalizer.Form.NFC)
            .equals(Normalizer.normalize(path2.text(), Normalizer.Form.NFC));
  }

  private static boolean isGroup(FullPath path) {
    return IdentityPath.parseNamePath(path.text())
        .filter(identity -> identity.kind().equals("group"))
        .isPresent();
  }
}
