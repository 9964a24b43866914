package vaultsnapshot.cli.recover;

import java.util.Optional;
import vaultsnapshot.cli.approval.Answer;
import vaultsnapshot.cli.approval.ApprovalPrompt;
import vaultsnapshot.cli.recover.RecoverSession.PlanWithResult;
import vaultsnapshot.recovery.recover.RequestedSecret;

/**
 * The plan that a {@link SnapshotWalk} has reached, and what the walk knows about it.
 *
 * @param secret the KV secret, if the request names only one
 * @param hasNoOlderPlan whether {@code [o]lder} has searched all older snapshots in vain
 */
record WalkPosition(
    PlanFromSnapshot plan,
    Optional<RequestedSecret> secret,
    SearchFindings findings,
    RepeatedEditHints repeatedEditHints,
    boolean hasNoOlderPlan,
    Stage stage) {

  sealed interface Stage {}

  record Unseen() implements Stage {}

  /** The user has chosen {@code [o]lder} instead. */
  record Skipped(Answer.SearchOlder answer) implements Stage {}

  /** The plan is empty and hasn't been shown. It will be, unless a search finds another. */
  record Postponed(PlanWithResult planWithResult, ApprovalPrompt prompt) implements Stage {}

  record Ended(PlanWithResult planWithResult) implements Stage {}

  static WalkPosition of(PlanFromSnapshot plan) {
    return new WalkPosition(
        plan,
        Optional.empty(),
        SearchFindings.NONE,
        RepeatedEditHints.NONE,
        /* hasNoOlderPlan= */ false,
        new Unseen());
  }

  PlanWithResult planWithResult() {
    return switch (stage) {
      case Postponed postponed -> postponed.planWithResult();
      case Ended ended -> ended.planWithResult();
      case Unseen _, Skipped _ -> throw new IllegalStateException("The plan has no result yet");
    };
  }

  WalkPosition withStage(Stage newStage) {
    return new WalkPosition(plan, secret, findings, repeatedEditHints, hasNoOlderPlan, newStage);
  }

  /** Replaces the plan with another from the same snapshot. */
  WalkPosition withPlan(PlanFromSnapshot newPlan) {
    return new WalkPosition(newPlan, secret, findings, repeatedEditHints, hasNoOlderPlan, stage);
  }

  WalkPosition withSecret(Optional<RequestedSecret> newSecret) {
    return new WalkPosition(plan, newSecret, findings, repeatedEditHints, hasNoOlderPlan, stage);
  }

  WalkPosition withFindings(SearchFindings newFindings) {
    return new WalkPosition(plan, secret, newFindings, repeatedEditHints, hasNoOlderPlan, stage);
  }

  WalkPosition withRepeatedEditHints(RepeatedEditHints hints) {
    return new WalkPosition(plan, secret, findings, hints, hasNoOlderPlan, stage);
  }

  WalkPosition withNoOlderPlan() {
    return new WalkPosition(plan, secret, findings, repeatedEditHints, true, stage);
  }
}
