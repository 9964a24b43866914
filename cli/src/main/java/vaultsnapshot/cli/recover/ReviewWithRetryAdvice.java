package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.stream.Stream;
import vaultsnapshot.cli.approval.ApprovalPrompt;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.approval.ReviewOutcome;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.NoteRenderer;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;

/**
 * Reviews and applies a plan that a search of older snapshots has found. If the run is incomplete,
 * it prints the command that retries it. Many errors say to run the command again, but as typed, it
 * would start at a newer snapshot, which can have the bad data.
 */
final class ReviewWithRetryAdvice {
  private ReviewWithRetryAdvice() {}

  static ReviewOutcome reviewAndApply(PlanExecution execution, ApprovalPrompt prompt)
      throws IOException, InterruptedException {
    boolean needsAdvice = true; // An exception needs the advice too.
    try {
      ReviewOutcome review = execution.reviewAndApply(prompt);
      needsAdvice =
          review instanceof ReviewOutcome.Finished(RunResult result) && needsRetry(prompt, result);
      return review;
    } finally {
      if (needsAdvice) {
        String advice = prompt.report().suggester().retryAdvice();
        execution
            .context()
            .printStderr("To retry with the snapshot that the search found, " + advice);
      }
    }
  }

  private static boolean needsRetry(ApprovalPrompt prompt, RunResult result) {
    return Stream.concat(
            prompt.reviewableRun().plan().skipped().stream(), result.unresolved().stream())
        .anyMatch(skip -> mayNeedRetry(skip) && !hasSuggestedCommand(skip, prompt.report()));
  }

  private static boolean mayNeedRetry(Skip skip) {
    return switch (skip.category()) {
      case BLOCKER, CONFLICT, FAILED -> true;
      case NEEDS_REPAIR, ABSENT, KEPT, OMITTED, ADDED, ADDED_ACCESS -> false;
    };
  }

  /** Returns whether the item's own message already has a command that names this snapshot. */
  private static boolean hasSuggestedCommand(Skip skip, PlanReport report) {
    Suggester suggester = report.suggester();
    return (skip.mountNeedsManualStep()
            && suggester.adjustedCommand(SuggestedCommand::tryRepeat).isPresent())
        || skip.reasons().stream()
            .map(note -> new NoteRenderer(report, skip.path(), note).text())
            .anyMatch(text -> text.contains(suggester.snapshotOption()));
  }
}
