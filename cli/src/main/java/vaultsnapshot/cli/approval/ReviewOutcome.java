package vaultsnapshot.cli.approval;

import vaultsnapshot.recovery.plan.RunResult;

/** What became of a plan that was shown: it has a result, or the user wants another plan. */
public sealed interface ReviewOutcome permits ReviewOutcome.Finished, Answer.OtherPlan {

  /** The plan was applied, declined, or only shown. Its result has been printed. */
  record Finished(RunResult result) implements ReviewOutcome {}
}
