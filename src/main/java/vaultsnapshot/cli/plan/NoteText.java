package vaultsnapshot.cli.plan;

import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.cli.plan.SuggestedCommand.Flag;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Puts a note into words. The other methods return its arguments, quoted for the terminal.
 *
 * @param item the path that the note is listed under
 * @param peers all paths that share this text, so that one command repairs them
 */
public record NoteText(
    PlanReport.Operation operation,
    Suggestions suggest,
    FullPath item,
    List<FullPath> peers,
    Note note) {
  public NoteText(PlanReport.Operation operation, Suggestions suggest, FullPath item, Note note) {
    this(operation, suggest, item, List.of(item), note);
  }

  public NoteText(PlanReport report, FullPath item, Note note) {
    this(report.operation(), report.suggestions(), item, note);
  }

  static String ofNotice(PlanReport report, Note notice) {
    return new NoteText(report, new FullPath(""), notice).text();
  }

  public String text() {
    return switch (note.code()) {
      case SideEffect effect -> SideEffectTexts.of(effect, this);
      case Omission omission -> OmissionTexts.of(omission, this);
      case Problem problem -> ProblemTexts.of(problem, this);
      case Notice notice -> NoticeTexts.of(notice, this);
      case MergeSkipReason reason -> ReasonTexts.of(reason, this);
    };
  }

  /** Returns the text for a plan's row. The plan has one command for all old credentials. */
  String inRow() {
    return note.keepsCredentials() ? "keeps its current " + unquoted() : text();
  }

  /** Ends a sentence with the way to recover the note's own items. */
  String recover(Flag... flags) {
    return suggest.recoverItems(peers, flags);
  }

  /** Like {@link #recover}, for the paths that the note refers to. */
  String recoverOthers(Flag... flags) {
    return suggest.recover(own -> own.recoverOnly(note.paths(), flags), flags);
  }

  /** Ends a sentence with the command that also recovers the paths that the note refers to. */
  String includingOthers() {
    return suggest.recover(own -> own.including(note.paths()));
  }

  /** Ends a sentence with the way to recover a transit key under another name. */
  String copy(String suffix) {
    return suggest.isCopy()
        ? "choose a new name with --to."
        : suggest
            .command(own -> own.copyTo(item, item.resolve(suffix)))
            .map("run:"::concat)
            .orElse("run 'recover' for that key with --to NEW_PATH " + suggest.snapshotOption());
  }

  String vault(String subcommand, String arguments) {
    return suggest.commands().vault(subcommand, arguments);
  }

  boolean isUndo() {
    return operation == PlanReport.Operation.UNDO;
  }

  String ownPath() {
    return suggest().path(item);
  }

  FullPath other() {
    return note.path(0);
  }

  String otherPath() {
    return suggest.path(other());
  }

  String lastPath() {
    return suggest.path(note.lastPath());
  }

  String paths() {
    return note.paths().stream().map(suggest()::path).collect(Collectors.joining(", "));
  }

  String values() {
    return SafeText.words(note.values());
  }

  /**
   * For values that never come from the cluster, such as the names of credentials in our own
   * tables.
   */
  String unquoted() {
    return Printable.line(String.join(", ", note.values()));
  }

  String value(int index) {
    return SafeText.word(note.text(index));
  }

  String count(int index, String noun) {
    return Amounts.count(note.number(index), noun);
  }
}
