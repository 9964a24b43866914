package vaultsnapshot.cli.plan.notes;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.Suggestions;
import vaultsnapshot.cli.selection.CheckTexts;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.cluster.UrlPaths;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.IdentityPath;
import vaultsnapshot.recovery.snapshot.items.ApiFields;

/**
 * Renders a note of a plan, which has only a code, paths and values, as a message. Also has helpers
 * for building such messages, which quote the note's paths and values for the terminal, or suggest
 * a command.
 *
 * @param item the path under which the note is listed
 * @param peers the paths of all items that share this message, so that one suggested command
 *     repairs them all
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

  public static String ofNotice(PlanReport report, Note notice) {
    return new NoteText(report, new FullPath(""), notice).text();
  }

  public String text() {
    return switch (note.code()) {
      case SideEffect effect -> SideEffectTexts.of(effect, this);
      case Omission omission -> OmissionTexts.of(omission, this);
      case Problem problem -> ProblemTexts.of(problem, this);
      case Notice notice -> NoticeTexts.of(notice, this);
      case SnapshotWarning _ -> CheckTexts.of(note);
      case MergeSkipReason reason -> ReasonTexts.of(reason, this);
    };
  }

  /**
   * Returns the message to show in an item's row of the plan. For an item that keeps its current
   * credentials, this omits the suggested command, because the plan prints one command for all such
   * items.
   */
  public String inRow() {
    if (note.is(SideEffect.ONLY_FIELDS)) {
      // The row already lists the fields that change.
      return "keeps all other fields and the metadata";
    }
    return note.keepsCredentials() ? "keeps its current " + unquoted() : text();
  }

  /**
   * Returns the end of a sentence of advice, such as "run: ...", that says how to recover the items
   * under which the note is listed.
   */
  String recover(Flag... flags) {
    return suggest.recoverItems(peers, flags);
  }

  /**
   * Returns the end of a sentence of advice that says how to recover the other paths that the note
   * refers to, such as a missing mount.
   */
  String recoverOthers(Flag... flags) {
    return suggest.recover(own -> own.recoverOnly(note.paths(), flags), flags);
  }

  /**
   * Returns the end of a sentence of advice that says how to recover the paths that the note refers
   * to, in addition to the paths that the user requested.
   */
  String includingOthers() {
    return suggest.recover(own -> own.including(note.paths()));
  }

  /**
   * Returns the end of a sentence of advice that says how to recover a transit key under its name
   * plus {@code suffix}.
   */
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

  /** Returns the values of a note that lists an item's fields. */
  String fields() {
    return SafeText.words(note.values().stream().map(ApiFields::spelling).toList());
  }

  String firstValues() {
    return Problems.firstOf(note.values().stream().map(SafeText::word).toList(), ", ");
  }

  String firstPaths() {
    return Problems.firstOf(note.paths().stream().map(suggest::path).toList(), ", ");
  }

  /**
   * Ends a sentence with the command that renames the note's entity or group, if there is one that
   * works. Vault renames them only by their ID.
   */
  String renameIdentity() {
    Optional<IdentityPath> named = IdentityPath.byName(item.text());
    if (named.isEmpty() || peers.size() != 1 || !UrlPaths.worksInCommand(item.text())) {
      return ".";
    }
    IdentityPath identity = named.get();
    String read = vault("read -field=id", ownPath()).strip();
    String byId = suggest.path(new FullPath(identity.mount() + identity.kind() + "/id/"));
    String name = SafeText.word("name=" + identity.name().orElseThrow() + "-new");
    return ":" + vault("write", "%s\"$(%s)\" %s".formatted(byId, read, name));
  }

  /**
   * Returns the note's values, separated by commas and without shell quoting. Use this only for
   * values that can't come from the cluster, such as the names of credential fields that the CLI
   * defines.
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
