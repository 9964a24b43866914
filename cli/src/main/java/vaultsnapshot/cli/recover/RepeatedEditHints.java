package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.search.RepeatedEdits;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Warns about items that were edited twice: between a plan's snapshot and the next one, and again
 * since. The plan reverts both edits, but the user may want to keep the second.
 */
record RepeatedEditHints(
    String snapshotLocation, String nextSnapshotLocation, RepeatedEdits repeatedEdits) {
  static final RepeatedEditHints NONE = new RepeatedEditHints("", "", RepeatedEdits.NONE);

  /**
   * Plans from the snapshot that directly follows {@code plan}'s. Items in both plans were edited
   * again. {@code newerPlan} lends its keyring, and can be from any newer snapshot that is open.
   */
  static RepeatedEditHints find(
      RecoverSession session,
      SnapshotHistory history,
      PlanFromSnapshot plan,
      PlanFromSnapshot newerPlan)
      throws IOException, InterruptedException {
    Optional<Entry> nextEntry =
        history.newerEntries(plan.location()).stream()
            .filter(entry -> !entry.isPreRestoreBackup())
            .findFirst();
    if (nextEntry.isEmpty() || !plan.canSuggestUndo()) {
      return NONE;
    }
    try {
      if (newerPlan.location().equals(nextEntry.get().location())) {
        return between(plan, newerPlan);
      }
      // The newer snapshot's keyring opens this one without another prompt.
      try (SnapshotWithFile snapshot =
          SnapshotWithFile.decrypt(
              UnpackedSnapshot.unpack(session.context(), history.snapshotOf(nextEntry.get())),
              file -> session.gate().openUncheckedForAdvice(file, newerPlan.source().snapshot()))) {
        PlannedRecover plannedRun = plan.plannedRun();
        return between(
            plan,
            session.makePlan(
                plannedRun.typedRequest(),
                plannedRun.droppedPaths(),
                snapshot,
                plan.searchContext()));
      }
    } catch (ExplainedException unreadable) {
      // The plan is still valid without this advice.
      return NONE;
    }
  }

  private static RepeatedEditHints between(PlanFromSnapshot plan, PlanFromSnapshot nextPlan)
      throws IOException, InterruptedException {
    return new RepeatedEditHints(
        plan.location(),
        nextPlan.location(),
        RepeatedEdits.between(plan.plannedRun(), nextPlan.plannedRun()));
  }

  List<Hint> hintsFor(Plan plan, String planLocation, CommandRenderer commands) {
    if (!planLocation.equals(snapshotLocation)) {
      return List.of();
    }
    return plan.changes().stream()
        .filter(change -> change.action() == PlannedChange.Action.UPDATE)
        .flatMap(change -> hintFor(change.path(), commands).stream())
        .toList();
  }

  private Optional<Hint> hintFor(FullPath item, CommandRenderer commands) {
    if (repeatedEdits.policiesEditedAgain().contains(item)) {
      return Optional.of(
          Hint.of(
              item,
              "This also reverts edits made after the next snapshot. To keep them, edit the policy by hand instead."));
    }
    return commands
        .render(
            SuggestedUndo.of(snapshotLocation, Optional.of(nextSnapshotLocation), List.of(item)))
        .filter(_ -> repeatedEdits.mergeableItems().contains(item))
        .map(command ->
            Hint.of(
                item,
                "This also reverts edits made after the next snapshot. An undo may keep those later edits, so consider running this instead:"
                    + command));
  }
}
