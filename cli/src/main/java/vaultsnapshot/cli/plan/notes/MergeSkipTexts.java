package vaultsnapshot.cli.plan.notes;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.terminal.OutputMode;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/**
 * The wording for why a change isn't reverted, and for how to resolve a conflict. The codes are
 * stored in plans, and {@link MergeSkipReason} explains each, with its note's paths and values.
 * "The run" is the earlier run that an {@code undo} reverts. A message follows the item's path: in
 * lower case, or as sentences for most changes that can't be reverted.
 */
public final class MergeSkipTexts {
  private static final String REVERT_ANYWAY_PREFIX = "To revert it anyway, ";

  /**
   * Advice for a conflict.
   *
   * @param purpose the start of the advice, or all of it if there is no {@code revertCommand}
   * @param revertCommand a line break and the command that reverts the item, if the user needs to
   *     know nothing else. A list of conflicts can then state the purpose only once
   */
  public record Remedy(String purpose, Optional<String> revertCommand) {
    private Remedy(String text) {
      this(text, Optional.empty());
    }

    public String text() {
      return purpose + revertCommand.map("run:"::concat).orElse("");
    }
  }

  private MergeSkipTexts() {}

  static String message(MergeSkipReason code, NoteRenderer renderer) {
    return switch (code) {
      case EDITED_LATER ->
          "edited again after the period being undone, so it keeps its current "
              + renderer.quotedFieldNames();
      case EDITED_BESIDE -> // The later edit changed other fields than the incident did.
          "the later edit changed %s, and combining that edit with the old settings could be unsafe"
              .formatted(renderer.quotedFieldNames());
      case WRITTEN_OUTSIDE, KEPT_FROM_BEFORE_START, KEPT_FROM_AFTER_END ->
          "only changed outside your time range (%s), so it is left as it is"
              .formatted(renderer.firstTenValues());
      case WRITTEN_AFTER_END ->
          "written again after your end time (%s), so it is left as it is"
              .formatted(renderer.firstTenValues());
      case WRITTEN_BEFORE_START -> NewerVersionTexts.writtenBeforeStart(renderer);
      case START_VERSION_DESTROYED ->
          "version %s (%s) was current at your start time, but someone has destroyed it"
              .formatted(renderer.quotedValue(0), renderer.quotedValue(1));
      case KEPT_WITH_OTHER_SETTINGS ->
          "its settings changed at an unknown time, and its value was written outside your times (%s), so it keeps both"
              .formatted(renderer.firstTenValues());
      case DELETED_BEFORE_START ->
          "was written within your times, but had been deleted before them (%s), so its older value may be a retired one"
              .formatted(renderer.quotedValues());
      case ROLLED_BACK -> NewerVersionTexts.rolledBack(renderer);
      case RANGE_EVICTED ->
          "Vault no longer shows what happened within your time range, because later writes evicted those versions; if the secret is only busy, keep it with --exclude";
      case DELETED_LATER -> "someone deleted it after the period being undone";
      case CREATED_AGAIN -> "a new item with this name was created after the period being undone";
      case SUCCESSOR_EDITED ->
          "it was deleted and recreated in the period being undone, and edited since; reverting it would lose that edit";
      case NEW_MOUNT_EDITED, NEW_KV_MOUNT_EDITED ->
          "it was replaced by a new mount in the period being undone, and reverting it would hide later changes to "
              + renderer.firstTenPaths();
      case ENGINE_DISABLED -> "its mount was disabled after the period being undone";
      case ENGINE_ELSEWHERE ->
          "its mount %s is now in another namespace".formatted(renderer.quotedPaths());
      case NOT_COMPARED ->
          "its mount was moved between namespaces, so the CLI can't check whether reverting it would overwrite later edits";
      case BOUND_TO_PASSWORD -> // BOUND_TO_X: not reverted, because X isn't reverted either.
          "the change to %s isn't reverted, because the old settings may not work with its new password or key"
              .formatted(renderer.quotedValues());
      case BOUND_TO_RUN_CREDENTIALS ->
          "keeps its current policies and settings, because it keeps a password or role ID that the run may have brought back";
      case BOUND_TO_REVIVED_SECRET_IDS ->
          "keeps its current policies and settings, because its revived secret IDs could gain access";
      case BOUND_TO_SETTINGS ->
          "its policies aren't reverted, because a change to %s stays in place; together with that change, the old policies could grant unintended access"
              .formatted(renderer.quotedFieldNames());
      case LIFTS_REVOCATION -> "reverting this CRL would let revoked certificates log in again";
      case DESTROYED_LATER ->
          "someone destroyed version %s after the period being undone, and reverting would bring that destroyed value back"
              .formatted(renderer.quotedValues());
      case TRIMMED ->
          "key versions below %s were trimmed, so Vault can't decrypt their ciphertexts"
              .formatted(renderer.quotedValues());
      case NAME_TAKEN -> nameTakenMessage(renderer);
      case ALIAS_TAKEN ->
          "its original alias isn't recovered, because %s now has a conflicting alias for %s"
              .formatted(
                  renderer.relatedPath().equals(renderer.itemPath())
                      ? "it"
                      : renderer.quotedRelatedPath(),
                  renderer.quotedLastPath());
      case CYCLE ->
          "not added back to %s: that would create a membership cycle"
              .formatted(renderer.quotedPaths());
      case LINK_TO_NAMESAKE ->
          "the group membership isn't recovered, because %s was deleted and replaced by a different %s with the same name"
              .formatted(
                  renderer.quotedRelatedPath(),
                  isEntity(renderer.relatedPath()) ? "entity" : "group");
      case UNKNOWN_RECORD ->
          "the CLI doesn't know what this kind of storage entry is for, so it can't tell whether reverting it is safe";
      case AUDIT_DEVICE ->
          "A broken audit device can block all requests, so audit devices are never recovered automatically. Run 'vault audit enable' with the options from your own configuration.";
      case NAMESPACE_DELETED ->
          "Only 'restore', which loses all later writes, recovers a deleted namespace with its auth methods and entire mounts. You can recover its secrets, transit keys, CAs and policies into a new namespace with the same name ('bao namespace create'): pass their paths to 'recover', without --whole.";
      case NAMESPACE_CHANGED -> "Namespace settings must be reverted manually.";
      case NAMESPACE_LOCKED ->
          "The namespace is locked. Unlock it, then retry:\n  bao namespace unlock "
              + ShellText.quote(renderer.relatedPath().text().replaceFirst("/$", ""));
      case DAMAGED_IN_SNAPSHOT ->
          "This path can't be compared, because a snapshot has a damaged record there. Recover it from an older snapshot.";
      case DAMAGED_IN_CLUSTER ->
          "This path can't be compared, because the running cluster has a damaged record there. See docs/recover/damaged-records.md.";
      case OWN_KEYS ->
          "The namespace has its own unseal keys, so only 'restore' can recover it from a snapshot. "
              + NamespaceReader.SEPARATE_KEYRING_ADVICE;
      case FIXED_RECORD -> // "Fixed" means that it must not change.
          "Reverting this storage entry alone could make newer data unreadable, because it may hold a salt or an engine's internal key. Use 'recover --whole' for the entire mount, or 'restore' for the entire cluster.";
      case INCOMPLETE_ENGINE ->
          "The FROM snapshot was taken while this mount was being disabled, so its data may be incomplete. Choose an earlier snapshot as FROM.";
      case KV_UPGRADED -> "The mount was upgraded from KV v1 to v2, which Vault can't revert.";
      case REVOKED ->
          "This CA was revoked, and revocations are never reverted. Clients that check the CRL will reject its certificates, so issue a new CA certificate.";
      case ADDED_ACCESS -> "was added in the period being undone, and still grants access";
      case ADDED_WITH_RESTRICTION ->
          "deleting it could lift a deny rule or an MFA requirement, or let a disabled entity's user log in, so check it by hand";
      case ADDED_WITH_LATER_USERS ->
          "disabling it would also destroy what was added after the period being undone: "
              + renderer.firstTenPaths();
      case KEPT_CREDENTIALS ->
          renderer.note().saysCredentialsKept()
              ? "keeps its current %s. Only if the current credentials are wrong, %s"
                  .formatted(renderer.unquotedValues(), oldCredentialsAdvice(renderer))
              : "was rotated, and keeps its new key versions so that recent data stays readable";
      case METADATA_EDITED_AFTER_RUN ->
          "its metadata was edited after the run, so it keeps its current "
              + renderer.unquotedValues();
      case KEPT_SIGNING_KEYS_AFTER_RUN ->
          "keeps its current signing keys, which may be newer than the run. To replace them anyway, "
              + renderer.recoverAdvice(Flag.OVERWRITE, Flag.OLD_CREDENTIALS);
      case KEPT_SIGNING_KEYS ->
          "keeps its current signing keys, because the old ones may have leaked. To trust the old keys again, "
              + oldCredentialsAdvice(renderer);
      case KEPT_IN_DENYING_GROUP ->
          "stays in %s, and keeps the access that this grants, because leaving would lift a deny rule"
              .formatted(renderer.quotedPaths());
      case LINK_LEFT_OUT ->
          "its link to %s (an alias or group membership) isn't recovered, because that path no longer exists or you excluded it"
              .formatted(renderer.quotedPaths());
      case LINKED_TO_COPY ->
          "recovers the group membership for %s, which has a new ID but the original's name, settings and aliases; if that is really a different user or group, pass its path to --exclude"
              .formatted(renderer.quotedPaths());
      case ALREADY_DELETED ->
          "was already soft-deleted in the snapshot, so it is left as it is now. Take care: naming this secret's own path in 'recover' replaces any current value with the soft-deleted value";
      case EXPIRED ->
          "not recovered, because it expired as scheduled (for example, through delete_version_after)";
      case DESTROYED_VERSIONS ->
          "its history isn't recovered (destroyed: version %s). To read an old version from the snapshot, %s"
              .formatted(renderer.quotedValues(), readVersionAdvice(renderer));
      case REMOVED_VERSIONS ->
          "lowering max_versions removed older versions (%s). To read one from the snapshot, %s"
              .formatted(renderer.quotedValues(), readVersionAdvice(renderer));
    };
  }

  private static String nameTakenMessage(NoteRenderer renderer) {
    boolean hasSamePath = renderer.relatedPath().equals(renderer.itemPath());
    if (isAboutMovedMount(renderer)) {
      return "its data is now at %s, and can't move back, because %s is in the way"
          .formatted(
              renderer.quotedLastPath(),
              hasSamePath ? "another mount" : renderer.quotedRelatedPath());
    }
    return hasSamePath
        ? "a different item now has its name"
        : renderer.quotedPaths() + " now has its old name or path";
  }

  private static boolean isAboutMovedMount(NoteRenderer renderer) {
    return renderer.note().paths().size() > 1;
  }

  public static List<String> remedyTexts(NoteRenderer renderer) {
    return remedies(List.of(renderer), OutputMode.FULL).stream().map(Remedy::text).toList();
  }

  /** For each conflict of a skipped path, says how to revert it anyway, and how to exclude it. */
  public static List<Remedy> remedies(List<NoteRenderer> renderers, OutputMode outputMode) {
    Set<Remedy> revertRemedies = new LinkedHashSet<>();
    Set<Remedy> excludeRemedies = new LinkedHashSet<>();
    for (NoteRenderer renderer : renderers) {
      if (renderer.note().code() instanceof MergeSkipReason reason
          && reason.kind() == MergeSkipReason.Kind.CONFLICT) {
        revertRemedies.add(revertRemedy(reason, renderer));
        excludeRemedies.add(new Remedy(excludeAdvice(reason, renderer)));
      }
    }
    return outputMode.shows(TextKind.EXPLANATION)
        ? Stream.concat(revertRemedies.stream(), excludeRemedies.stream()).toList()
        : List.copyOf(revertRemedies);
  }

  private static String excludeAdvice(MergeSkipReason reason, NoteRenderer renderer) {
    if (reason == MergeSkipReason.LINK_TO_NAMESAKE) {
      // Excluding the replacement entity or group skips only the membership, and not the item.
      FullPath replacement = renderer.relatedPath();
      return "To skip the membership" + excludeClause(replacement, List.of(replacement), renderer);
    }
    return "To keep it as is"
        + excludeClause(renderer.itemPath(), renderer.groupedItems(), renderer);
  }

  private static String excludeClause(FullPath path, List<FullPath> all, NoteRenderer renderer) {
    String caveat =
        renderer.suggester().hasChangesBelow(path)
            ? ", along with every path under it (revert those first if you need them)"
            : "";
    return caveat + ", add: " + renderer.suggester().optionPerPath("--exclude", all);
  }

  private static Remedy revertRemedy(MergeSkipReason reason, NoteRenderer renderer) {
    Suggester suggester = renderer.suggester();
    List<FullPath> items = renderer.groupedItems();
    return switch (reason) {
      case LINK_TO_NAMESAKE ->
          new Remedy(
              "To add the membership anyway, run this afterwards:" + addMemberCommand(renderer));
      case UNKNOWN_RECORD -> renderer.isUndo() ? undoAnyway(renderer) : recoverAnyway(renderer);
      case BOUND_TO_PASSWORD, BOUND_TO_RUN_CREDENTIALS ->
          new Remedy(
              "To revert both the settings and the password or key, "
                  + oldCredentialsAdvice(renderer));
      case BOUND_TO_REVIVED_SECRET_IDS ->
          new Remedy(
              "To revert it, repeat this 'undo' after you destroy those secret IDs:"
                  + destroySecretIdsCommands(renderer));
      // An undo with the same start time could keep the secret again.
      case WRITTEN_OUTSIDE, KEPT_WITH_OTHER_SETTINGS, DELETED_BEFORE_START ->
          recoverAnyway(renderer);
      case WRITTEN_BEFORE_START ->
          new Remedy(
              "To write the snapshot's older value, "
                  + renderer.recoverAdvice(Flag.OVERWRITE)
                  + NewerVersionTexts.getVersionBackAdvice(renderer));
      // One command for several secrets would also overwrite those that are only busy.
      case RANGE_EVICTED ->
          new Remedy(
              "If it is damaged, stop whatever keeps writing it. To write the snapshot's value, "
                  + (items.size() == 1
                      ? renderer.recoverAdvice(Flag.OVERWRITE)
                      : suggester.recoverAdvice(_ -> Optional.empty(), Flag.OVERWRITE)));
      case START_VERSION_DESTROYED ->
          new Remedy(
              renderer.note().booleanAt(2)
                  ? "To write the snapshot's older value, " + renderer.recoverAdvice(Flag.OVERWRITE)
                  : "The first snapshot doesn't have this secret, so write the right value by hand.");
      case ROLLED_BACK ->
          new Remedy(
              "If it is a stale write, write the newer version again."
                  + NewerVersionTexts.getVersionBackAdvice(renderer));
      case LIFTS_REVOCATION ->
          new Remedy(
              "To revert it anyway, and let those certificates log in again, "
                  + renderer.recoverAdvice(Flag.OVERWRITE));
      case TRIMMED ->
          new Remedy(
              "To recover those versions as a separate key, "
                  + renderer.copyKeyAdvice("-untrimmed"));
      case NEW_MOUNT_EDITED -> new Remedy(replaceMountAdvice(renderer));
      case NEW_KV_MOUNT_EDITED ->
          new Remedy(
              "To add the lost secrets to the new mount, keeping its values and without downtime, %s\n%s"
                  .formatted(
                      suggester.recoverAdvice(command -> command.asRecoverOfSnapshotPaths(items)),
                      replaceMountAdvice(renderer)));
      case ENGINE_DISABLED ->
          new Remedy(
              "To recover the mount anyway, "
                  + suggester.undoUpToNowAdvice(renderer.note().paths()));
      case NAME_TAKEN -> new Remedy(nameTakenAdvice(renderer));
      case ALIAS_TAKEN ->
          new Remedy(
              "To revert it anyway, look up the conflicting alias's ID, and delete that alias:%s\nThen %s%s"
                  .formatted(
                      suggester.commandRenderer().deleteAliasLines(renderer.relatedPath()),
                      suggester.undoAdvice(items, command -> command),
                      ProblemTexts.ALIAS_WARNING));
      case CREATED_AGAIN, SUCCESSOR_EDITED -> replaceRecreated(renderer);
      case CYCLE ->
          undoAfter(
              "To revert it anyway, remove the subgroup membership that causes the cycle, and ",
              renderer);
      case ENGINE_ELSEWHERE ->
          undoAfter(
              "To revert it anyway, move the mount back to its original path, and ", renderer);
      default -> undoAnyway(renderer);
    };
  }

  private static Remedy undoAnyway(NoteRenderer renderer) {
    Optional<String> command = renderer.suggester().undoUpToNowCommand(renderer.groupedItems());
    return command.isPresent()
        ? new Remedy(REVERT_ANYWAY_PREFIX, command)
        : undoAfter(REVERT_ANYWAY_PREFIX, renderer);
  }

  private static Remedy undoAfter(String firstWords, NoteRenderer renderer) {
    return new Remedy(firstWords + renderer.suggester().undoUpToNowAdvice(renderer.groupedItems()));
  }

  private static Remedy recoverAnyway(NoteRenderer renderer) {
    List<FullPath> items = renderer.groupedItems();
    Optional<String> command =
        renderer
            .suggester()
            .adjustedCommand(run -> run.asRecoverOfPlanPaths(items, Flag.OVERWRITE));
    return command.isPresent()
        ? new Remedy(REVERT_ANYWAY_PREFIX, command)
        : new Remedy(REVERT_ANYWAY_PREFIX + renderer.recoverAdvice(Flag.OVERWRITE));
  }

  private static String nameTakenAdvice(NoteRenderer renderer) {
    Suggester suggester = renderer.suggester();
    List<FullPath> items = renderer.groupedItems();
    if (!renderer.relatedPath().endsWithSlash()) {
      // Suggest an undo of the same period, not up to now. Only the name conflicts, so once it is
      // free, the item can keep its later edits.
      return "To revert it anyway, rename or delete %s, and %s"
          .formatted(renderer.quotedPaths(), suggester.undoAdvice(items, command -> command));
    }
    Optional<String> moves =
        isAboutMovedMount(renderer) && renderer.relatedPath().equals(renderer.itemPath())
            ? renderer.moveBackAdvice(renderer.note().lastPath())
            : Optional.empty();
    return moves.orElseGet(() ->
        "To revert it anyway, move %s, point its clients to the new path, and %s"
            .formatted(renderer.quotedRelatedPath(), suggester.undoUpToNowAdvice(items)));
  }

  private static Remedy replaceRecreated(NoteRenderer renderer) {
    if (RequestedPath.of(renderer.itemPath().text()).isIdentity()) {
      // The original can't replace it while a later membership or policy refers to its new ID.
      return undoAfter(
          "To keep both, rename the new one%s\nThen repeat this 'undo' for the same period.\nTo revert it anyway, remove any references to the new one, and "
              .formatted(renderer.renameIdentityAdvice()),
          renderer);
    }
    boolean isAuthMethod = renderer.itemPath().text().matches("(.*/)?auth/.+/");
    return isAuthMethod
        ? undoAfter(
            "To revert it anyway, the new auth method must make room. To see how, and whose logins that affects, ",
            renderer)
        : undoAnyway(renderer);
  }

  private static String replaceMountAdvice(NoteRenderer renderer) {
    return "To recover the original mount anyway, and move the new one aside, "
        + renderer.suggester().undoUpToNowAdvice(renderer.groupedItems());
  }

  /** The command reads the current members first, because Vault's API replaces the whole list. */
  private static String addMemberCommand(NoteRenderer renderer) {
    FullPath group = renderer.note().pathAt(1);
    FullPath member = renderer.note().lastPath();
    return "\n  "
        + "vault read -format=json %1$s | jq --arg id \"$(vault read -field=id %2$s)\" '{%3$s: (.data.%3$s + [$id])}' | vault write %1$s -"
            .formatted(
                renderer.suggester().quotedPath(group),
                renderer.suggester().quotedPath(member),
                isEntity(member) ? "member_entity_ids" : "member_group_ids");
  }

  private static boolean isEntity(FullPath path) {
    return IdentityPath.parseNamePath(path.text())
        .filter(identity -> identity.kind().equals("entity"))
        .isPresent();
  }

  private static String destroySecretIdsCommands(NoteRenderer renderer) {
    FullPath path = new FullPath(renderer.itemPath().text() + "/secret-id-accessor/destroy");
    String endpoint = renderer.suggester().quotedPath(path);
    return renderer.note().values().stream()
        .map(accessor -> endpoint + " secret_id_accessor=" + ShellText.quote(accessor))
        .map(arguments -> renderer.vaultCommand("write", arguments))
        .collect(Collectors.joining());
  }

  private static String oldCredentialsAdvice(NoteRenderer renderer) {
    return renderer.suggester().oldCredentialsAdvice(renderer.groupedItems());
  }

  private static String readVersionAdvice(NoteRenderer renderer) {
    Suggester suggester = renderer.suggester();
    return suggester
        .commandRenderer()
        .kvGetVersionLine(
            renderer.itemPath(), renderer.note().lastValue(), suggester.snapshotArgument())
        .map("run:"::concat)
        .orElse("use 'kv get' with --secret-version and " + suggester.snapshotOption());
  }
}
