package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.approval.PauseOptions;
import vaultsnapshot.cli.approval.ReviewableRun;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.trust.PlanWarnings;

/** A plan of {@code recover} as the CLI shows and confirms it. */
record ReviewableRecover(Inputs inputs, PlannedRecover planned) implements ReviewableRun {

  /**
   * The {@code findings} are about the plan's changes, so a plan without changes omits them.
   * Skipped plans are those left with {@code [o]lder}. A repeated edit is a second edit since the
   * snapshot.
   */
  record Inputs(
      CliClusterConnection connection,
      PlanReport.Cluster target,
      UnpackedSnapshot file,
      PlanWarnings warnings,
      Instant takenAt,
      Optional<String> clusterName,
      boolean canSuggestInteractiveUndo,
      SkippedPlanWarnings skippedPlanWarnings,
      RepeatedEditHints repeatedEditHints,
      SearchFindings findings) {}

  @Override
  public PlanReport report(Optional<PlanReport.Downtime> downtime) {
    String location = inputs.file().location();
    PlanReport.Snapshot snapshot =
        new PlanReport.Snapshot(location, inputs.file().sha256(), inputs.takenAt());
    Plan plan = inputs.findings().markMatchedPaths(inputs.warnings().addTo(plan()));
    List<Note> notices =
        inputs.skippedPlanWarnings().noticesFor(plan(), location, inputs.takenAt());
    Set<String> exclusions = planned.typedRequest().selection().exclusions();

    CommandRenderer commands = inputs.connection().commandRenderer();
    // Unlike the user's request, this one spells the paths as the snapshot does.
    RecoverArguments arguments = RecoverArguments.of(planned.details().normalizedRequest());
    SuggestedRecover command =
        SuggestedRecover.of(arguments, location, planned.droppedPaths().all());
    return new PlanReport(
            PlanReport.Operation.RECOVER,
            inputs.target(),
            inputs.clusterName(),
            List.of(snapshot),
            TimeWindow.UNLIMITED,
            plan.plusNotices(notices),
            downtime,
            exclusions.stream().map(FullPath::new).sorted().toList(),
            Suggester.of(
                commands,
                command,
                /* differingPaths= */ List.of(),
                inputs.canSuggestInteractiveUndo()))
        .withAddedHints(plan().canApply() ? inputs.findings().hints() : List.of())
        .withAddedHints(inputs.repeatedEditHints().hintsFor(plan(), location, commands));
  }

  @Override
  public JsonObject argumentsJson() {
    return JsonMapper.toObject(RecoverArguments.of(planned.typedRequest()));
  }

  @Override
  public Confirmations confirmations(PauseOptions options)
      throws IOException, InterruptedException {
    // Items that normally use the API need a "yes", and those that normally use a pause need the
    // host name (--confirm). That holds even if this run writes them the other way.
    boolean needsYes = planned.details().hasApiWritableItems() || planned.isOverwriteAssumed();
    if (planned.details().assignsItemsToPause()) {
      return new Confirmations(needsYes, planned.readTargetCluster().hostNames());
    }
    // A plan with neither has only follow-up steps, as after an interrupted pause. It needs a
    // "yes", but --confirm also does, because a script that repeats the pause passes only that.
    if (!needsYes && options.confirmedHost().isPresent()) {
      return new Confirmations(/* needsYes= */ false, inputs.connection().readReportedHostNames());
    }

    // With the wrong VAULT_ADDR, one cluster's users would get another's secrets. A --confirm was
    // already checked when the command started.
    if (planned.isFromOtherCluster() && options.confirmedHost().isEmpty()) {
      return new Confirmations(/* needsYes= */ true, inputs.connection().readHostNames());
    }
    return new Confirmations(/* needsYes= */ true, /* hostNames= */ List.of());
  }

  @Override
  public Optional<UnpackedSnapshot> sourceSnapshotFile() {
    return Optional.of(inputs.file());
  }

  @Override
  public ReviewableRun replanWithout(DroppedPaths paths) throws IOException, InterruptedException {
    return new ReviewableRecover(inputs, planned.replanWithout(paths));
  }

  @Override
  public ReviewableRun replanWithExclusion(FullPath path) throws IOException, InterruptedException {
    RecoverArguments.requireExclusionUnderPaths(
        planned.typedRequest().selection().paths(), RequestedPath.of(path.text()));
    return new ReviewableRecover(inputs, planned.replanWithExclusion(path));
  }
}
