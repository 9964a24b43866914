package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.plan.Line;
import vaultsnapshot.cli.plan.PlanMacs;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.ResultRenderer;
import vaultsnapshot.cli.plan.SavedPlan;
import vaultsnapshot.cli.plan.SavedPlanCheck;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.RunResult.Status;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Takes a plan of {@code recover} or {@code undo} to its result: limits it to a saved plan, shows
 * it, asks, and writes.
 *
 * @param hasYes whether {@code --yes} was given
 */
record PlanDialog(
    ClusterAccess access,
    PlanOptions options,
    PauseOptions pauseOptions,
    boolean hasYes,
    Optional<SavedPlan> saved,
    RunRecord runRecord) {

  CommandContext context() {
    return access.context();
  }

  /** Returns whether somebody can review another plan, and so save entering the keys again. */
  boolean isInteractive() {
    return context().terminal() && !options.dryRun() && !hasYes && saved.isEmpty();
  }

  /**
   * Fails early, before the user enters any key, if this is the wrong cluster or it is still
   * paused.
   */
  PlanReport.Cluster checkCluster() throws IOException, InterruptedException {
    PlanReport.Cluster cluster = access.describe();
    if (saved.isPresent()) {
      saved.get().requireCluster(cluster);
    }
    ClientPause.requireNone(access.api().in(""));
    pauseOptions.checkConfirmation(access);
    return cluster;
  }

  /** For a dry run, the result says whether the real run would be complete. */
  RunResult run(PreparedRun planned) throws IOException, InterruptedException {
    if (saved.isEmpty()) {
      return askAndWrite(new PlanReview(this, planned, List.of()));
    }
    saved.get().requireSnapshots(planned.report(Optional.empty()).snapshots());
    SavedPlanCheck check = new SavedPlanCheck(saved.get());
    Set<FullPath> unlisted = check.findUnlisted(planned.plan());
    PreparedRun limited = unlisted.isEmpty() ? planned : planned.withholding(unlisted);
    PlanReport report = limited.report(Optional.empty());
    List<Skip> outdated =
        check.findOutdated(
            planned.plan(),
            limited.plan(),
            planned.comparedPaths(),
            new PlanMacs(limited.source().keyring(), report, limited.request())::of);
    if (!outdated.isEmpty()) {
      runRecord.planned(report);
      return finish(report, new RunResult(Status.OUT_OF_DATE, List.of(), outdated, List.of()));
    }
    if (!Set.copyOf(saved.get().excluded())
        .containsAll(unlisted.stream().map(FullPath::text).toList())) {
      context()
          .note(
              "Some items differ from the snapshot but aren't in the saved plan. They won't be changed, and are listed as excluded.");
    }
    saved.get().excluded().forEach(path -> unlisted.add(new FullPath(path)));
    return askAndWrite(new PlanReview(this, limited, unlisted));
  }

  private RunResult askAndWrite(PlanReview review) throws IOException, InterruptedException {
    review.show();
    if (options.dryRun()) {
      return endDryRun(review);
    }
    if (!review.approve()) {
      return finish(review.report(), RunResult.of(Status.CANCELLED));
    }
    if (!review.run().plan().canApply()) {
      return finish(review.report(), unwritten(review));
    }
    runRecord.start(access.api());
    RunResult result = review.run().apply(new PauseStep(access, pauseOptions, runRecord));
    // The commands that the result suggests depend on what differs now.
    PlanReport report =
        review.run().report(review.report().downtime()).excluding(review.report().excluded());
    runRecord.planned(report);
    return finish(report, result);
  }

  private static RunResult unwritten(PlanReview review) {
    return RunResult.of(List.of(), review.run().plan().skipped(), List.of());
  }

  private RunResult endDryRun(PlanReview review) throws IOException, InterruptedException {
    review.requireFeasiblePause();
    if (options.out().isPresent()) {
      review.save(options.out().get());
    }
    runRecord.endDryRun();
    context().print(options.out().isPresent() ? "Nothing was changed." : CommandContext.DRY_RUN);
    RunResult result = unwritten(review);
    if (result.status() != Status.COMPLETE) {
      context()
          .fail(
              "Applying this plan would leave problems unresolved: %s."
                  .formatted(
                      String.join(
                          ", ", ResultRenderer.countFailures(review.run().plan().failures()))));
    }
    return result;
  }

  RunResult finish(PlanReport report, RunResult result) {
    runRecord.finish(result);
    Layout.Streams layouts = context().layouts();
    ResultRenderer renderer =
        new ResultRenderer(report, result, layouts.out(), options.listsAll(context()));
    Line.print(renderer.summary(), context().out(), layouts.out());
    Line.print(renderer.failures(), context().err(), layouts.err());
    return result;
  }
}
