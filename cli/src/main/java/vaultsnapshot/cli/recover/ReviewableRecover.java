package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.approval.PauseOptions;
import vaultsnapshot.cli.approval.ReviewableRun;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.Suggestions;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.trust.PlanWarnings;

/** A plan of {@code recover} as the CLI shows and confirms it. */
record ReviewableRecover(Inputs inputs, PlannedRecover plannedRun) implements ReviewableRun {

  /**
   * What a plan's report and confirmation need besides the plan itself.
   *
   * @param hasHistory whether the user is on a terminal and the S3 bucket has other snapshots, so
   *     that advice can suggest picking an interval with {@code undo}
   * @param hints advice about the plan's changes, which a plan without changes omits
   */
  record Inputs(
      CliClusterConnection access,
      PlanReport.Cluster target,
      TemporarySnapshot file,
      PlanWarnings warnings,
      Instant takenAt,
      Optional<String> clusterName,
      boolean hasHistory,
      SkippedPlans skippedPlans,
      LaterEditHints laterEdits,
      List<Hint> hints) {}

  @Override
  public PlanReport report(Optional<PlanReport.Downtime> downtime) {
    TemporarySnapshot file = inputs.file();
    return new PlanReport(
            PlanReport.Operation.RECOVER,
            inputs.target(),
            inputs.clusterName(),
            List.of(new PlanReport.Snapshot(file.location(), file.sha256(), inputs.takenAt())),
            TimeWindow.UNLIMITED,
            inputs
                .warnings()
                .addTo(plan())
                .withNotices(
                    inputs.skippedPlans().noticesFor(plan(), file.location(), inputs.takenAt())),
            downtime,
            plannedRun.request().selection().exclusions().stream()
                .map(FullPath::new)
                .sorted()
                .toList(),
            Suggestions.of(
                inputs.access().commandRenderer(),
                SuggestedRecover.of(
                    RecoverArguments.of(plannedRun.recoveryPlan().request()),
                    file.location(),
                    plannedRun.leftOut().all()),
                List.of(),
                inputs.hasHistory()))
        .withAddedHints(plan().canApply() ? inputs.hints() : List.of())
        .withAddedHints(
            inputs
                .laterEdits()
                .hintsFor(plan(), file.location(), inputs.access().commandRenderer()));
  }

  @Override
  public JsonObject argumentsJson() {
    return RecordJson.toObject(RecoverArguments.of(plannedRun.request()));
  }

  @Override
  public Confirmations approval(PauseOptions options) throws IOException, InterruptedException {
    // Items that Vault's API could write need a "yes", even if this plan writes them during the
    // pause. The questions then don't depend on how an item is written.
    boolean needsYes = plannedRun.recoveryPlan().hasApiItems() || plannedRun.assumesOverwrite();
    if (plannedRun.recoveryPlan().hasRecordItems()) {
      return new Confirmations(needsYes, Optional.of(plannedRun.readTargetCluster()));
    }
    if (needsYes) {
      return new Confirmations(true, Optional.empty());
    }
    // The plan has only follow-up repairs, such as those left by an interrupted pause. Accept
    // --confirm in place of a "yes", because a script that repeats that run passes only --confirm.
    return options.confirmedHost().isPresent()
        ? new Confirmations(false, Optional.of(TargetCluster.read(inputs.access().logIn())))
        : new Confirmations(true, Optional.empty());
  }

  @Override
  public Optional<TemporarySnapshot> sourceSnapshotFile() {
    return Optional.of(inputs.file());
  }

  @Override
  public ReviewableRun replanWithout(DroppedPaths paths) throws IOException, InterruptedException {
    return new ReviewableRecover(inputs, plannedRun.replanWithout(paths));
  }

  @Override
  public ReviewableRun excluding(FullPath path) throws IOException, InterruptedException {
    RecoverArguments.requireExclusionUnderPaths(
        plannedRun.request().selection().paths(), RequestedPath.of(path.text()));
    return new ReviewableRecover(inputs, plannedRun.replanExcluding(path));
  }
}
