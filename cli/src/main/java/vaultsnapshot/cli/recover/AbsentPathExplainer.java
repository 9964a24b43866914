package vaultsnapshot.cli.recover;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.NoteRenderer;
import vaultsnapshot.cli.plan.text.PlanTimes;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.RequestedPath;

/** Explains why a snapshot lacks some paths, before and after a search of older snapshots. */
final class AbsentPathExplainer {
  private static final int MAX_EXPLAINED_PATHS = 3;

  private final PlanExecution execution;
  private final CommandContext context;
  private final PlanReport report;
  private final boolean mayNeedNamespaceHint;

  // Each reason is printed once: by reportBeforeSearch, or else by a later explainOnce.
  private boolean hasReportedBeforeSearch;
  private boolean hasExplainedAll;

  AbsentPathExplainer(PlanExecution execution, PlanReport report, boolean hasNamespaces) {
    this.execution = execution;
    this.context = execution.context();
    this.report = report;
    // If only fields are missing, the secret was found, so its namespace is right.
    this.mayNeedNamespaceHint =
        hasNamespaces
            && report.plan().skipped().stream()
                .noneMatch(skip -> skip.hasReason(ItemProblem.FIELDS_NOT_IN_SNAPSHOT))
            && context.namespace().isEmpty();
  }

  /** The items were probably deleted, so on a terminal, typo hints wait until after the search. */
  void reportBeforeSearch(Collection<RequestedPath> paths) {
    if (!execution.promptPolicy().isOnTerminal()) {
      explainOnce(paths);
      return;
    }
    // A plan with matching items was printed, and has the absent paths and the snapshot's time.
    boolean isJustAbove = report.plan().changes().isEmpty() && report.plan().unchangedCount() > 0;
    if (!(context.outputMode().isCompact() && isJustAbove && hasNothingToExplain())) {
      printExplanations(note -> !note.isTypoHint(), _ -> true);
    }
    hasReportedBeforeSearch = true;
  }

  /** Includes hints about possible typos, and omits anything that was already printed. */
  void explainOnce(Collection<RequestedPath> paths) {
    if (hasExplainedAll || paths.isEmpty()) {
      return;
    }
    Set<String> requestedPaths =
        paths.stream().map(RequestedPath::path).collect(Collectors.toSet());
    printExplanations(
        note -> !hasReportedBeforeSearch || note.isTypoHint(),
        skip -> requestedPaths.contains(skip.path().text()));
    if (mayNeedNamespaceHint) {
      context.printStderr(
          "If the item is in a namespace, start the path with that namespace, or set VAULT_NAMESPACE.");
    }
    hasExplainedAll = true;
  }

  /** Returns whether, apart from possible typos, the only reason is "not in the snapshot". */
  boolean hasNothingToExplain() {
    return report.plan().skipped().stream()
        .flatMap(skip -> skip.reasons().stream())
        .allMatch(note -> note.isTypoHint() || note.is(ItemProblem.NOT_IN_SNAPSHOT));
  }

  private void printExplanations(Predicate<Note> noteFilter, Predicate<Skip> skipFilter) {
    List<String> texts =
        report
            .plan()
            .skipsIn(Skip.Category.ABSENT)
            .filter(skipFilter)
            .map(skip ->
                skip.reasons().stream()
                    .filter(noteFilter)
                    .map(note -> new NoteRenderer(report, skip.path(), note).text())
                    .collect(Collectors.joining("\n")))
            .filter(text -> !text.isEmpty())
            .toList();
    boolean showsFullLists = execution.options().showsFullLists(context);
    List<String> shownTexts =
        showsFullLists ? texts : new ListLimit(MAX_EXPLAINED_PATHS).shorten(texts);
    shownTexts.forEach(context::printStderr);

    // If backups have stopped, the newest snapshot can be older than the item.
    if (!texts.isEmpty() && !hasReportedBeforeSearch && execution.promptPolicy().isOnTerminal()) {
      Instant takenAt = report.snapshots().getFirst().takenAt();
      Instant now = context.clock().instant();
      context.printStderr(
          "This snapshot is from %s.".formatted(PlanTimes.formatWithAge(takenAt, now)));
    }
  }
}
