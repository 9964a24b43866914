package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.Interaction.Question;
import vaultsnapshot.cli.cluster.StageTexts;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.pause.PauseReport;
import vaultsnapshot.cli.pause.RunRecord;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.saved.SavedPlan;
import vaultsnapshot.cli.plan.text.ResultRenderer;
import vaultsnapshot.cli.revert.RevertRecorder;
import vaultsnapshot.cli.selection.TemporarySnapshot;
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
 * @param hints what each plan and its result say about the arguments
 */
public record PlanExecution(
    ClusterAccess access,
    PlanOptions options,
    PauseOptions pauseOptions,
    Interaction interaction,
    Optional<SavedPlan> saved,
    RunRecord runRecord,
    List<Hint> hints,
    BackupDecider backupDecider) {

  public PlanExecution(
      ClusterAccess access,
      PlanOptions options,
      PauseOptions pauseOptions,
      Interaction interaction,
      Optional<SavedPlan> saved,
      RunRecord runRecord,
      List<Hint> hints) {
    this(
        access,
        options,
        pauseOptions,
        interaction,
        saved,
        runRecord,
        hints,
        new BackupDecider(access, options.noBackup()));
  }

  public CommandContext context() {
    return access.context();
  }

  public boolean allows(Question question) {
    return interaction.allows(question);
  }

  public ApprovalPrompt promptFor(ReviewableRun planned) throws IOException, InterruptedException {
    return promptFor(planned, List.of());
  }

  private ApprovalPrompt promptFor(ReviewableRun planned, Collection<FullPath> excluded)
      throws IOException, InterruptedException {
    return new ApprovalPrompt(
        new ApprovalPrompt.Inputs(
            context(), options, pauseOptions, interaction, runRecord, backupDecider, hints),
        planned,
        excluded);
  }

  /**
   * Checks and describes the running cluster. Fails early, before the user enters any unseal key,
   * if the cluster doesn't match the saved plan or {@code --confirm}, or if another run has paused
   * it.
   *
   * @param revertsRun whether the command is from a revert.txt. Up to version 0.11, those override
   *     only VAULT_NAMESPACE
   */
  public PlanReport.Cluster checkCluster(boolean revertsRun)
      throws IOException, InterruptedException {
    PlanReport.Cluster cluster = access.describe();
    if (!revertsRun
        && VaultVariables.hasTwoNamespaces(context().environment())
        && access.api().isOpenBao()) {
      throw new InvalidInputException(
          "VAULT_NAMESPACE and BAO_NAMESPACE are different, so this command would write to another namespace than bao shows. Unset the wrong variable. Nothing was changed.");
    }
    if (saved.isPresent()) {
      saved.get().requireCluster(cluster);
    }
    // For recover, this check only improves the message: a pause rejects its next request.
    if (runRecord.operation() == PlanReport.Operation.UNDO
        || !backupDecider.tokenMayRunOutOfUses()) {
      ClientPause.requireNone(access.api().inNamespace(""));
    }
    pauseOptions.checkConfirmation(access);
    return cluster;
  }

  /**
   * Shows a plan, gets it approved and applies it. With {@code --plan}, only the changes that the
   * saved plan lists are applied. For a dry run, the result says whether the real run would be
   * complete.
   */
  public RunResult run(ReviewableRun planned) throws IOException, InterruptedException {
    if (saved.isEmpty()) {
      return askAndWrite(promptFor(planned), List.of());
    }
    PlanReport fresh = planned.report(Optional.empty());
    saved.get().requireSnapshots(fresh.snapshots());
    ApprovedPlan approved = saved.get().approved();
    SavedPlanCheck check =
        new SavedPlanCheck(
            approved, planned.macs(fresh), fresh.operation() == PlanReport.Operation.UNDO);
    RunLimitedToSavedPlan<ReviewableRun> limited = RunLimitedToSavedPlan.of(planned, check);
    if (!limited.outdated().isEmpty()) {
      PlanReport report = limited.run().report(Optional.empty());
      runRecord.recordPlan(report);
      return finish(
          report, new RunResult(Status.OUT_OF_DATE, List.of(), limited.outdated(), List.of()));
    }
    if (!limited.unlisted().isEmpty()) {
      context()
          .inform(
              "Some items differ from the snapshot but aren't in the saved plan. They won't be changed, and are listed as excluded.");
    }
    Set<FullPath> excluded = new HashSet<>(limited.unlisted());
    excluded.addAll(approved.excluded());
    return askAndWrite(promptFor(limited.run(), excluded), limited.unresolved());
  }

  /**
   * Shows the prompt's plan, and applies it unless the user declines or wants another plan. It
   * isn't checked against a saved plan.
   */
  public Review reviewAndApply(ApprovalPrompt prompt) throws IOException, InterruptedException {
    return reviewAndApply(prompt, List.of());
  }

  /**
   * Shows the plan, gets it approved, applies it, and prints the result.
   *
   * @param unresolved the failures listed in the saved plan that could be repaired now, but stay
   *     unrepaired because the saved plan doesn't approve the change. They are added to the result
   */
  private Review reviewAndApply(ApprovalPrompt prompt, List<Skip> unresolved)
      throws IOException, InterruptedException {
    prompt.show();
    if (interaction.isDryRun()) {
      return new Review.Ended(endDryRun(prompt, unresolved));
    }
    boolean isOnTerminal = prompt.asksOnTerminal();
    return switch (prompt.approve()) {
      case Answer.OtherPlan other -> other;
      case Answer.Plain.YES -> new Review.Ended(applyApproved(prompt, unresolved, isOnTerminal));
      case Answer.Plain _ ->
          new Review.Ended(finish(prompt.report(), RunResult.of(Status.CANCELLED)));
    };
  }

  /**
   * Shows a plan without asking for approval or applying it. The status in the run's JSON record
   * remains "not started".
   */
  public void showOnly(ReviewableRun planned) throws IOException, InterruptedException {
    promptFor(planned).show();
  }

  /** Runs a prompt that offers no other plan. */
  private RunResult askAndWrite(ApprovalPrompt prompt, List<Skip> unresolved)
      throws IOException, InterruptedException {
    return ((Review.Ended) reviewAndApply(prompt, unresolved)).result();
  }

  private RunResult applyApproved(
      ApprovalPrompt prompt, List<Skip> unresolved, boolean isOnTerminal)
      throws IOException, InterruptedException {
    if (!prompt.preparedRun().plan().canApply()) {
      return finish(prompt.report(), unwritten(prompt, unresolved));
    }
    Optional<OpenSnapshot> source = prompt.preparedRun().plannedRun().findSourceSnapshot();
    RevertRecorder recorder =
        backupFor(
            prompt.report(),
            source.isPresent() ? Optional.of(new SnapshotMounts(source.get())) : Optional.empty());
    if (!recorder.begin(isOnTerminal)) {
      return finish(prompt.report(), RunResult.of(Status.CANCELLED));
    }
    runRecord.start(backupDecider.tokenStatus());
    RunResult result =
        write(prompt.preparedRun(), prompt.report(), recorder).withRemaining(unresolved);
    // Rebuild the report after the writes, because the commands that the result suggests depend on
    // which paths still differ.
    PlanReport report =
        prompt
            .preparedRun()
            .report(prompt.report().downtime())
            .excluding(prompt.report().excluded());
    runRecord.recordPlan(report);
    return finish(report, result);
  }

  public PlanReport withBackupAndHints(PlanReport report) throws IOException, InterruptedException {
    return report.withBackup(backupDecider.forPlan(report.plan())).withHints(hints);
  }

  /**
   * Applies a plan that needs no decrypted snapshot, and that the user has approved on a terminal.
   */
  public RunResult apply(WritePlan writes, PlanReport report)
      throws IOException, InterruptedException {
    RevertRecorder recorder = backupFor(report, Optional.empty());
    PlanRunner runner = new PlanRunner(writes, PollingClock.REAL_TIME, _ -> {});
    return finish(
        report,
        recorder.begin(/* mayAsk= */ true)
            ? recorder.apply(runner, () -> runner.run(PauseWriter.NONE))
            : RunResult.of(Status.CANCELLED));
  }

  private RevertRecorder backupFor(PlanReport report, Optional<SnapshotMounts> source) {
    return new RevertRecorder(
        context(), access, report, source, runRecord, /* mayWriteFiles= */ !options.noBackup());
  }

  private RunResult write(ReviewableRun run, PlanReport report, RevertRecorder recorder)
      throws IOException, InterruptedException {
    Optional<PausePlan> paused = run.plannedRun().pause();
    Optional<PauseReport> pauseReport =
        paused.map(plan -> new PauseReport(context(), plan, runRecord));
    PauseWriter pause =
        paused
            .map(plan -> pauseRunner(plan, pauseReport.orElseThrow(), recorder))
            .orElse(PauseWriter.NONE);
    run.plannedRun().deleteClusterSnapshot();
    PlanRunner runner =
        new PlanRunner(
            run.plannedRun().writePlan(),
            PollingClock.REAL_TIME,
            run.sourceSnapshot()
                .map(file ->
                    file.startEntryProgress("Writing", Optional.of(run.plan().changes().size())))
                .orElse(_ -> {}));
    runRecord.watch(runner);
    try {
      RunResult result =
          run.conclude(
              recorder.apply(
                  runner,
                  () -> {
                    try {
                      return runner.run(pause);
                    } finally {
                      run.sourceSnapshot().ifPresent(TemporarySnapshot::endEntryProgress);
                    }
                  }));
      if (runner.result().status() != Status.COMPLETE) {
        pauseReport.ifPresent(PauseReport::suggestRestoringBackup);
      }
      return result;
    } catch (IOException | InterruptedException | RuntimeException stopped) {
      pauseReport.ifPresent(PauseReport::suggestRestoringBackup);
      finish(report, runner.result().unfinished());
      if (!runRecord.hasSentWrites()) {
        context().inform(StageTexts.describeEffect(RestoreEffect.UNCHANGED));
      }
      throw stopped;
    }
  }

  private PauseWriter pauseRunner(PausePlan plan, PauseReport report, RevertRecorder recorder) {
    return new PauseRunner(
        access,
        pauseOptions.applyTo(plan),
        () -> report.createBackupFile(recorder::beginPause),
        report);
  }

  private static RunResult unwritten(ApprovalPrompt prompt, List<Skip> unresolved) {
    return RunResult.of(List.of(), prompt.preparedRun().plan().skipped(), List.of())
        .withRemaining(unresolved);
  }

  private RunResult endDryRun(ApprovalPrompt prompt, List<Skip> unresolved)
      throws IOException, InterruptedException {
    prompt.requireFeasiblePause();
    if (options.out().isPresent()) {
      prompt.save(options.out().get());
    }
    runRecord.endDryRun();
    context().print(options.out().isPresent() ? "Nothing was changed." : CommandContext.DRY_RUN);
    RunResult result = unwritten(prompt, unresolved);
    if (result.status() != Status.COMPLETE) {
      context()
          .printError(
              "Applying this plan would leave problems unresolved: %s."
                  .formatted(
                      String.join(
                          ", ",
                          ResultRenderer.countFailures(
                              result.remaining().stream().filter(Skip::isFailure).toList()))));
    }
    return result;
  }

  /**
   * Returns whether standard error should repeat the failures that the plan already lists. A script
   * may log only one of the two output streams, and {@code --json} prints no text plan.
   */
  private boolean repeatsFailures() {
    return options.listsAll(context())
        && (options.json() || !context().layouts().shareDestination());
  }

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
            repeatsFailures(),
            context().outputMode());
    // Otherwise, the plan has just said this.
    if (runRecord.hasSentWrites() || options.json()) {
      hints.forEach(hint -> context().print(hint.text()));
    }
    context().printLines(renderer.summary());
    Line.print(renderer.failures(), context().err(), layouts.err());
    return result;
  }
}
