package vaultsnapshot.cli.plan.notes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.terminal.OutputMode;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** The wording for caveats about a mount, plan or result. {@link PlanNotice} explains each. */
public final class NoticeTexts {
  public static final String OVERWRITE_WARNING = "Overwrites current values.";

  private static final String WIDER_PERIOD_WARNING =
      "This plan covers more time than you asked for, and may revert intended changes.";
  private static final String WHOLE_MOUNTS_WARNING =
      "Whole mounts regain revoked users and credentials, but no leases or newer keys.";
  private static final String REMOVED_ROLES_WARNING =
      "Roles that you removed after the snapshot return with their auth method.";

  /** What the values of {@link PlanNotice#ISSUED_SINCE} count. */
  private static final List<String> ISSUED_CREDENTIAL_NOUNS = List.of("secret ID", "token");

  private static final int MAX_PATHS_IN_COMMAND = 10;

  private NoticeTexts() {}

  static String message(PlanNotice code, NoteRenderer renderer) {
    Note note = renderer.note();
    Suggester suggester = renderer.suggester();
    return switch (code) {
      case WIDER_THAN_REQUESTED ->
          WIDER_PERIOD_WARNING
              + "\n'undo' can only work between snapshots. Review every path, and use --exclude for changes that you want to keep.\nVault dates only the writes of KV v2 secrets, so the plan can't tell when other changes were made. A value that no snapshot captured can't be recovered.";
      case NOTHING_WITHIN_TIMES ->
          "Warning: Nothing that you selected was changed within your time range. Check the times, which are UTC unless they have an offset.";
      case VALUES_FROM_BEFORE_START ->
          "If the incident began earlier, also revert the writes since %s. To do so, %s"
              .formatted(renderer.quotedValue(0), earlierStartAdvice(renderer));
      case REVERTS_RUN ->
          "This plan reverts an earlier run. It keeps what that run created, and passwords that were set since.";
      case CREATED_ACCESS_MAY_WIDEN ->
          "Warning: This revert changes access, but keeps what the earlier run created: %s. Users can gain access that they never had. After it succeeds, see docs/recover/revert.md#finish-by-hand"
              .formatted(renderer.firstTenPaths());
      case SERVER_UPGRADED ->
          "The server was upgraded from %s to %s in this period, so the plan may list changes that the upgrade itself made. Use --exclude to keep those changes."
              .formatted(
                  TerminalText.escapeLine(note.valueAt(0)),
                  TerminalText.escapeLine(note.lastValue()));
      case UNPROVEN_CLUSTER_ID ->
          "Warning: The snapshot claims this cluster's ID, but has none of this cluster's keys. Unless a restore replaced those keys, the snapshot is forged, so don't apply this plan.";
      case NEWER_SNAPSHOT ->
          "This plan recovers an outdated copy of %s. A later snapshot has a more recent copy. To use that copy, skip the path now with --exclude, then %s"
              .formatted(
                  renderer.quotedPaths(),
                  suggester.undoAdvice(
                      note.paths(), undo -> undo.withPeriod(note.valueAt(0), undo.toArgument())));
      case OUTDATED_ITEMS ->
          "Warning: This plan recreates %s with older values than a plan that you skipped. To get the newer values, exclude those paths here, and then %s"
              .formatted(renderer.firstTenPaths(), skippedPlanAdvice(renderer));
      case ITEMS_LEFT_BEHIND ->
          "Warning: Unlike a plan that you skipped, this plan doesn't recreate %s. To recover that too, %s"
              .formatted(renderer.firstTenPaths(), skippedPlanAdvice(renderer));
      case OVERWRITE_ASSUMED -> OVERWRITE_WARNING;
      case VERSION_CHOSEN_BY_DATE ->
          "This rolls back to version %s from Vault's history, which may not be the snapshot's value. It was chosen by date. To use the snapshot instead, which needs the keys, answer n."
              .formatted(renderer.quotedValue(0));
      case NEW_IDS ->
          "The entities, groups and CAs that this plan recreates get new IDs. Policies, MFA enforcements and OIDC assignments that use the old IDs won't apply to them.";
      case EXACT_KEEPS_IDS ->
          "To keep the original IDs, which needs brief downtime and an administrator's token, "
              + suggester.addOptionAdvice(Flag.EXACT);
      case ENABLES_ENGINE ->
          "No secrets engine was found at %s, so this plan enables one. That is equivalent to:%s"
              .formatted(renderer.quotedPaths(), "\n  " + renderer.unquotedValues());
      case FOLLOWS_MOVED_MOUNT ->
          "The mount has moved to %s since the snapshot. This plan uses that path, so clients that still read the old path won't get these items."
              .formatted(renderer.quotedPaths());
      case DIFFERENT_ENGINE ->
          suggester.isFromOtherCluster()
              ? "This plan writes the items to this cluster's own engine at %s."
                  .formatted(renderer.quotedPaths())
              : "The original secrets engine at %s has been replaced by a new one (or moved where your token can't see it). This plan writes the items to the new engine."
                  .formatted(renderer.quotedPaths());
      case KV_EXPIRY_CHANGED ->
          "Warning: %s differs from the snapshot: its delete_version_after makes recovered secrets expire. If that is a mistake, revert the config, and then recover the secrets again. To revert it, %s"
              .formatted(renderer.quotedPaths(), renderer.recoverRelatedAdvice(Flag.OVERWRITE));
      case WAS_KV_V1 ->
          "%s was KV v1, but is KV v2 now, which has different API paths. Vault can't downgrade a mount. If your clients need v1, recover a copy, and swap the mounts with 'vault secrets move'. The copy lacks later writes. To create it, %s"
              .formatted(
                  renderer.quotedRelatedPath(),
                  suggester.recoverMountElsewhereAdvice(renderer.relatedPath(), note.lastPath()));
      case WITHOUT_KV_HISTORY ->
          partialRecoveryMessage("older versions and soft-deleted secrets", renderer);
      case WITHOUT_PKI_HISTORY ->
          partialRecoveryMessage(
              "its issued certificates, issuer IDs, and ACME and tidy settings. Revocations return only through the item certs/revoked",
              renderer);
      case WITHOUT_WRAPPING_KEY ->
          partialRecoveryMessage("its wrapping key for key imports (BYOK)", renderer);
      // The note has values only if the mounts are auth methods that store no credentials.
      case WHOLE_MOUNTS ->
          !note.values().isEmpty()
              ? REMOVED_ROLES_WARNING
              : WHOLE_MOUNTS_WARNING
                  + "\nEach gets exactly the contents that it had in the snapshot, so revoke those users, secret IDs and certificates again. Its tokens aren't recovered.";
      case DATABASE_PASSWORDS ->
          "If a database's root password has changed since the snapshot, Vault will have the old one: afterwards, write the current password to MOUNT/config/NAME. Static role passwords will be rotated.";
      case ADDED_SINCE, ISSUED_SINCE ->
          summarizeKeptItems(suggester, List.of(note), OutputMode.FULL).orElse("");
      case CREDENTIALS_CHANGED_SINCE ->
          "These items keep their current passwords or keys, which differ from those in the snapshot that you reverted to: "
              + renderer.firstTenPaths();
      case TOKENS_REVOKED ->
          "%s disappeared, counting logouts and backups. 'undo' can't revive tokens."
              .formatted(renderer.countAt(0, "unexpired token"));
      case ALREADY_MOUNTED ->
          "%s is already mounted, so --whole doesn't replace it. This plan compares its items one by one instead."
              .formatted(renderer.quotedPaths());
      case POLICIES_MISSING ->
          "Warning: Recovered items refer to policies that don't exist: %s. Without them, users and roles may get less or more access than in the snapshot. A recovered policy returns to all its holders, so check whether it was deleted on purpose. To recover these too, %s"
              .formatted(renderer.firstTenPaths(), renderer.includeRelatedAdvice());
      case AFFECTS_OWN_TOKEN ->
          "Warning: These changes could take access away from your own token: %s. The CLI can't tell which policy you depend on, so you could be locked out before the command finishes. To be safe, use a token with a POLICY that allows these writes, and that this plan doesn't change. An administrator with 'sudo' on auth/token/create can create it with 'vault token create -orphan -policy=POLICY -ttl=1h'."
              .formatted(renderer.quotedPaths());
      case ACCESS_CHANGES_BLOCKED ->
          "A failed write has blocked other access changes, so the unwanted access may still be in effect. Fix the error and run the command again. Skipping the failed change is risky, because the remaining changes could then grant unintended access. To skip it anyway, plan again with:"
              + excludeFailedAdvice(renderer);
      case LOST_WRITES ->
          "Warning: Vault may have accepted writes during the recovery, and the recovery would have overwritten them. Check any paths listed above, and repeat the writes that are missing.";
      case CLUSTER_NEEDS_ATTENTION ->
          "The cluster needs attention. Follow the instructions above now. Until you do, clients may get outdated data, or HTTP 500 errors if the pause is still on.";
    };
  }

  /** Returns a notice's one-line version, if it has one, for a plan that must fit the screen. */
  public static Optional<String> briefMessage(Note notice) {
    return Optional.ofNullable(
        switch (notice.code()) {
          case PlanNotice.WIDER_THAN_REQUESTED -> WIDER_PERIOD_WARNING;
          case PlanNotice.TOKENS_REVOKED ->
              "%s disappeared. 'undo' can't revive tokens."
                  .formatted(Amounts.pluralize(notice.numberAt(0), "unexpired token"));
          case PlanNotice.NEW_IDS ->
              "Recreated entities, groups and CAs get new IDs, which breaks references to them.";
          case PlanNotice.WHOLE_MOUNTS ->
              !notice.values().isEmpty() ? REMOVED_ROLES_WARNING : WHOLE_MOUNTS_WARNING;
          case PlanNotice.DATABASE_PASSWORDS ->
              "Databases get the snapshot's root passwords, and static roles are rotated.";
          default -> null;
        });
  }

  public static TextKind kindOfFullText(Note notice) {
    return notice.is(PlanNotice.WIDER_THAN_REQUESTED) || notice.is(PlanNotice.WHOLE_MOUNTS)
        ? TextKind.EXPLANATION
        : TextKind.ESSENTIAL;
  }

  public static boolean isAboutKeptItems(Note notice) {
    return notice.is(PlanNotice.ADDED_SINCE) || notice.is(PlanNotice.ISSUED_SINCE);
  }

  /** Combines a result's notices about the items, secret IDs and tokens that an undo has kept. */
  public static Optional<String> summarizeKeptItems(
      Suggester suggester, List<Note> notices, OutputMode outputMode) {
    List<String> counts = new ArrayList<>();
    List<String> nounsToRevoke = new ArrayList<>();
    Optional<Note> addedItems =
        notices.stream().filter(note -> note.is(PlanNotice.ADDED_SINCE)).findFirst();
    addedItems.ifPresent(note -> counts.add(Amounts.pluralize(note.paths().size(), "newer item")));
    for (Note note : notices) {
      for (int i = 0; i < ISSUED_CREDENTIAL_NOUNS.size(); i++) {
        if (note.is(PlanNotice.ISSUED_SINCE) && note.numberAt(i) > 0) {
          counts.add(
              Amounts.pluralize(note.numberAt(i), "newer " + ISSUED_CREDENTIAL_NOUNS.get(i)));
          nounsToRevoke.add(ISSUED_CREDENTIAL_NOUNS.get(i) + "s");
        }
      }
    }
    if (counts.isEmpty()) {
      return Optional.empty();
    }
    String keptSummary =
        "Kept %s.".formatted(String.join(", ", counts).replaceFirst("(.*), ", "$1 and "));
    if (!outputMode.shows(TextKind.EXPLANATION)) {
      return Optional.of(keptSummary);
    }

    List<String> steps = new ArrayList<>();
    if (!nounsToRevoke.isEmpty()) {
      steps.add("revoke those " + String.join(" and ", nounsToRevoke));
    }
    if (addedItems.isPresent()) {
      steps.add(reviewItemsAdvice(suggester));
    }
    String end = addedItems.isPresent() ? "" : ".";
    return Optional.of(keptSummary + " After an attack, " + String.join(", and ", steps) + end);
  }

  /** Ends an undo's [d]etails view if the output is compact, because the result then omits it. */
  public static String afterAttackAdvice(Suggester suggester) {
    return "'undo' keeps newer items, secret IDs and tokens. After an attack, revoke those secret IDs and tokens, and "
        + reviewItemsAdvice(suggester);
  }

  private static String reviewItemsAdvice(Suggester suggester) {
    String from = suggester.snapshotArgument();
    return "review the items:"
        + suggester.commandRenderer().diffCommandLine(from, Optional.empty(), List.of());
  }

  /**
   * An undo of the same period is shorter than a list of many paths. But it would take this undo's
   * own writes for later work, so it only suits secrets that the incident didn't touch.
   */
  private static String earlierStartAdvice(NoteRenderer renderer) {
    Note note = renderer.note();
    String firstSnapshot = note.valueAt(1);
    boolean suitsSamePeriod = note.paths().size() > MAX_PATHS_IN_COMMAND && note.booleanAt(2);
    return renderer
        .suggester()
        .undoFromCommand(firstSnapshot)
        .filter(_ -> suitsSamePeriod)
        .map("run:"::concat)
        .orElseGet(() ->
            renderer
                .suggester()
                .undoAdvice(
                    note.paths(), undo -> undo.withPeriod(firstSnapshot, Optional.empty())));
  }

  private static String skippedPlanAdvice(NoteRenderer renderer) {
    Note note = renderer.note();
    return renderer.suggester().recoverFromSnapshotAdvice(note.valueAt(0), note.paths());
  }

  private static String partialRecoveryMessage(String lostParts, NoteRenderer renderer) {
    String lossMessage =
        "%s will be recovered without %s.".formatted(renderer.quotedPaths(), lostParts);
    return renderer.suggester().commandHasOtherTarget()
            || renderer.suggester().isFromOtherCluster()
            || renderer.note().isInOtherNamespace()
        ? lossMessage
        : lossMessage
            + "\nA complete recovery needs --whole (brief downtime; works only in the cluster that took the snapshot). The mount must be missing or empty for that. If it has newer data that you want to keep, apply this plan. Otherwise, cancel it, and "
            + renderer.recoverRelatedAdvice(Flag.WHOLE);
  }

  private static String excludeFailedAdvice(NoteRenderer renderer) {
    List<FullPath> failedPaths = renderer.note().paths();
    return renderer
        .suggester()
        .adjustedCommand(command -> command.excluding(failedPaths))
        .orElse("\n  " + renderer.suggester().optionPerPath("--exclude", failedPaths));
  }
}
