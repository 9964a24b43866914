package vaultsnapshot.cli.revert;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.advice.CliCommand;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.cluster.LiveSnapshots;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.pause.RunRecorder;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.pause.ClusterConnection;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Takes a snapshot before a plan's first write and another after its last, and says how to revert
 * what lies between them. With only the first snapshot, {@code undo} couldn't tell the run's writes
 * from a colleague's later edits.
 *
 * <p>The instructions are saved before the first write, because the process or its terminal may not
 * survive. Only a failure of the first snapshot can stop the run.
 *
 * <p>A recorder serves one plan. Call {@link #prepareAndShouldProceed}, and then pass the writes to
 * {@link #runWrites}. If the plan has a pause, the first call does nothing, and the pause calls
 * {@link #trySaveWithPauseBackup} instead.
 */
public final class RevertibleWriter {
  private static final String SAVED_BEFORE_WRITES_CAVEAT =
      "This was saved before the first write. The run may have applied only part of its plan.";

  private final CommandContext context;
  private final PlanReport report;
  private final RevertSelection selection;
  private final RevertInstructionBuilder instructionBuilder;
  private final RunRecorder runRecorder; // The record that --json prints
  private final RunFiles files;

  /** False only with {@code --no-backup}, and true even if the plan needs no backup. */
  private final boolean maySaveInstructions;

  private final Instant startedAt;
  private Backup firstBackup = new Backup.None();

  private boolean hasShownFilePath;

  /** What protects the run. It starts without a backup, and gets at most one before its writes. */
  private sealed interface Backup {
    /** The plan needs no backup, or its backup has failed or is still to come. */
    record None() implements Backup {}

    record Taken(Path snapshot) implements Backup {}

    /** A pause's own backup, taken even with {@code --no-backup}. Restoring it is a last resort. */
    record OfPause(Path snapshot, String restoreAdvice) implements Backup {}
  }

  /**
   * What became of a run's writes.
   *
   * @param sentPaths the paths that may have been written
   * @param confirmedPaths those of them that were read back
   * @param hasSentAny whether any request left, even one that Vault refused
   * @param completedNormally false if an error or Ctrl-C stopped the run
   */
  record Writes(
      Set<FullPath> sentPaths,
      Set<FullPath> confirmedPaths,
      boolean hasSentAny,
      boolean completedNormally) {
    static Writes of(PlanRunner runner, boolean completedNormally) {
      Set<FullPath> sentPaths = runner.possiblyWrittenPaths();
      Set<FullPath> confirmedPaths = new HashSet<>(runner.result().writtenPaths());
      confirmedPaths.retainAll(sentPaths);
      return new Writes(sentPaths, confirmedPaths, runner.hasSentWrites(), completedNormally);
    }
  }

  public RevertibleWriter(
      CommandContext context,
      ClusterConnection cluster,
      PlanReport report,
      Optional<SnapshotMounts> sourceMounts,
      RunRecorder runRecorder,
      boolean maySaveInstructions) {
    this(
        context,
        new RunFiles(
            context,
            (file, activity) -> LiveSnapshots.takeInto(context, cluster.logIn(), file, activity)),
        report,
        sourceMounts,
        runRecorder,
        maySaveInstructions);
  }

  RevertibleWriter(
      CommandContext context,
      RunFiles files,
      PlanReport report,
      Optional<SnapshotMounts> sourceMounts,
      RunRecorder runRecorder,
      boolean maySaveInstructions) {
    this.context = context;
    this.files = files;
    this.report = report;
    this.selection = new RevertSelection(context.namespace(), report.plan().changes());
    this.instructionBuilder = new RevertInstructionBuilder(report, sourceMounts);
    this.runRecorder = runRecorder;
    this.maySaveInstructions = maySaveInstructions;
    this.startedAt = context.clock().instant().truncatedTo(ChronoUnit.MILLIS);
  }

  private Optional<Path> snapshotBeforeRun() {
    return switch (firstBackup) {
      case Backup.None _ -> Optional.empty();
      case Backup.Taken takenBackup -> Optional.of(takenBackup.snapshot());
      // With --no-backup, the pause's backup is only a last resort, and no undo is offered.
      case Backup.OfPause pauseBackup ->
          report.backsUpFirst() ? Optional.of(pauseBackup.snapshot()) : Optional.empty();
    };
  }

  /**
   * Takes any planned first snapshot and saves the instructions, unless a pause will do both.
   *
   * @param onBackupFailure decides whether to go on without the planned snapshot
   */
  public boolean prepareAndShouldProceed(IoSupplier<Boolean> onBackupFailure)
      throws IOException, InterruptedException {
    if (hasPause()) {
      return true;
    }
    if (report.backsUpFirst() && !takeFirstSnapshot() && !onBackupFailure.get()) {
      return false;
    }
    saveBeforeWrites();
    return true;
  }

  private boolean hasPause() {
    return report.downtime().isPresent();
  }

  /** Makes a pause's backup the first snapshot. Returns whether the instructions were saved. */
  public boolean trySaveWithPauseBackup(Path backup, String restoreAdvice) {
    firstBackup = new Backup.OfPause(backup, restoreAdvice);
    return saveBeforeWrites();
  }

  private boolean takeFirstSnapshot() throws IOException, InterruptedException {
    try {
      firstBackup = new Backup.Taken(files.takeSnapshotBeforeRun());
      return true;
    } catch (IOException failure) {
      if (Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      files.warnAndRecordFailure(
          "The backup failed, and without it, a run can't be reverted", failure);
      files.lastFailureMessage().ifPresent(runRecorder::recordBackupFailure);
      return false;
    }
  }

  /**
   * Saves how to revert the whole plan, and says where. Returns whether revert.txt was written. A
   * failure isn't reported, because {@link #end} tries again.
   */
  private boolean saveBeforeWrites() {
    try {
      boolean canUndo = snapshotBeforeRun().isPresent();
      Optional<RevertStep> undoStep =
          canUndo
              ? Optional.of(undoStep(selection, /* afterSnapshot= */ Optional.empty()))
              : Optional.empty();
      RevertInstructions instructions = instructionBuilder.instructionsForPlan(undoStep);
      // The commands that delete new users and roles are only added after the writes.
      boolean needsFile = instructions.isWorthSaving() || instructionBuilder.createsUsersOrRoles();
      if (!needsFile) {
        return false;
      }

      if (canUndo) {
        savePaths(selection);
      }
      boolean isSaved = trySaveInstructions(instructions, List.of(SAVED_BEFORE_WRITES_CAVEAT));
      // A script gets the instructions themselves at the end, and a person only this pointer.
      boolean showsAdviceAtEnd = context.outputMode().shows(TextKind.REVERT_ADVICE);
      if (isSaved && !showsAdviceAtEnd) {
        showFilePath();
      }
      return isSaved;
    } catch (IOException unwritable) {
      return false;
    }
  }

  private void showFilePath() throws IOException {
    String deletionClause = snapshotBeforeRun().isPresent() ? " or delete its backup" : "";
    String file = context.shortPath(files.getOrCreateDirectory().instructionsFile());
    context.print("To revert this run%s, see %s".formatted(deletionClause, file));
    hasShownFilePath = true;
  }

  /** Applies the plan, and prints how to revert it, even if it stops early. */
  public RunResult runWrites(PlanRunner runner, IoSupplier<RunResult> writes)
      throws IOException, InterruptedException {
    boolean completedNormally = false;
    try {
      RunResult result = writes.get();
      completedNormally = !Thread.currentThread().isInterrupted();
      return result;
    } finally {
      end(Writes.of(runner, completedNormally));
    }
  }

  /** Replaces the instructions for the whole plan with those for what was really sent. */
  void end(Writes writes) {
    Optional<RevertStep> undoStep =
        prepareUndoStep(selection.limitedTo(writes.sentPaths()), writes.completedNormally());
    RevertInstructions instructions =
        instructionBuilder.instructionsForSentWrites(
            writes.sentPaths(), writes.confirmedPaths(), undoStep);
    if (instructions.isWorthSaving()) {
      endWithCommands(instructions, writes);
    } else {
      endWithoutCommands(instructions, writes);
    }
    files.lastFailureMessage().ifPresent(runRecorder::recordBackupFailure);
  }

  private void endWithCommands(RevertInstructions instructions, Writes writes) {
    boolean isSaved = trySaveInstructions(instructions, /* caveats= */ List.of());

    // If all went well, a person who knows the file doesn't need its text on the screen too.
    // ESSENTIAL is always printed, and REVERT_ADVICE only for scripts.
    boolean wentWell =
        isSaved && writes.completedNormally() && files.lastFailureMessage().isEmpty();
    TextKind kind = wentWell && hasShownFilePath ? TextKind.REVERT_ADVICE : TextKind.ESSENTIAL;
    instructions.forTerminal(isSaved).forEach(paragraph -> context.print(kind, paragraph));
    files
        .existingDirectory()
        .ifPresent(directory -> context.print(kind, deletionAdvice(directory, isSaved)));
  }

  /** Prints any remarks, and deletes the files that nothing refers to any more. */
  private void endWithoutCommands(RevertInstructions instructions, Writes writes) {
    for (String paragraph : instructions.forTerminal(/* isSaved= */ false)) {
      context.print(TextKind.ESSENTIAL, paragraph);
    }

    // After a failure, keep everything: its warning may have told the user to use the snapshot.
    if (files.lastFailureMessage().isEmpty()) {
      // A write that Vault refused in part may still need the snapshot.
      files.discard(/* keepsSnapshot= */ writes.hasSentAny());
      if (hasShownFilePath) {
        context.print("No command is left in revert.txt, so the CLI removed that file.");
      }
    }
    Optional<RunDirectory> keptDirectory = files.existingDirectory();
    if (keptDirectory.isPresent()) {
      context.print(
          TextKind.ESSENTIAL, deletionAdvice(keptDirectory.get(), /* hasInstructions= */ false));
    }
  }

  private static String deletionAdvice(RunDirectory directory, boolean hasInstructions) {
    String size = Amounts.formatSize(directory.sizeBytes());
    return hasInstructions
        ? "This is saved in %s. Delete that directory (%s) once you are sure that this run was right."
            .formatted(quotePath(directory.instructionsFile()), size)
        : "Delete %s (%s) once you are sure that this run was right."
            .formatted(quotePath(directory.path()), size);
  }

  /** Takes the second snapshot, and returns the {@code undo}, if it is needed and possible. */
  private Optional<RevertStep> prepareUndoStep(RevertSelection written, boolean completedNormally) {
    if (snapshotBeforeRun().isEmpty() || !written.mayLoseData()) {
      return Optional.empty();
    }
    try {
      savePaths(written);
      RevertStep step = undoStep(written, takeSecondSnapshot(completedNormally));
      runRecorder.recordRevertCommand(
          step.commands().getFirst().strip(), files.getOrCreateDirectory().path());
      return Optional.of(step);
    } catch (IOException failure) {
      files.warnAndRecordFailure(
          "The written paths couldn't be saved. To revert this run, pass %s to 'undo', with --path for each of them, and --old-credentials for each password or key that it replaced"
              .formatted(quotePath(snapshotBeforeRun().get())),
          failure);
      return Optional.empty();
    }
  }

  private Optional<Path> takeSecondSnapshot(boolean completedNormally) {
    // After a pause has stopped, the cluster may still be applying its restore.
    if (hasPause() && !completedNormally) {
      return Optional.empty();
    }
    return files.takeSnapshotAfterRun(completedNormally);
  }

  private RevertStep undoStep(RevertSelection written, Optional<Path> afterSnapshot)
      throws IOException {
    CliCommand command =
        written.undoCommand(
            snapshotBeforeRun().orElseThrow(),
            afterSnapshot,
            files.getOrCreateDirectory().writtenPathsFile());
    CommandRenderer renderer = report.suggester().commandRenderer().withExplicitCluster();
    return new RevertStep(
        written.undoIntroduction(afterSnapshot.isPresent()),
        List.of(renderer.render(command).orElseThrow()));
  }

  private void savePaths(RevertSelection written) throws IOException {
    RunDirectory directory = files.getOrCreateDirectory();
    directory.write(directory.writtenPathsFile(), written.pathFileText());
  }

  /** Returns whether revert.txt was written. Otherwise, the terminal gets all of its commands. */
  private boolean trySaveInstructions(RevertInstructions instructions, List<String> caveats) {
    if (!maySaveInstructions) {
      return false;
    }
    List<String> paragraphs = new ArrayList<>(List.of(fileHeader()));
    paragraphs.addAll(caveats);
    paragraphs.addAll(instructions.forFile());
    String deletionAdvice = "Once you are sure that this run was right, delete this directory";
    if (firstBackup instanceof Backup.OfPause pauseBackup) {
      paragraphs.add(pauseBackup.restoreAdvice());
      paragraphs.add(deletionAdvice + " and " + quotePath(pauseBackup.snapshot()));
    } else {
      paragraphs.add(deletionAdvice + ".");
    }
    try {
      RunDirectory directory = files.getOrCreateDirectory();
      directory.write(directory.instructionsFile(), String.join("\n\n", paragraphs));
      PlannedPaths.save(directory, selection.changes());
      return true;
    } catch (IOException unwritable) {
      return false;
    }
  }

  private String fileHeader() {
    List<String> paths =
        selection.changes().stream()
            .map(change -> report.suggester().quotedPath(change.path()))
            .toList();
    return String.join(
        "\n",
        RevertInstructions.CLUSTER_ID_LABEL + TerminalText.escapeLine(report.cluster().id()),
        RevertInstructions.STARTED_LABEL + startedAt,
        RevertInstructions.PATHS_LABEL + InputProblems.joinFirstTen(paths, ", "));
  }

  private static String quotePath(Path path) {
    return TerminalText.shellQuote(path.toString());
  }
}
