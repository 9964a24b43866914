package vaultsnapshot.cli.pause;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiPredicate;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.cluster.SafetyBackup;
import vaultsnapshot.cli.cluster.StageTexts;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.TextKind;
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

  /**
   * Whether the user has the advice to restore the backup in a file, so that only a failure prints
   * it.
   */
  private boolean isLastResortSaved;

  private Optional<Path> unofferedBackup = Optional.empty();

  public PauseReport(CommandContext context, PausePlan plan, RunRecord runRecord) {
    this.context = context;
    this.plan = plan;
    this.runRecord = runRecord;
  }

  /**
   * Creates the file for the pause's backup.
   *
   * @param saveAdvice receives the file and the advice to restore it, and returns whether it saved
   *     that advice
   */
  public Path createBackupFile(BiPredicate<Path, String> saveAdvice) throws IOException {
    Path backup = SafetyBackup.createFile(context);
    runRecord.keepBeside(backup);
    isLastResortSaved = saveAdvice.test(backup, lastResort(backup));
    return backup;
  }

  /** Says how to restore the pause's backup, unless there is none, or that was already said. */
  public void offerLastResort() {
    unofferedBackup.map(this::lastResort).ifPresent(context::print);
    unofferedBackup = Optional.empty();
  }

  private String lastResort(Path backup) {
    return "The CLI backed up the cluster before the recovery. As a last resort, you can restore that backup, which discards all later writes:"
        + CommandRenderer.of(context)
            .at(plan.target().addressForCommands())
            .line("restore", backup.toString());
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
    unofferedBackup = Optional.of(backup);
    if (!isLastResortSaved || result.failure().isPresent()) {
      offerLastResort();
    }
    if (result.failure().isPresent()) {
      context.note(StageTexts.effect(result.effect()));
    }
  }

  @Override
  public void checking() {
    context.print(TextKind.PROGRESS, "The data is written. Checking that Vault can read it.");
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
    offerLastResort();
    PauseTexts.unfinished(plan).forEach(context::note);
    context.note(
        "This command stopped before it finished. Once the cluster responds, run it again to complete the remaining steps.");
  }
}
