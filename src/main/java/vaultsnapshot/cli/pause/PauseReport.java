package vaultsnapshot.cli.pause;

import java.io.IOException;
import java.nio.file.Path;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.cluster.SafetyBackup;
import vaultsnapshot.cli.cluster.StageTexts;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.recovery.pause.PauseCheck;
import vaultsnapshot.recovery.pause.PauseListener;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.pause.PauseResult;
import vaultsnapshot.recovery.pause.PauseRunner;

/**
 * Tells the user how a pause ended, and saves the JSON record of the run next to the backup file
 * that the pause takes of the cluster.
 */
public final class PauseReport implements PauseRunner.Listener {
  private final CommandContext context;
  private final PausePlan plan;
  private final RunRecord runRecord;

  public PauseReport(CommandContext context, PausePlan plan, RunRecord runRecord) {
    this.context = context;
    this.plan = plan;
    this.runRecord = runRecord;
  }

  public Path createBackupFile() throws IOException {
    Path backup = SafetyBackup.createFile(context);
    runRecord.keepBeside(backup);
    return backup;
  }

  @Override
  public PauseListener duringRestore() {
    return new PauseProgress(context);
  }

  @Override
  public void ended(PauseResult result) {
    String state = PauseTexts.end(result, plan.target().program());
    if (result.pause().mayBePaused()) {
      context.note(state);
    } else {
      context.print(state);
    }
  }

  @Override
  public void deletedBackup() throws IOException {
    runRecord.deleteFile();
  }

  @Override
  public void keptBackup(Path backup, PauseResult result) {
    context.print(
        "The CLI backed up the cluster before the recovery. As a last resort, you can restore that backup, which discards all later writes:"
            + CommandRenderer.of(context)
                .at(plan.target().addressForCommands())
                .line("restore", backup.toString()));
    if (result.failure().isPresent()) {
      context.note(StageTexts.effect(result.effect()));
    }
  }

  @Override
  public void checking() {
    context.print("The data is written. Checking that Vault can read it.");
  }

  @Override
  public void checked(PauseCheck check, PauseResult result) {
    PauseTexts.unread(check.unread()).ifPresent(context::note);
    check.standbys().forEach(node -> context.note(PauseTexts.standby(plan.target(), node)));
    PauseTexts.restarts(plan).ifPresent(context::note);
    plan.sealable().forEach(namespace -> context.note(StageTexts.sealable(namespace)));
    ActivityTexts.takenBack(result.activity()).forEach(context::print);
  }

  @Override
  public void stoppedEarly() {
    PauseTexts.unfinished(plan).forEach(context::note);
    context.note(
        "This command stopped before it finished. Once the cluster responds, run it again to complete the remaining steps.");
  }
}
