package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.Interaction.Question;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.pause.PauseReport;
import vaultsnapshot.cli.pause.RunRecorder;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.saved.SavedPlan;
import vaultsnapshot.cli.plan.text.ResultRenderer;
import vaultsnapshot.cli.revert.RevertRecorder;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.PollingClock;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.pause.PauseRunner;
import vaultsnapshot.recovery.pause.PauseWriter;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.RunResult.Status;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.recovery.saved.ApprovedPlan;
import vaultsnapshot.recovery.saved.RunLimitedToSavedPlan;
import vaultsnapshot.recovery.saved.SavedPlanCheck;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.vault.VaultVariables;

/**
 * Runs a plan of {@code recover} or {@code undo}: restricts it to the changes in the saved plan if
 * there is one, gets it approved through an {@link ApprovalPrompt}, applies it, and prints the
 * result.
 *
 * <p>A command first calls {@link #checkCluster}, and then one of these for each plan:
 *
 * <ul>
 *   <li>{@link #run}, which does all of the above.
 *   <li>{@link #promptFor} and {@link #reviewAndApply}, to add choices to the prompt in between.
 *   <li>{@link #showOnly}, for a plan that it is about to refuse.
 *   <li>{@link #withBackupAndHints}, its own question, and then {@link #applyWithoutSnapshot} or
 *       {@link #finish}, for a plan that has no {@link ReviewableRun}.
 * </ul>
 *
 * @param hints remarks about the command's arguments, which are printed with each plan and result
 */
public record PlanExecution(
    CliClusterConnection clusterAccess,
    PlanOptions options,
    PauseOptions pauseOptions,
    Interaction interaction,
    Optional<SavedPlan> savedPlan,
    RunRecorder runRecord,
    List<Hint> hints,
    BackupDecider backupDecider) {

  public PlanExecution(
      CliClusterConnection clusterAccess,
      PlanOptions options,
      PauseOptions pauseOptions,
      Interaction interaction,
      Optional<SavedPlan> savedPlan,
      RunRecorder runRecord,
      List<Hint> hints) {
    this(
        clusterAccess,
        options,
        pauseOptions,
        interaction,
        savedPlan,
        runRecord,
        hints,
        new BackupDecider(clusterAccess, options.skipsBackup()));
  }

  public CommandContext context() {
    return clusterAccess.context();
  }

  public boolean allows(Question question) {
    return interaction.allows(question);
  }

  public ApprovalPrompt promptFor(ReviewableRun reviewableRun)
      throws IOException, InterruptedException {
    return new ApprovalPrompt(this, reviewableRun, /* excludedPaths= */ List.of());
  }

  /**
   * Checks and describes the running cluster. Fails early, before the user enters any unseal key,
   * if the cluster doesn't match the saved plan or {@code --confirm}, or if another run has paused
   * it.
   *
   * @param revertsRun whether the command is from a revert.txt
   */
  public PlanReport.Cluster checkCluster(boolean revertsRun)
      throws IOException, InterruptedException {
    PlanReport.Cluster cluster = clusterAccess.describeCluster();
    // Up to version 0.11, revert.txt set only VAULT_NAMESPACE, which can conflict with the shell's
    // BAO_NAMESPACE. Those commands must keep working.
    if (!revertsRun) {
      requireOneNamespace();
    }
    if (savedPlan.isPresent()) {
      savedPlan.get().requireCluster(cluster);
    }
    if (shouldCheckForPause()) {
      ClientPause.requireNotPaused(clusterAccess.api().inNamespace(""));
    }
    pauseOptions.requireMatchingHost(clusterAccess);
    return cluster;
  }

  private void requireOneNamespace() throws IOException, InterruptedException {
    if (VaultVariables.hasNamespaceConflict(context().environment())
        && clusterAccess.api().isOpenBao()) {
      throw new InvalidInputException(
          "VAULT_NAMESPACE and BAO_NAMESPACE are different, so this command would write to another namespace than bao shows. Unset the wrong variable. Nothing was changed.");
    }
  }

  /**
   * {@code recover} skips the check if the token's uses may be limited. A paused cluster rejects
   * its next request anyway, only with a less clear error.
   */
  private boolean shouldCheckForPause() throws IOException, InterruptedException {
    return runRecord.operation() == PlanReport.Operation.UNDO
        || !backupDecider.tokenMayRunOutOfUses();
  }

  /**
   * Shows a plan, gets it approved and applies it. With {@code --plan}, only the changes that the
   * saved plan lists are applied. For a dry run, the result says whether the real run would be
   * complete.
   */
  public RunResult run(ReviewableRun reviewableRun) throws IOException, InterruptedException {
    if (savedPlan.isPresent()) {
      return runSavedPlan(savedPlan.get(), reviewableRun);
    }
    return resultOf(reviewAndApply(promptFor(reviewableRun)));
  }

  private RunResult runSavedPlan(SavedPlan savedPlan, ReviewableRun reviewableRun)
      throws IOException, InterruptedException {
    PlanReport freshReport = reviewableRun.report(/* downtime= */ Optional.empty());
    savedPlan.requireSnapshots(freshReport.snapshots());
    ApprovedPlan approved = savedPlan.approvedPlan();
    boolean isUndo = freshReport.operation() == PlanReport.Operation.UNDO;
    SavedPlanCheck check = new SavedPlanCheck(approved, reviewableRun.macs(freshReport), isUndo);
    RunLimitedToSavedPlan<ReviewableRun> limitedRun =
        RunLimitedToSavedPlan.of(reviewableRun, check);

    if (!limitedRun.outdatedReasons().isEmpty()) {
      PlanReport report = limitedRun.run().report(/* downtime= */ Optional.empty());
      runRecord.recordPlan(report);
      return finish(
          report,
          new RunResult(Status.OUT_OF_DATE, List.of(), limitedRun.outdatedReasons(), List.of()));
    }
    if (!limitedRun.unlistedPaths().isEmpty()) {
      context()
          .inform(
              "Some items differ from the snapshot but aren't in the saved plan. They won't be changed, and are listed as excluded.");
    }
    Set<FullPath> excludedPaths = new HashSet<>(limitedRun.unlistedPaths());
    excludedPaths.addAll(approved.excludedPaths());
    ApprovalPrompt prompt = new ApprovalPrompt(this, limitedRun.run(), excludedPaths);
    return resultOf(reviewAndApply(prompt, limitedRun.unresolvedFailures()));
  }

  /** Returns the result of a review whose prompt had no choice that asks for another plan. */
  private static RunResult resultOf(ReviewOutcome review) {
    return switch (review) {
      case ReviewOutcome.Ended ended -> ended.result();
      case Answer.OtherPlan _ -> throw new IllegalStateException("No other plan was offered");
    };
  }

  /** Shows the prompt's plan, and applies it if it is approved. Ignores any saved plan. */
  public ReviewOutcome reviewAndApply(ApprovalPrompt prompt)
      throws IOException, InterruptedException {
    return reviewAndApply(prompt, /* unresolvedFailures= */ List.of());
  }

  /**
   * Also adds {@code unresolvedFailures} to the result: the saved plan's failures that could be
   * repaired now, but aren't, because the saved plan doesn't approve that change.
   */
  private ReviewOutcome reviewAndApply(ApprovalPrompt prompt, List<Skip> unresolvedFailures)
      throws IOException, InterruptedException {
    prompt.show();
    if (interaction.isDryRun()) {
      return new ReviewOutcome.Ended(endDryRun(prompt, unresolvedFailures));
    }
    // Read this before the prompt, where excluding paths can leave a plan that asks nothing.
    boolean isOnTerminal = prompt.asksOnTerminal();
    return switch (prompt.askForApproval()) {
      case Answer.OtherPlan otherPlan -> otherPlan;
      case Answer.Simple.YES ->
          new ReviewOutcome.Ended(applyApproved(prompt, unresolvedFailures, isOnTerminal));
      case Answer.Simple _ ->
          new ReviewOutcome.Ended(finish(prompt.report(), RunResult.of(Status.CANCELLED)));
    };
  }

  /** Shows a plan without asking or applying it. Its status in the JSON remains "not started". */
  public void showOnly(ReviewableRun reviewableRun) throws IOException, InterruptedException {
    promptFor(reviewableRun).show();
  }

  private RunResult applyApproved(
      ApprovalPrompt prompt, List<Skip> unresolvedFailures, boolean isOnTerminal)
      throws IOException, InterruptedException {
    ReviewableRun run = prompt.reviewableRun();
    PlanReport report = prompt.report();
    if (!run.plan().canApply()) {
      return finish(report, resultWithoutWrites(run, unresolvedFailures));
    }

    RevertRecorder recorder = recorderFor(report, mountsOfSource(run));
    // The user can still cancel if the backup fails, so record the start only after this.
    boolean shouldProceed = recorder.begin(/* mayAsk= */ isOnTerminal);
    if (!shouldProceed) {
      return finish(report, RunResult.of(Status.CANCELLED));
    }

    runRecord.recordStart(backupDecider.readTokenStatus());
    RunResult result = write(run, report, recorder).withRemaining(unresolvedFailures);

    // Rebuild the report after the writes, because the commands that the result suggests depend on
    // which paths still differ.
    PlanReport reportAfterWrites = run.report(report.downtime()).excluding(report.excludedPaths());
    runRecord.recordPlan(reportAfterWrites);
    return finish(reportAfterWrites, result);
  }

  private static Optional<SnapshotMounts> mountsOfSource(ReviewableRun run) throws IOException {
    Optional<OpenSnapshot> source = run.plannedRun().findSourceSnapshot();
    return source.isPresent() ? Optional.of(new SnapshotMounts(source.get())) : Optional.empty();
  }

  public PlanReport withBackupAndHints(PlanReport report) throws IOException, InterruptedException {
    return report.withBackupDecision(backupDecider.decideFor(report.plan())).withAddedHints(hints);
  }

  /**
   * Applies a plan that needs no decrypted snapshot, and that the user has approved on a terminal.
   * Such a plan has no pause and no {@code --json}, so its JSON record is neither saved nor
   * printed, and isn't started here.
   */
  public RunResult applyWithoutSnapshot(WritePlan writes, PlanReport report)
      throws IOException, InterruptedException {
    RevertRecorder recorder = recorderFor(report, /* source= */ Optional.empty());
    PlanRunner runner = new PlanRunner(writes, PollingClock.REAL_TIME, _ -> {});
    boolean shouldProceed = recorder.begin(/* mayAsk= */ true);
    if (!shouldProceed) {
      return finish(report, RunResult.of(Status.CANCELLED));
    }
    return finish(report, recorder.apply(runner, () -> runner.run(PauseWriter.NONE)));
  }

  private RevertRecorder recorderFor(PlanReport report, Optional<SnapshotMounts> source) {
    return new RevertRecorder(
        context(),
        clusterAccess,
        report,
        source,
        runRecord,
        /* mayWriteFiles= */ !options.skipsBackup());
  }

  /** If an error or Ctrl-C stops the writes, this prints what was written so far, and throws. */
  private RunResult write(ReviewableRun run, PlanReport report, RevertRecorder recorder)
      throws IOException, InterruptedException {
    Optional<PausePlan> pausePlan = run.plannedRun().planPauseOnce();
    Optional<PauseReport> pauseReport =
        pausePlan.map(plan -> new PauseReport(context(), plan, runRecord));
    PauseWriter pause =
        pausePlan.isPresent()
            ? pauseRunner(pausePlan.get(), pauseReport.orElseThrow(), recorder)
            : PauseWriter.NONE;
    // Planning needs this snapshot, so its disk space can't be freed any earlier.
    run.plannedRun().deleteTemporarySnapshot();
    PlanRunner runner = runnerWithProgress(run);
    runRecord.trackWritesOf(runner);

    try {
      RunResult writeResult = recorder.apply(runner, () -> runAndEndProgress(runner, pause, run));
      RunResult result = run.finalResult(writeResult);
      if (runner.result().status() != Status.COMPLETE) {
        pauseReport.ifPresent(PauseReport::printPendingRestoreAdvice);
      }
      return result;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      pauseReport.ifPresent(PauseReport::printPendingRestoreAdvice);
      finish(report, runner.result().asUnfinished());
      if (!runRecord.hasSentWrites()) {
        context().inform(RestoreStageTexts.describeEffect(RestoreEffect.UNCHANGED));
      }
      throw failure;
    }
  }

  private static PlanRunner runnerWithProgress(ReviewableRun run)
      throws IOException, InterruptedException {
    return new PlanRunner(
        run.plannedRun().writePlan(),
        PollingClock.REAL_TIME,
        run.sourceSnapshotFile()
            .map(file ->
                file.progress().countEntries("Writing", Optional.of(run.plan().changes().size())))
            .orElse(_ -> {}));
  }

  /** Ends the progress line even after a failure, before the recorder prints how to revert. */
  private static RunResult runAndEndProgress(
      PlanRunner runner, PauseWriter pause, ReviewableRun run)
      throws IOException, InterruptedException {
    try {
      return runner.run(pause);
    } finally {
      run.sourceSnapshotFile().ifPresent(file -> file.progress().clear());
    }
  }

  private PauseWriter pauseRunner(PausePlan plan, PauseReport report, RevertRecorder recorder) {
    return new PauseRunner(
        clusterAccess,
        pauseOptions.applyTo(plan),
        () -> report.createBackupFile(recorder::beginWithPauseBackup),
        report);
  }

  private static RunResult resultWithoutWrites(ReviewableRun run, List<Skip> unresolvedFailures) {
    return RunResult.of(List.of(), run.plan().skipped(), List.of())
        .withRemaining(unresolvedFailures);
  }

  private RunResult endDryRun(ApprovalPrompt prompt, List<Skip> unresolvedFailures)
      throws IOException, InterruptedException {
    prompt.requireFeasiblePause();
    Optional<Path> outFile = options.outFile();
    if (outFile.isPresent()) {
      prompt.save(outFile.get());
    }
    runRecord.endDryRun();
    context().print(outFile.isPresent() ? "Nothing was changed." : CommandContext.DRY_RUN_MESSAGE);

    RunResult result = resultWithoutWrites(prompt.reviewableRun(), unresolvedFailures);
    if (result.status() != Status.COMPLETE) {
      List<Skip> failures = result.remaining().stream().filter(Skip::isFailure).toList();
      String counts = String.join(", ", ResultRenderer.describeFailureCounts(failures));
      context()
          .printError("Applying this plan would leave problems unresolved: %s.".formatted(counts));
    }
    return result;
  }

  /**
   * Returns whether standard error should repeat the failures that the plan lists. A script may log
   * only one of the two streams, and {@code --json} prints no text plan.
   */
  private boolean shouldRepeatFailures() {
    return options.listsAll(context())
        && (options.hasJsonOption() || !context().layouts().shareDestination());
  }

  /** Records and prints how a plan ended, and returns that result. */
  public RunResult finish(PlanReport report, RunResult result) {
    runRecord.finish(result);
    Layout.Streams layouts = context().layouts();
    ResultRenderer renderer =
        new ResultRenderer(
            report,
            result,
            layouts.out(),
            options.listsAll(context()),
            runRecord.hasSentWrites(),
            shouldRepeatFailures(),
            context().outputMode());
    // The text plan has the hints too. Repeat them after writes, or if JSON has replaced that plan.
    if (runRecord.hasSentWrites() || options.hasJsonOption()) {
      hints.forEach(hint -> context().print(hint.text()));
    }
    context().printLines(renderer.summaryLines());
    Line.print(renderer.failureLines(), context().err(), layouts.err());
    return result;
  }
}
