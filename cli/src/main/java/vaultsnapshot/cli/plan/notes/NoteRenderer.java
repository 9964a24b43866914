package vaultsnapshot.cli.plan.notes;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.Suggestions;
import vaultsnapshot.cli.selection.TrustCheckTexts;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.cluster.UrlPaths;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.items.ApiFields;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/**
 * Renders a note of a plan, which has only a code, paths and values, as a message. It also has the
 * helpers for such messages. Each {@code ...Advice} method returns the end of a sentence, such as
 * "run: ...". <em>Related</em> paths are those that the note refers to, such as a missing mount.
 *
 * @param item the path under which the note is listed
 * @param itemsSharingMessage the paths of all items that share this message, so that one suggested
 *     command repairs them all
 */
public record NoteRenderer(
    PlanReport.Operation operation,
    Suggestions suggestions,
    FullPath item,
    List<FullPath> itemsSharingMessage,
    Note note) {

  public NoteRenderer(
      PlanReport.Operation operation, Suggestions suggestions, FullPath item, Note note) {
    this(operation, suggestions, item, List.of(item), note);
  }

  public NoteRenderer(PlanReport report, FullPath item, Note note) {
    this(report.operation(), report.suggestions(), item, note);
  }

  public static String renderNotice(PlanReport report, Note notice) {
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
    };
  }

  /** Leaves out the command for kept credentials, because the plan prints one for all items. */
  public String rowText() {
    if (note.is(SideEffect.ONLY_FIELDS)) {
      // The row already lists the fields that change.
      return "keeps all other fields and the metadata";
    }
    return note.keepsCredentials() ? "keeps its current " + unquotedValues() : text();
  }

  String recoverAdvice(Flag... flags) {
    return suggestions.recoverItemsAdvice(itemsSharingMessage, flags);
  }

  String recoverReferencedAdvice(Flag... flags) {
    return suggestions.recoverAdvice(
        command -> command.recoverSnapshotPaths(note.paths(), flags), flags);
  }

  /** Says how to recover the related paths in addition to the requested ones. */
  String includeReferencedAdvice() {
    return suggestions.recoverAdvice(command -> command.including(note.paths()));
  }

  String copyKeyAdvice(String suffix) {
    return suggestions.hasOtherTargetPath()
        ? "choose a new name with --to."
        : suggestions
            .renderDerivedCommand(command -> command.recoverTo(item, item.resolve(suffix)))
            .map("run:"::concat)
            .orElse(
                "run 'recover' for that key with --to NEW_PATH " + suggestions.snapshotOption());
  }

  String vaultCommand(String subcommand, String arguments) {
    return suggestions.commandRenderer().namespacedVaultLine(subcommand, arguments);
  }

  boolean isUndo() {
    return operation == PlanReport.Operation.UNDO;
  }

  String quotedItemPath() {
    return suggestions().quotedPath(item);
  }

  FullPath referencedPath() {
    return note.path(0);
  }

  String quotedReferencedPath() {
    return suggestions.quotedPath(referencedPath());
  }

  String quotedLastPath() {
    return suggestions.quotedPath(note.lastPath());
  }

  String quotedPaths() {
    return note.paths().stream().map(suggestions()::quotedPath).collect(Collectors.joining(", "));
  }

  String quotedValues() {
    return SafeText.quoteAndJoin(note.values());
  }

  String quotedFieldNames() {
    return SafeText.quoteAndJoin(
        note.values().stream().map(ApiFields::apiNameOfPlanField).toList());
  }

  String abbreviatedValues() {
    return InputProblems.joinFirstTen(note.values().stream().map(SafeText::quote).toList(), ", ");
  }

  String abbreviatedPaths() {
    return InputProblems.joinFirstTen(
        note.paths().stream().map(suggestions::quotedPath).toList(), ", ");
  }

  /** Ends a sentence, with a command if one works. Vault renames identities only by their ID. */
  String renameIdentityAdvice() {
    Optional<IdentityPath> identityPath = IdentityPath.parseIfByName(item.text());
    if (identityPath.isEmpty()
        || itemsSharingMessage.size() != 1
        || !UrlPaths.worksInCommand(item.text())) {
      return ".";
    }
    IdentityPath identity = identityPath.get();
    String readIdCommand = vaultCommand("read -field=id", quotedItemPath()).strip();
    String idPathPrefix =
        suggestions.quotedPath(new FullPath(identity.mountPath() + identity.kind() + "/id/"));
    String nameArgument = SafeText.quote("name=" + identity.name().orElseThrow() + "-new");
    String arguments = "%s\"$(%s)\" %s".formatted(idPathPrefix, readIdCommand, nameArgument);
    return ":" + vaultCommand("write", arguments);
  }

  /** Use only for values that can't come from the cluster, such as the CLI's own field names. */
  String unquotedValues() {
    return Printable.escapeLine(String.join(", ", note.values()));
  }

  String quotedValue(int index) {
    return SafeText.quote(note.valueAt(index));
  }

  String countWithNoun(int index, String noun) {
    return Amounts.count(note.number(index), noun);
  }
}
