package vaultsnapshot.cli.pause;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiPredicate;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.cluster.GitWorkTree;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.cluster.SafetyBackup;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.BackgroundOutput;
import vaultsnapshot.cli.terminal.SuspendGuard;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.gate.StandbyCheck.StandbyProblem;
import vaultsnapshot.recovery.pause.PauseListener;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.pause.PauseResult;
import vaultsnapshot.recovery.pause.PauseRunner;
import vaultsnapshot.recovery.pause.PostPauseCheck;
import vaultsnapshot.recovery.restore.send.RestoreEffect;

/** Tells the user how a pause ended, and saves the run's record next to the pause's backup. */
public final class PauseReporter implements PauseRunner.Listener {
  private final CommandContext context;
  private final PausePlan plan;
  private final RunRecorder recorder;

  /** If the advice on restoring the backup is in a file, only a failure prints it. */
  private boolean isRestoreAdviceSaved;

  private Optional<Path> pendingAdviceFor = Optional.empty();
  private Optional<SuspendGuard> suspendGuard = Optional.empty();

  public PauseReporter(CommandContext context, PausePlan plan, RunRecorder recorder) {
    this.context = context;
    this.plan = plan;
    this.recorder = recorder;
  }

  /**
   * Creates the file for the pause's backup. {@code adviceSaver} receives the file and the advice
   * to restore it, and returns whether it saved that advice.
   */
  public Path createBackupFile(BiPredicate<Path, String> adviceSaver) throws IOException {
    Path backup = SafetyBackup.createFile(context);
    recorder.saveNextToBackup(backup);
    isRestoreAdviceSaved = adviceSaver.test(backup, restoreBackupAdvice(backup));
    return backup;
  }

  /** Says how to restore the pause's backup, unless there is none, or that was already said. */
  public void printPendingRestoreAdvice() {
    pendingAdviceFor.map(this::restoreBackupAdvice).ifPresent(context::print);
    pendingAdviceFor = Optional.empty();
  }

  private String restoreBackupAdvice(Path backup) {
    return "The CLI backed up the cluster before the recovery. As a last resort, you can restore that backup, which discards all later writes:"
        + CommandRenderer.of(context)
            .withAddress(plan.target().addressForCommands())
            .onNewLine("restore", backup.toString());
  }

  @Override
  public PauseListener newProgressListener() {
    return new PauseProgress(context, plan.target().vaultOrBao(), this::keepTerminalFromBlocking);
  }

  /** Clients are blocked for as long as this command is, whether by Ctrl-S or by Ctrl-Z. */
  private void keepTerminalFromBlocking() {
    BackgroundOutput.begin();
    suspendGuard = Optional.of(new SuspendGuard());
  }

  @Override
  public void onRestoreEnded(PauseResult result) {
    String endMessage = PauseTexts.describeEnd(result, plan.target().vaultOrBao());
    if (result.pauseState().mayBePaused()) {
      context.printStderr(endMessage);
    } else {
      context.print(endMessage);
    }
    if (result.pauseState().status() == PauseState.ClientStatus.MAY_BE_PAUSED) {
      recorder.recordUnendedPause();
    }
    if (mayBeEjected(result)) {
      context.printStderr(PauseTexts.EJECTION_ADVICE);
    }
    BackgroundOutput.end();
    suspendGuard.ifPresent(SuspendGuard::close);
  }

  /** Returns whether a request has failed in the pause, on its way through a gateway. */
  private boolean mayBeEjected(PauseResult result) {
    TargetCluster target = plan.target();
    return result.effect() == RestoreEffect.UNCHANGED
        && !result.pauseState().equals(PauseState.NOT_PAUSED)
        && !target.activeNode().address().equals(target.advertisedAddress())
        && result.failure().orElse(null) instanceof VaultException failure
        && failure.canRetry();
  }

  @Override
  public void onBackupDeleted() throws IOException {
    recorder.deleteSavedFile();
  }

  @Override
  public void onBackupKept(Path backup, PauseResult result) {
    GitWorkTree.keepOutside(context, backup);
    pendingAdviceFor = Optional.of(backup);
    if (!isRestoreAdviceSaved || result.failure().isPresent()) {
      printPendingRestoreAdvice();
    }
    if (result.failure().isPresent()) {
      context.printStderr(RestoreStageTexts.describeEffect(result.effect()));
    }
  }

  @Override
  public void onChecking() {
    context.print(TextKind.PROGRESS, "The data is written. Checking that Vault can read it.");
  }

  @Override
  public void onChecked(PostPauseCheck check, PauseResult result) {
    PauseTexts.unreadableWarning(check.unverifiedPaths()).ifPresent(context::printStderr);
    for (StandbyProblem problem : check.standbyProblems()) {
      context.printStderr(PauseTexts.standbyAdvice(plan.target(), problem));
    }
    PauseTexts.standbyRestartNotice(plan).ifPresent(context::printStderr);
    plan.namespacesWithSeal()
        .forEach(
            namespace -> context.printStderr(RestoreStageTexts.namespaceSealWarning(namespace)));
    PauseTexts.lostWriteWarnings(plan, result).forEach(context::print);
  }

  @Override
  public void onStoppedEarly() {
    printPendingRestoreAdvice();
    PauseTexts.remainingStepsAdvice(plan).forEach(context::printStderr);
    context.printStderr(
        "This command stopped before it finished. Once the cluster responds, run it again to complete the remaining steps.");
  }
}
