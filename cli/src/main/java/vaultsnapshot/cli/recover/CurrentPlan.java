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
 * @param timeOfChange when the change was made that the plan reverts, if a search has narrowed that
 *     down
 * @param isOldest whether {@code [o]lder} has searched all older snapshots without finding another
 *     plan
 */
record CurrentPlan(
    SnapshotPlan plan,
    Optional<SingleSecret> secret,
    List<Hint> timeOfChange,
    LaterEdits laterEdits,
    boolean isOldest,
    Stage stage) {

  /** How far the user has got with the plan. */
  sealed interface Stage {}

  record Unseen() implements Stage {}

  /** The user has chosen {@code [o]lder} instead. */
  record Skipped(Answer.Older answer) implements Stage {}

  /** The plan is empty, and a question summarizes it. It is shown unless a search finds another. */
  record Postponed(Outcome outcome, ApprovalPrompt view) implements Stage {}

  record Ended(Outcome outcome) implements Stage {}

  static CurrentPlan of(SnapshotPlan plan) {
    return new CurrentPlan(plan, Optional.empty(), List.of(), LaterEdits.NONE, false, new Unseen());
  }

  Outcome outcome() {
    return switch (stage) {
      case Postponed postponed -> postponed.outcome();
      case Ended ended -> ended.outcome();
      case Unseen _, Skipped _ -> throw new IllegalStateException("The plan has no result yet");
    };
  }

  CurrentPlan at(Stage next) {
    return new CurrentPlan(plan, secret, timeOfChange, laterEdits, isOldest, next);
  }

  /** Replaces the plan with another from the same snapshot. */
  CurrentPlan withPlan(SnapshotPlan other) {
    return new CurrentPlan(other, secret, timeOfChange, laterEdits, isOldest, stage);
  }

  CurrentPlan withSecret(Optional<SingleSecret> named) {
    return new CurrentPlan(plan, named, timeOfChange, laterEdits, isOldest, stage);
  }

  CurrentPlan withTimeOfChange(List<Hint> time) {
    return new CurrentPlan(plan, secret, time, laterEdits, isOldest, stage);
  }

  CurrentPlan withLaterEdits(LaterEdits edits) {
    return new CurrentPlan(plan, secret, timeOfChange, edits, isOldest, stage);
  }

  CurrentPlan asOldest() {
    return new CurrentPlan(plan, secret, timeOfChange, laterEdits, true, stage);
  }
}
