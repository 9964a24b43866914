package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.PromptPolicy.Question;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.pause.PauseReporter;
import vaultsnapshot.cli.pause.RunRecorder;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.saved.SavedPlan;
import vaultsnapshot.cli.plan.text.EffectTexts;
import vaultsnapshot.cli.plan.text.ResultRenderer;
import vaultsnapshot.cli.revert.RevertibleWriter;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.gate.QuotaCheck;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.pause.PauseRunner;
import vaultsnapshot.recovery.pause.PauseWriter;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.RunResult.Status;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.saved.ApprovedPlan;
import vaultsnapshot.recovery.saved.RunLimitedToSavedPlan;
import vaultsnapshot.recovery.saved.SavedPlanCheck;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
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
 *   <li>{@link #execute}, which does all of the above.
 *   <li>{@link #promptFor} and {@link #reviewAndApply}, to add choices. They ignore a saved plan.
 *   <li>{@link #showOnly}, for a plan that it is about to refuse.
 *   <li>{@link #addBackupAndHints}, its own question, and then {@link #applyWithoutSnapshot} or
 *       {@link #recordAndPrint}, for a plan that has no {@link ReviewableRun}.
 * </ul>
 *
 * @param hints remarks about the command's arguments, which are printed with each plan and result
 */
public record PlanExecution(
    CliClusterConnection connection,
    PlanOptions options,
    PauseOptions pauseOptions,
    PromptPolicy promptPolicy,
    Optional<SavedPlan> savedPlan,
    RunRecorder runRecorder,
    List<Hint> hints,
    BackupDecider backupDecider) {

  public PlanExecution(
      CliClusterConnection connection,
      PlanOptions options,
      PauseOptions pauseOptions,
      PromptPolicy promptPolicy,
      Optional<SavedPlan> savedPlan,
      RunRecorder runRecorder,
      List<Hint> hints) {
    this(
        connection,
        options,
        pauseOptions,
        promptPolicy,
        savedPlan,
        runRecorder,
        hints,
        new BackupDecider(connection, options.skipsBackup()));
  }

  public CommandContext context() {
    return connection.context();
  }

  public boolean mayAsk(Question question) {
    return promptPolicy.mayAsk(question);
  }

  public ApprovalPrompt promptFor(ReviewableRun run) throws IOException, InterruptedException {
    return new ApprovalPrompt(this, run, /* excludedPaths= */ List.of());
  }

  /**
   * Checks and describes the running cluster. Fails before the user enters any unseal key if the
   * cluster doesn't match the saved plan or {@code --confirm}, or if another run has paused it.
   */
  public PlanReport.Cluster checkCluster() throws IOException, InterruptedException {
    PlanReport.Cluster cluster = connection.describeCluster();
    requireOneNamespace();
    if (savedPlan.isPresent()) {
      savedPlan.get().requireCluster(cluster);
    }
    if (shouldCheckQuotas()) {
      QuotaCheck.run(connection.api().inNamespace(""));
    }
    pauseOptions.requireMatchingHost(connection);
    return cluster;
  }

  private void requireOneNamespace() throws IOException, InterruptedException {
    if (VaultVariables.hasNamespaceConflict(context().environment())
        && connection.api().isOpenBao()) {
      throw new InvalidInputException(
          "VAULT_NAMESPACE and BAO_NAMESPACE are different, so this command would write to another namespace than bao shows. Unset the wrong variable.");
    }
  }

  /**
   * The check is a request, so {@code recover} skips it if the token's uses may be limited. A
   * paused cluster rejects its next request anyway, only with a less clear error.
   */
  private boolean shouldCheckQuotas() throws IOException, InterruptedException {
    return runRecorder.operation() == PlanReport.Operation.UNDO
        || !backupDecider.tokenMayHaveUseLimit();
  }

  /**
   * Shows a plan, gets it approved and applies it. With {@code --plan}, only the changes that the
   * saved plan lists are applied. For a dry run, the result says whether the real run would be
   * complete.
   */
  public RunResult execute(ReviewableRun run) throws IOException, InterruptedException {
    if (savedPlan.isPresent()) {
      return executeSavedPlan(savedPlan.get(), run);
    }
    return resultOf(reviewAndApply(promptFor(run)));
  }

  private RunResult executeSavedPlan(SavedPlan savedPlan, ReviewableRun run)
      throws IOException, InterruptedException {
    PlanReport freshReport = run.report(/* downtime= */ Optional.empty());
    savedPlan.requireSnapshots(freshReport.snapshots());
    ApprovedPlan approved = savedPlan.approvedPlan();
    SavedPlanCheck check = new SavedPlanCheck(approved, run.macs(freshReport));
    RunLimitedToSavedPlan<ReviewableRun> limited = RunLimitedToSavedPlan.of(run, check);

    if (!limited.outdatedReasons().isEmpty()) {
      PlanReport report = limited.limitedRun().report(/* downtime= */ Optional.empty());
      runRecorder.recordPlan(report);
      return recordAndPrint(
          report,
          new RunResult(Status.OUT_OF_DATE, List.of(), limited.outdatedReasons(), List.of()));
    }
    if (!limited.unlistedPaths().isEmpty()) {
      context()
          .printStderr(
              "Some items differ from the snapshot but aren't in the saved plan. They won't be changed, and are listed as excluded.");
    }
    Set<FullPath> excludedPaths = new HashSet<>(limited.unlistedPaths());
    excludedPaths.addAll(approved.excludedPaths());
    ApprovalPrompt prompt = new ApprovalPrompt(this, limited.limitedRun(), excludedPaths);
    return resultOf(reviewAndApply(prompt, limited.unresolvedFailures()));
  }

  /** Returns the result of a review whose prompt had no choice that asks for another plan. */
  private static RunResult resultOf(ReviewOutcome review) {
    return switch (review) {
      case ReviewOutcome.Finished finished -> finished.result();
      case Answer.OtherPlan _ -> throw new IllegalStateException("No other plan was offered");
    };
  }

  public ReviewOutcome reviewAndApply(ApprovalPrompt prompt)
      throws IOException, InterruptedException {
    return reviewAndApply(prompt, /* unresolved= */ List.of());
  }

  /**
   * Also adds {@code unresolved} to the result. These items had failed in the saved plan. They
   * could be written now, but the saved plan doesn't approve that.
   */
  private ReviewOutcome reviewAndApply(ApprovalPrompt prompt, List<Skip> unresolved)
      throws IOException, InterruptedException {
    prompt.show();
    if (promptPolicy.isDryRun()) {
      return new ReviewOutcome.Finished(endDryRun(prompt, unresolved));
    }
    // Read this before the prompt, where excluding paths can leave a plan that asks nothing.
    boolean isOnTerminal = prompt.asksOnTerminal();
    if (!isOnTerminal && savedPlan.isEmpty()) {
      requireNoUncheckedSnapshot(prompt.report());
    }
    return switch (prompt.askForApproval()) {
      case Answer.OtherPlan otherPlan -> otherPlan;
      case Answer.Simple.YES ->
          new ReviewOutcome.Finished(applyApproved(prompt, unresolved, isOnTerminal));
      case Answer.Simple _ ->
          new ReviewOutcome.Finished(
              recordAndPrint(prompt.report(), RunResult.of(Status.CANCELLED)));
    };
  }

  /**
   * Refuses a plan that nobody reviews, if no key vouches for its snapshot. Anyone who can write to
   * the bucket can edit a snapshot and claim a seal whose key is gone.
   */
  private void requireNoUncheckedSnapshot(PlanReport report) throws ExplainedException {
    Plan plan = report.plan();
    boolean isUnchecked =
        plan.notices().stream().anyMatch(note -> note.is(SnapshotWarning.SEAL_KEY_UNAVAILABLE));
    // The run that is being reverted took these snapshots itself.
    boolean usesRevertFiles =
        plan.notices().contains(PlanNotice.REVERTS_RUN.note())
            && report.snapshots().stream()
                .noneMatch(snapshot -> snapshot.location().startsWith("s3://"));
    if (isUnchecked && !usesRevertFiles && plan.canApply()) {
      throw new ExplainedException(
          "The snapshot can't be checked for tampering, so a person must review this plan. Confirm it at the prompt on a terminal, or save it with --out and apply it with --plan."
              + options
                  .typedCommand()
                  .retryText("To save it, run:", context(), "--out", "plan.json"));
    }
  }

  /** Shows a plan without asking or applying it. Its status in the JSON remains "not started". */
  public void showOnly(ReviewableRun run) throws IOException, InterruptedException {
    promptFor(run).show();
  }

  private RunResult applyApproved(
      ApprovalPrompt prompt, List<Skip> unresolved, boolean isOnTerminal)
      throws IOException, InterruptedException {
    ReviewableRun run = prompt.reviewableRun();
    PlanReport report = prompt.report();
    if (!run.plan().canApply()) {
      return recordAndPrint(report, resultWithoutWrites(run, unresolved));
    }

    RevertibleWriter writer = writerFor(report, mountsOfSource(run));
    // The user can still cancel if the backup fails, so record the start only after this.
    boolean shouldProceed =
        writer.prepareAndShouldProceed(() -> confirmsWithoutBackup(report, isOnTerminal));
    if (!shouldProceed) {
      return recordAndPrint(report, RunResult.of(Status.CANCELLED));
    }

    runRecorder.recordStart(backupDecider.readTokenStatus());
    RunResult result = write(run, report, writer).plusSkips(unresolved);

    // Rebuild the report after the writes, because the commands that the result suggests depend on
    // which paths still differ.
    PlanReport finalReport =
        run.report(report.downtime()).withAddedExclusions(report.excludedPaths());
    runRecorder.recordPlan(finalReport);
    return recordAndPrint(finalReport, result);
  }

  /**
   * The plan was approved with a backup, so only a person or {@code --no-backup} can waive it.
   *
   * @param mayAsk whether a person approved the plan on a terminal. A script has no answer for a
   *     further question
   */
  private boolean confirmsWithoutBackup(PlanReport report, boolean mayAsk)
      throws IOException, InterruptedException {
    if (!mayAsk) {
      throw new ExplainedException(
          "The plan needs its backup. Fix the error above, or add --no-backup."
              + options
                  .typedCommand()
                  .retryText("To write without a backup, run:", context(), "--no-backup"));
    }
    String address = TerminalText.escapeLine(report.cluster().address());
    return context().askYesOrNo("The plan changes %s. Apply without a backup?".formatted(address));
  }

  private static Optional<SnapshotMounts> mountsOfSource(ReviewableRun run) throws IOException {
    Optional<UnsealedSnapshot> source = run.planned().findSourceSnapshot();
    return source.isPresent() ? Optional.of(new SnapshotMounts(source.get())) : Optional.empty();
  }

  public PlanReport addBackupAndHints(PlanReport report) throws IOException, InterruptedException {
    return report.withBackupDecision(backupDecider.decideFor(report.plan())).withAddedHints(hints);
  }

  /**
   * Applies a plan that needs no decrypted snapshot, and that the user has approved on a terminal.
   * It skips {@link RunRecorder#recordStart}, because that JSON record is only saved for a pause or
   * printed for {@code --json}, and such a plan has neither.
   */
  public RunResult applyWithoutSnapshot(WritePlan writes, PlanReport report)
      throws IOException, InterruptedException {
    RevertibleWriter writer = writerFor(report, /* source= */ Optional.empty());
    PlanRunner runner =
        new PlanRunner(writes, PollTimer.REAL_TIME, connection.parallelism(), _ -> {});
    runRecorder.trackWritesOf(runner);
    boolean shouldProceed =
        writer.prepareAndShouldProceed(() -> confirmsWithoutBackup(report, /* mayAsk= */ true));
    if (!shouldProceed) {
      return recordAndPrint(report, RunResult.of(Status.CANCELLED));
    }
    return recordAndPrint(report, writer.runWrites(runner, () -> runner.run(PauseWriter.NONE)));
  }

  private RevertibleWriter writerFor(PlanReport report, Optional<SnapshotMounts> source) {
    return new RevertibleWriter(
        context(),
        connection,
        report,
        source,
        runRecorder,
        /* maySaveInstructions= */ !options.skipsBackup());
  }

  /** If an error or Ctrl-C stops the writes, this prints what was written so far, and throws. */
  private RunResult write(ReviewableRun run, PlanReport report, RevertibleWriter writer)
      throws IOException, InterruptedException {
    Optional<PausePlan> pausePlan = run.planned().preparePause();
    Optional<PauseReporter> pauseReporter =
        pausePlan.map(plan -> new PauseReporter(context(), plan, runRecorder));
    PauseWriter pauseWriter =
        pausePlan.isPresent()
            ? pauseRunner(pausePlan.get(), pauseReporter.orElseThrow(), writer)
            : PauseWriter.NONE;
    // Planning needs this snapshot, so its disk space can't be freed any earlier.
    run.planned().deleteTemporarySnapshot();
    PlanRunner runner = runnerWithProgress(run);
    runRecorder.trackWritesOf(runner);

    try {
      RunResult writeResult =
          writer.runWrites(runner, () -> runAndEndProgress(runner, pauseWriter, run));
      // The runner's result covers only the writes. The final one adds skipped items and checks.
      RunResult result = run.finalResult(writeResult);
      if (runner.result().status() != Status.COMPLETE) {
        pauseReporter.ifPresent(PauseReporter::printPendingRestoreAdvice);
      }
      return result;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      pauseReporter.ifPresent(PauseReporter::printPendingRestoreAdvice);
      recordAndPrint(report, runner.result().asUnfinished());
      throw failure;
    }
  }

  private PlanRunner runnerWithProgress(ReviewableRun run)
      throws IOException, InterruptedException {
    PlanRunner runner =
        new PlanRunner(
            run.planned().writePlan(),
            PollTimer.REAL_TIME,
            connection.parallelism(),
            run.sourceSnapshotFile()
                .map(file ->
                    file.progress()
                        .countEntries("Writing", Optional.of(run.plan().changes().size())))
                .orElse(_ -> {}));
    run.sourceSnapshotFile()
        .ifPresent(file ->
            runner.setStageProgress((stage, done, total) ->
                file.progress().countEntries(stage, Optional.of(total)).accept(done)));
    return runner;
  }

  /** Ends the progress line even after a failure, before the writer prints how to revert. */
  private static RunResult runAndEndProgress(
      PlanRunner runner, PauseWriter pauseWriter, ReviewableRun run)
      throws IOException, InterruptedException {
    try {
      return runner.run(pauseWriter);
    } finally {
      run.sourceSnapshotFile().ifPresent(file -> file.progress().clear());
    }
  }

  private PauseWriter pauseRunner(PausePlan plan, PauseReporter reporter, RevertibleWriter writer) {
    return new PauseRunner(
        connection,
        pauseOptions.applyTo(plan),
        () -> reporter.createBackupFile(writer::trySaveWithPauseBackup),
        reporter);
  }

  private static RunResult resultWithoutWrites(ReviewableRun run, List<Skip> unresolved) {
    return RunResult.of(List.of(), run.plan().skipped(), List.of()).plusSkips(unresolved);
  }

  private RunResult endDryRun(ApprovalPrompt prompt, List<Skip> unresolved)
      throws IOException, InterruptedException {
    prompt.requireFeasiblePause();
    Optional<Path> outFile = options.outFile();
    if (outFile.isPresent()) {
      prompt.save(outFile.get());
    }
    runRecorder.endDryRun();
    context().print(outFile.isPresent() ? EffectTexts.UNCHANGED : CommandContext.DRY_RUN_MESSAGE);

    RunResult result = resultWithoutWrites(prompt.reviewableRun(), unresolved);
    if (result.status() != Status.COMPLETE) {
      List<Skip> failures = result.unresolved().stream().filter(Skip::isFailure).toList();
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
    return options.showsFullLists(context())
        && (options.hasJsonOption() || !context().layouts().areMerged());
  }

  /** Ends a run, whether it was applied, was cancelled, failed or had an outdated saved plan. */
  public RunResult recordAndPrint(PlanReport report, RunResult result) {
    runRecorder.finish(result);
    Layout.StreamLayouts layouts = context().layouts();
    ResultRenderer renderer =
        new ResultRenderer(
            report,
            result,
            layouts.out(),
            options.showsFullLists(context()),
            runRecorder.hasSentWrites(),
            shouldRepeatFailures(),
            context().outputMode());
    // The text plan has the hints too. Repeat them after writes, or if JSON has replaced that plan.
    if (runRecorder.hasSentWrites() || options.hasJsonOption()) {
      hints.forEach(hint -> context().print(hint.text()));
    }
    context().printLines(renderer.summaryLines());
    Line.print(renderer.failureLines(), context().err(), layouts.err());
    return result;
  }
}
