package vaultsnapshot.cli.recover;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.approval.Answer;
import vaultsnapshot.cli.approval.ApprovalPrompt;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.recover.RecoverSession.PlanWithResult;
import vaultsnapshot.recovery.recover.RequestedSecret;

/**
 * The plan that a {@link SnapshotWalk} has reached, and what the walk knows about it.
 *
 * @param secret the KV secret, if the request names only one
 * @param timeHints hints that date the change to be reverted, if a search has narrowed that down
 * @param hasNoOlderPlan whether {@code [o]lder} has searched all older snapshots in vain
 */
record PlanInReview(
    PlanFromSnapshot plan,
    Optional<RequestedSecret> secret,
    List<Hint> timeHints,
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

  static PlanInReview of(PlanFromSnapshot plan) {
    return new PlanInReview(
        plan,
        Optional.empty(),
        List.of(),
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

  PlanInReview withStage(Stage newStage) {
    return new PlanInReview(plan, secret, timeHints, repeatedEditHints, hasNoOlderPlan, newStage);
  }

  /** Replaces the plan with another from the same snapshot. */
  PlanInReview withPlan(PlanFromSnapshot newPlan) {
    return new PlanInReview(newPlan, secret, timeHints, repeatedEditHints, hasNoOlderPlan, stage);
  }

  PlanInReview withSecret(Optional<RequestedSecret> newSecret) {
    return new PlanInReview(plan, newSecret, timeHints, repeatedEditHints, hasNoOlderPlan, stage);
  }

  PlanInReview withTimeHints(List<Hint> hints) {
    return new PlanInReview(plan, secret, hints, repeatedEditHints, hasNoOlderPlan, stage);
  }

  PlanInReview withRepeatedEditHints(RepeatedEditHints hints) {
    return new PlanInReview(plan, secret, timeHints, hints, hasNoOlderPlan, stage);
  }

  PlanInReview withNoOlderPlan() {
    return new PlanInReview(plan, secret, timeHints, repeatedEditHints, true, stage);
  }
}
