package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.recover.RecoverDetails;
import vaultsnapshot.recovery.recover.SearchContext;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.search.PlanComparer;
import vaultsnapshot.recovery.trust.CheckResult;
import vaultsnapshot.recovery.trust.RecoverChecks;
import vaultsnapshot.recovery.trust.TrustCheck;

/**
 * Keeps a planned run with its decrypted snapshot, how that was selected, and its trust checks. The
 * run's {@code plan()} is what users review, and its {@code details()} guides the search.
 */
record PlanFromSnapshot(
    SnapshotWithFile source,
    SearchContext searchContext,
    RecoverChecks checks,
    PlannedRecover plannedRun)
    implements AutoCloseable {

  PlanFromSnapshot withPlannedRun(PlannedRecover newRun) {
    return new PlanFromSnapshot(source, searchContext, checks, newRun);
  }

  PlanComparer comparer() {
    return new PlanComparer(plannedRun);
  }

  String location() {
    return source.file().location();
  }

  /** Returns whether nothing changes or fails, and no moved mount waits for --overwrite. */
  boolean isEmpty() {
    return plannedRun.plan().changes().isEmpty()
        && plannedRun.plan().failures().isEmpty()
        && !plannedRun.plan().skipsMovingMountBack();
  }

  /** Returns whether items were found and all match, with no notice or doubt about the cluster. */
  boolean matchesCluster() {
    Plan plan = plannedRun.plan();
    return isEmpty()
        && plan.unchangedCount() > 0
        && plan.skipped().isEmpty()
        && plan.notices().isEmpty()
        && source.file().checkResults().resultOf(TrustCheck.CLUSTER_KEYS)
            != CheckResult.UNPROVEN_CLUSTER_ID;
  }

  /**
   * Returns whether the plan reverts edits, or would with {@code --overwrite}, so that an undo
   * could replace it. It can't with {@code --to}, chosen fields or another cluster's snapshot.
   */
  boolean canSuggestUndo() {
    Plan plan = plannedRun.plan();
    RecoverDetails details = plannedRun.details();
    if (details.selectedPaths().stream().anyMatch(RequestedPath::hasOtherTarget)
        || plannedRun.typedRequest().kvChoice().hasChosenFields()
        || plan.notices().stream().anyMatch(notice -> notice.is(SnapshotWarning.OTHER_CLUSTER))) {
      return false;
    }
    return details.refusesForLackOfOverwrite()
        || plan.changes().stream()
            .anyMatch(change -> change.action() == PlannedChange.Action.UPDATE);
  }

  List<Note> kvUpgradeNotices() {
    return plannedRun.plan().notices().stream()
        .filter(note -> note.is(PlanNotice.WAS_KV_V1))
        .toList();
  }

  /** Fails if the user chose only the missing fields, and the plan would now overwrite any. */
  void requireFieldsStillMissing() throws ExplainedException {
    if (!plannedRun.typedRequest().kvChoice().wantsAllMissingFields()) {
      return;
    }
    List<String> overwritten =
        plannedRun.plan().changes().stream()
            .flatMap(change -> FieldDiff.Edit.CHANGE.fieldNamesIn(change.fields()).stream())
            .toList();
    if (!overwritten.isEmpty()) {
      throw new ExplainedException(
          "These fields are no longer missing, and would be overwritten: %s. Someone may have repaired the secret, so read it before you run the command again."
              .formatted(TerminalText.escapeLine(String.join(", ", overwritten))));
    }
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
