package vaultsnapshot.cli.plan.notes;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.selection.TrustCheckTexts;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.cluster.UrlPaths;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.plan.UnknownCode;
import vaultsnapshot.recovery.snapshot.items.ApiFields;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;
import vaultsnapshot.recovery.undo.MovedAsideNames;

/**
 * Renders a note of a plan, which has only a code, paths and values, as a message. It also has the
 * helpers for such messages. Each {@code ...Advice} method returns the end of a sentence, such as
 * "run: ...". <em>Related</em> paths are those that the note refers to, such as a missing mount.
 *
 * @param itemPath the path under which the note is listed
 * @param groupedItems the paths of all items that share this message, so that one suggested command
 *     repairs them all
 */
public record NoteRenderer(
    PlanReport.Operation operation,
    Suggester suggester,
    FullPath itemPath,
    List<FullPath> groupedItems,
    Note note) {

  public NoteRenderer(
      PlanReport.Operation operation, Suggester suggester, FullPath itemPath, Note note) {
    this(operation, suggester, itemPath, List.of(itemPath), note);
  }

  public NoteRenderer(PlanReport report, FullPath itemPath, Note note) {
    this(report.operation(), report.suggester(), itemPath, note);
  }

  public static String renderPlanNote(PlanReport report, Note notice) {
    return new NoteRenderer(report, new FullPath(""), notice).text();
  }

  public String text() {
    return switch (note.code()) {
      case SideEffect effect -> SideEffectTexts.message(effect, this);
      case OmissionReason omission -> OmissionTexts.message(omission, this);
      case ItemProblem problem -> ProblemTexts.message(problem, this);
      case PlanNotice notice -> NoticeTexts.message(notice, this);
      case SnapshotWarning _ -> TrustCheckTexts.warningText(note);
      case MergeSkipReason reason -> MergeSkipTexts.message(reason, this);
      case UnknownCode _ -> StoredMessage.quote(note.valueAt(0));
    };
  }

  /** Returns the text for the item's entry in a plan, without what the plan shows elsewhere. */
  public String rowText() {
    if (note.is(SideEffect.ONLY_FIELDS)) {
      // The row already lists the fields that change.
      return "keeps all other fields and the metadata";
    }
    // For kept credentials, the plan prints one command for all items.
    return note.saysCredentialsKept() ? "keeps its current " + unquotedValues() : text();
  }

  String recoverAdvice(Flag... flags) {
    return suggester.recoverItemsAdvice(groupedItems, flags);
  }

  String recoverRelatedAdvice(Flag... flags) {
    return suggester.recoverAdvice(
        command -> command.asRecoverOfSnapshotPaths(note.paths(), flags), flags);
  }

  /** Says how to recover the related paths in addition to the requested ones. */
  String includeRelatedAdvice() {
    return suggester.recoverAdvice(command -> command.including(note.paths()));
  }

  String copyKeyAdvice(String suffix) {
    return suggester.commandHasOtherTarget()
        ? "choose a new name with --to."
        : suggester
            .adjustedCommand(command -> command.asRecoverTo(itemPath, itemPath.append(suffix)))
            .map("run:"::concat)
            .orElse("run 'recover' for that key with --to NEW_PATH " + suggester.snapshotOption());
  }

  String vaultCommand(String subcommand, String arguments) {
    return suggester.commandRenderer().vaultLine(subcommand, arguments);
  }

  /**
   * Says how to move the mount at this item's path aside, and the original back. Returns nothing if
   * the original is outside the user's namespace, which {@code vault} can't name.
   */
  Optional<String> moveBackAdvice(FullPath currentPath) {
    if (!currentPath
        .text()
        .startsWith(FullPath.namespacePrefix(suggester.commandRenderer().namespace()))) {
      return Optional.empty();
    }
    String move = itemPath.text().matches("(.*/)?auth/.+/") ? "auth move" : "secrets move";
    // After an undo has moved a mount aside, that mount has the first of these names.
    String freeName =
        MovedAsideNames.findFreeName(
            itemPath.text().replaceFirst("/$", ""), name -> !currentPath.text().equals(name + "/"));
    String aside = suggester.quotedPath(new FullPath(freeName + "/"));
    return Optional.of(
        "To move it back anyway, run these commands. They revoke the leases and tokens of both mounts, and the other mount's clients must then use %s:%s%s"
            .formatted(
                aside,
                vaultCommand(move, quotedItemPath() + " " + aside),
                vaultCommand(move, suggester.quotedPath(currentPath) + " " + quotedItemPath())));
  }

  boolean isUndo() {
    return operation == PlanReport.Operation.UNDO;
  }

  String quotedItemPath() {
    return suggester().quotedPath(itemPath);
  }

  FullPath relatedPath() {
    return note.pathAt(0);
  }

  String quotedRelatedPath() {
    return suggester.quotedPath(relatedPath());
  }

  String quotedLastPath() {
    return suggester.quotedPath(note.lastPath());
  }

  String quotedPaths() {
    return note.paths().stream().map(suggester()::quotedPath).collect(Collectors.joining(", "));
  }

  String quotedValues() {
    return ShellText.quoteAndJoin(note.values());
  }

  String quotedFieldNames() {
    return ShellText.quoteAndJoin(note.values().stream().map(ApiFields::apiNameOf).toList());
  }

  String firstTenValues() {
    return InputProblems.joinFirstTen(note.values().stream().map(ShellText::quote).toList(), ", ");
  }

  String firstTenPaths() {
    return InputProblems.joinFirstTen(
        note.paths().stream().map(suggester::quotedPath).toList(), ", ");
  }

  /** Returns ":" and a command if one works, or else ".". Vault renames identities only by ID. */
  String renameIdentityAdvice() {
    Optional<IdentityPath> identityPath = IdentityPath.parseNamePath(itemPath.text());
    if (identityPath.isEmpty()
        || groupedItems.size() != 1
        || !UrlPaths.worksInVaultCli(itemPath.text())) {
      return ".";
    }
    IdentityPath identity = identityPath.get();
    String readIdCommand = vaultCommand("read -field=id", quotedItemPath()).strip();
    String idPathPrefix =
        suggester.quotedPath(new FullPath(identity.mountPath() + identity.kind() + "/id/"));
    String nameArgument = ShellText.quote("name=" + identity.name().orElseThrow() + "-new");
    String arguments = "%s\"$(%s)\" %s".formatted(idPathPrefix, readIdCommand, nameArgument);
    return ":" + vaultCommand("write", arguments);
  }

  /** Not for the cluster's values: without quotes, they could pass for part of the message. */
  String unquotedValues() {
    return TerminalText.escapeLine(String.join(", ", note.values()));
  }

  String quotedValue(int index) {
    return ShellText.quote(note.valueAt(index));
  }

  String countAt(int index, String noun) {
    return Amounts.pluralize(note.numberAt(index), noun);
  }
}
