package vaultsnapshot.cli.recover;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.approval.Answer;
import vaultsnapshot.cli.approval.ApprovalPrompt;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.recover.SnapshotRecovery.Outcome;
import vaultsnapshot.recovery.recover.SingleSecret;

/**
 * The plan that a {@link SnapshotWalk} has reached, and what the walk knows about it.
 *
 * @param secret the KV secret, if the request names only one
 * @param changeTimeHints when the change was made that the plan reverts, if a search has narrowed
 *     that down
 * @param hasNoOlderPlan whether {@code [o]lder} has searched all older snapshots without finding
 *     another plan
 */
record PlanInReview(
    SnapshotPlan plan,
    Optional<SingleSecret> secret,
    List<Hint> changeTimeHints,
    LaterEditHints laterEdits,
    boolean hasNoOlderPlan,
    Stage stage) {

  /** How far the user has got with the plan. */
  sealed interface Stage {}

  record Unseen() implements Stage {}

  /** The user has chosen {@code [o]lder} instead. */
  record Skipped(Answer.OlderSearch answer) implements Stage {}

  /** The plan is empty and hasn't been shown. It will be, unless a search finds another. */
  record Postponed(Outcome outcome, ApprovalPrompt prompt) implements Stage {}

  record Ended(Outcome outcome) implements Stage {}

  static PlanInReview of(SnapshotPlan plan) {
    return new PlanInReview(
        plan,
        Optional.empty(),
        List.of(),
        LaterEditHints.NONE,
        /* hasNoOlderPlan= */ false,
        new Unseen());
  }

  Outcome outcome() {
    return switch (stage) {
      case Postponed postponed -> postponed.outcome();
      case Ended ended -> ended.outcome();
      case Unseen _, Skipped _ -> throw new IllegalStateException("The plan has no result yet");
    };
  }

  PlanInReview withStage(Stage newStage) {
    return new PlanInReview(plan, secret, changeTimeHints, laterEdits, hasNoOlderPlan, newStage);
  }

  /** Replaces the plan with another from the same snapshot. */
  PlanInReview withPlan(SnapshotPlan newPlan) {
    return new PlanInReview(newPlan, secret, changeTimeHints, laterEdits, hasNoOlderPlan, stage);
  }

  PlanInReview withSecret(Optional<SingleSecret> newSecret) {
    return new PlanInReview(plan, newSecret, changeTimeHints, laterEdits, hasNoOlderPlan, stage);
  }

  PlanInReview withChangeTimeHints(List<Hint> hints) {
    return new PlanInReview(plan, secret, hints, laterEdits, hasNoOlderPlan, stage);
  }

  PlanInReview withLaterEdits(LaterEditHints edits) {
    return new PlanInReview(plan, secret, changeTimeHints, edits, hasNoOlderPlan, stage);
  }

  PlanInReview asOldest() {
    return new PlanInReview(plan, secret, changeTimeHints, laterEdits, true, stage);
  }
}
