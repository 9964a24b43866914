package vaultsnapshot.cli.revert;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.CliCommand;
import vaultsnapshot.cli.cluster.LiveSnapshots;
import vaultsnapshot.cli.pause.RunRecord;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.pause.ClusterConnection;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;

/**
 * Takes a snapshot before a plan's first write and another after its last, and says how to revert
 * what lies between them. With only the first snapshot, {@code undo} couldn't tell the run's writes
 * from a colleague's later edits.
 *
 * <p>The instructions are saved before the first write, because the process or its terminal may not
 * survive. No failure here changes the run's result.
 */
public final class RunBackup {
  /** Ctrl-C leaves a command 25 seconds for all of its cleanup. */
  private static final int SECONDS_AFTER_STOP = 10;

  private final CommandContext context;
  private final ClusterConnection cluster;
  private final PlanReport report;
  private final RevertSelection selection;
  private final ManualRevert manual;
  private final RunRecord runRecord;
  private final boolean mayWriteFiles;
  private final Instant started;
  private Optional<RunDirectory> directory = Optional.empty();
  private Optional<Path> before = Optional.empty();
  private Optional<Path> pauseBackup = Optional.empty();
  private Optional<String> lastResort = Optional.empty();
  private Optional<String> error = Optional.empty();
  private boolean hasPointedToFile;

  /**
   * Prepares the backup for an approved plan.
   *
   * @param source the mounts of the snapshot that the plan recovers from, if it was decrypted
   * @param mayWriteFiles false with {@code --no-backup}
   */
  public RunBackup(
      CommandContext context,
      ClusterConnection cluster,
      PlanReport report,
      Optional<SnapshotMounts> source,
      RunRecord runRecord,
      boolean mayWriteFiles) {
    this.context = context;
    this.cluster = cluster;
    this.report = report;
    this.selection = new RevertSelection(context.namespace(), report.plan().changes());
    this.manual = new ManualRevert(report, source);
    this.runRecord = runRecord;
    this.mayWriteFiles = mayWriteFiles;
    this.started = context.clock().instant().truncatedTo(ChronoUnit.MILLIS);
  }

  /**
   * Takes the first snapshot, unless the plan has no backup or its pause takes one. Returns whether
   * to apply the plan.
   *
   * @param mayAsk whether a person approved the plan on a terminal. A script has no answer for a
   *     further question
   */
  public boolean begin(boolean mayAsk) throws IOException, InterruptedException {
    if (report.downtime().isPresent()) {
      return true;
    }
    if (report.takesBackup()
        && !takeFirst()
        && mayAsk
        && !context.confirms("Apply without a backup?")) {
      return false;
    }
    savePlanned();
    return true;
  }

  /**
   * Makes a pause's backup the first snapshot. Returns whether the instructions were saved.
   *
   * @param howToRestore the advice to restore that backup as a last resort
   */
  public boolean beginPause(Path backup, String howToRestore) {
    before = Optional.of(backup).filter(_ -> report.takesBackup());
    lastResort = Optional.of(howToRestore);
    pauseBackup = Optional.of(backup);
    return savePlanned();
  }

  private boolean takeFirst() throws IOException, InterruptedException {
    try {
      RunDirectory files = directory();
      context.note(TextKind.PROGRESS, "Backing up the cluster to " + quoted(files.path()));
      download(files, files.before());
      before = Optional.of(files.before());
    } catch (IOException failure) {
      if (Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      warn("The backup failed, so this run can't be reverted", failure);
    } finally {
      if (before.isEmpty()) {
        deleteDirectory();
      }
    }
    return before.isPresent();
  }

  private boolean savePlanned() {
    try {
      RevertInstructions planned =
          manual.planned(
              before.isPresent()
                  ? Optional.of(undo(selection, Optional.empty()))
                  : Optional.empty());
      if (!planned.isWorthSaving() && !manual.createsLogins()) {
        return false;
      }
      if (before.isPresent()) {
        savePaths(selection);
      }
      boolean isSaved =
          save(
              planned,
              List.of(
                  "This was saved before the first write. The run may have applied only part of its plan."));
      if (isSaved && !context.placement().prints(TextKind.WAY_BACK)) {
        context.print(
            "To revert this run%s, see %s"
                .formatted(
                    before.isPresent() ? " or delete its backup" : "",
                    context.shortPath(directory().instructions())));
        hasPointedToFile = true;
      }
      return isSaved;
    } catch (IOException unwritable) {
      // The end of the run tries again, and reports the failure.
      return false;
    }
  }

  /** Applies the plan, and prints how to revert it, even if it stops early. */
  public RunResult apply(PlanRunner runner, Task<RunResult> writes)
      throws IOException, InterruptedException {
    boolean hasEnded = false;
    try {
      RunResult result = writes.run();
      hasEnded = !Thread.currentThread().isInterrupted();
      return result;
    } finally {
      end(runner, hasEnded);
      error.ifPresent(runRecord::backupFailed);
    }
  }

  private void end(PlanRunner runner, boolean hasEnded) {
    Set<FullPath> sent = runner.possiblyWritten();
    Set<FullPath> confirmed =
        runner.result().written().stream().filter(sent::contains).collect(Collectors.toSet());
    RevertInstructions instructions =
        manual.after(sent, confirmed, finishBackup(selection.only(sent), hasEnded));
    boolean isSaved = instructions.isWorthSaving() && save(instructions, List.of());
    boolean fileSuffices = hasPointedToFile && isSaved && hasEnded && error.isEmpty();
    TextKind kind = fileSuffices ? TextKind.WAY_BACK : TextKind.CONSEQUENCE;
    instructions.forTerminal(isSaved).forEach(paragraph -> context.print(kind, paragraph));
    if (!instructions.isWorthSaving() && error.isEmpty()) {
      directory.ifPresent(files -> files.instructions().toFile().delete());
      if (hasPointedToFile) {
        context.print("No command is left in revert.txt, so the CLI removed that file.");
      }
      // A write that Vault refused in part may still need the snapshot.
      if (!runner.hasSentWrites()
          || directory.filter(files -> Files.exists(files.before())).isEmpty()) {
        deleteDirectory();
      }
    }
    directory.ifPresent(files ->
        context.print(
            kind,
            isSaved
                ? "This is saved in %s. Delete that directory (%s) once you are sure that this run was right."
                    .formatted(quoted(files.instructions()), Amounts.size(files.sizeBytes()))
                : "Delete %s (%s) once you are sure that this run was right."
                    .formatted(quoted(files.path()), Amounts.size(files.sizeBytes()))));
  }

  /**
   * Takes the second snapshot, and returns the {@code undo} command, if the run needs one and has
   * its files.
   */
  private Optional<RevertStep> finishBackup(RevertSelection written, boolean hasEnded) {
    if (before.isEmpty() || !written.replacesData()) {
      return Optional.empty();
    }
    try {
      savePaths(written);
      RevertStep step = undo(written, takeSecond(directory(), hasEnded));
      runRecord.revertWith(step.commands().getFirst().strip(), directory().path());
      return Optional.of(step);
    } catch (IOException failure) {
      warn(
          "The written paths couldn't be saved. To revert this run, pass %s to 'undo', with --path for each of them, and --old-credentials for each password or key that it replaced"
              .formatted(quoted(before.get())),
          failure);
      return Optional.empty();
    }
  }

  private Optional<Path> takeSecond(RunDirectory files, boolean hasEnded) {
    // After a pause has stopped, the cluster may still be applying its restore.
    if (!hasEnded && report.downtime().isPresent()) {
      return Optional.empty();
    }
    try {
      if (hasEnded) {
        download(files, files.after());
      } else {
        downloadAfterStop(files);
      }
      return Optional.of(files.after());
    } catch (IOException failure) {
      warn("The snapshot after the writes failed", failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    files.after().toFile().delete();
    return Optional.empty();
  }

  private void downloadAfterStop(RunDirectory files) throws IOException, InterruptedException {
    FutureTask<Path> download =
        new FutureTask<>(() -> {
          download(files, files.after());
          return files.after();
        });
    boolean wasInterrupted = Thread.interrupted();
    Thread.startVirtualThread(download);
    try {
      download.get(SECONDS_AFTER_STOP, TimeUnit.SECONDS);
    } catch (ExecutionException failure) {
      throw failure.getCause() instanceof IOException cause ? cause : new IOException(failure);
    } catch (TimeoutException slow) {
      throw new ExplainedException(
          "It took longer than %d seconds".formatted(SECONDS_AFTER_STOP), slow);
    } finally {
      download.cancel(true);
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void download(RunDirectory files, Path file) throws IOException, InterruptedException {
    LiveSnapshots.download(
        context,
        cluster.logIn(),
        () -> files.openSnapshot(file),
        file.equals(files.before())
            ? "Backing up before the writes"
            : "Backing up after the writes");
  }

  private RevertStep undo(RevertSelection written, Optional<Path> after) throws IOException {
    CliCommand command = written.command(before.orElseThrow(), after, directory().pathFile());
    List<String> first = new ArrayList<>();
    if (!written.mountsInTheWay().isEmpty()) {
      first.add(
          "move %s to another path".formatted(String.join(" and ", written.mountsInTheWay())));
    }
    if (!written.namesInTheWay().isEmpty()) {
      first.add("rename " + String.join(" and ", written.namesInTheWay()));
    }
    return new RevertStep(
        RevertInstructions.TO_REVERT
            + (after.isPresent() ? "" : ", and also any later edits at its paths")
            + (first.isEmpty()
                ? ":"
                : ", first %s, and then run:".formatted(String.join(", ", first))),
        List.of(report.suggestions().commands().namingTarget().render(command).orElseThrow()));
  }

  private void savePaths(RevertSelection written) throws IOException {
    directory().write(directory().pathFile(), String.join("\n", written.lines()));
  }

  /** Returns whether the file was written. Otherwise, the terminal gets all of its commands. */
  private boolean save(RevertInstructions instructions, List<String> caveats) {
    if (!mayWriteFiles) {
      return false;
    }
    String header =
        RevertInstructions.CLUSTER
            + Printable.line(report.cluster().id())
            + "\n"
            + RevertInstructions.STARTED
            + started
            + "\n"
            + RevertInstructions.PATHS
            + Problems.firstOf(
                selection.changes().stream()
                    .map(change -> report.suggestions().path(change.path()))
                    .toList(),
                ", ");
    try {
      directory()
          .write(
              directory().instructions(),
              Stream.of(
                      List.of(header),
                      caveats,
                      instructions.forFile(),
                      lastResort.stream().toList(),
                      List.of(
                          "Once you are sure that this run was right, delete this directory"
                              + pauseBackup.map(file -> " and " + quoted(file)).orElse(".")))
                  .flatMap(List::stream)
                  .collect(Collectors.joining("\n\n")));
      return true;
    } catch (IOException unwritable) {
      return false;
    }
  }

  private RunDirectory directory() throws IOException {
    if (directory.isEmpty()) {
      directory = Optional.of(RunDirectory.create(context));
    }
    return directory.get();
  }

  private void deleteDirectory() {
    directory.ifPresent(RunDirectory::delete);
    directory = Optional.empty();
  }

  private void warn(String consequence, IOException failure) {
    String cause =
        failure instanceof ExplainedException
            ? Failures.sentence(failure)
            : "Couldn't write to %s. %s%s"
                .formatted(
                    quoted(RunDirectory.parent(context)),
                    failure instanceof FileSystemException ? "" : Failures.sentence(failure) + " ",
                    RunDirectory.HOW_TO_MOVE);
    error = Optional.of(consequence + ". " + cause);
    context.warn("Warning: " + error.get());
  }

  private static String quoted(Path path) {
    return Printable.shellWord(path.toString());
  }
}
