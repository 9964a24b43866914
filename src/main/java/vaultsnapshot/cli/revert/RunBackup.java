package vaultsnapshot.cli.revert;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.cluster.LiveSnapshots;
import vaultsnapshot.cli.pause.RunRecord;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.pause.ClusterConnection;
import vaultsnapshot.recovery.plan.RunResult;

/**
 * Takes a snapshot before a plan's first write and another after its last, and prints the {@code
 * undo} command that reverts what lies between them. With only the first snapshot, that command
 * couldn't tell the run's writes from a colleague's later edits.
 *
 * <p>No failure here changes the run's result.
 */
public final class RunBackup {
  private final CommandContext context;
  private final ClusterConnection cluster;
  private final PlanReport report;
  private final RevertSelection selection;
  private final RunRecord runRecord;
  private Optional<RunDirectory> directory = Optional.empty();
  private Optional<String> error = Optional.empty();

  public RunBackup(
      CommandContext context,
      ClusterConnection cluster,
      PlanReport report,
      RevertSelection selection,
      RunRecord runRecord) {
    this.context = context;
    this.cluster = cluster;
    this.report = report;
    this.selection = selection;
    this.runRecord = runRecord;
  }

  /**
   * Takes the first snapshot, unless the plan has no backup or its pause takes one. Returns whether
   * to apply the plan.
   *
   * @param mayAsk whether a person approved the plan on a terminal. A script has no answer for a
   *     further question
   */
  public boolean begin(boolean mayAsk) throws IOException, InterruptedException {
    if (!report.takesBackup() || report.downtime().isPresent()) {
      return true;
    }
    try {
      RunDirectory created = RunDirectory.create(context);
      context.note("Backing up the cluster to " + quoted(created.path()));
      try {
        // List the planned paths now, in case the process is killed or the disk fills up.
        created.writePaths(selection.lines());
        download(created, created.before());
        directory = Optional.of(created);
      } finally {
        if (directory.isEmpty()) {
          created.delete();
        }
      }
      return true;
    } catch (IOException failure) {
      if (Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      warn("The backup failed, so this run can't be reverted", failure);
      return !mayAsk || context.confirms("Apply without a backup?");
    }
  }

  /** Applies the plan, and prints how to revert it, even if it stops early. */
  public RunResult apply(PlanRunner runner, Task<RunResult> writes)
      throws IOException, InterruptedException {
    boolean hasEnded = false;
    try {
      RunResult result = writes.run();
      hasEnded = true;
      return result;
    } finally {
      if (report.takesBackup()) {
        end(selection.only(runner.possiblyWritten()), hasEnded);
      }
      error.ifPresent(runRecord::backupFailed);
    }
  }

  private void end(RevertSelection written, boolean hasEnded) {
    Optional<Path> before =
        report.downtime().isPresent() ? runRecord.backup() : directory.map(RunDirectory::before);
    if (before.isEmpty() || !written.replacesData()) {
      directory.ifPresent(unused ->
          context.note(
              "None of the writes that were sent needed the backup, so you can delete "
                  + describe(unused)
                  + "."));
      return;
    }
    try {
      RunDirectory files = directory.isPresent() ? directory.get() : RunDirectory.create(context);
      files.writePaths(written.lines());
      print(files, before.get(), hasEnded ? takeSecond(files) : Optional.empty(), written);
    } catch (IOException failure) {
      warn(
          "The written paths couldn't be saved. To revert this run, pass %s to 'undo', with --path for each of them, and --old-credentials for each password or key that it replaced"
              .formatted(quoted(before.get())),
          failure);
    }
  }

  private Optional<Path> takeSecond(RunDirectory files) {
    try {
      download(files, files.after());
      return Optional.of(files.after());
    } catch (IOException failure) {
      warn("The snapshot after the writes failed", failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    files.after().toFile().delete();
    return Optional.empty();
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

  private void print(
      RunDirectory files, Path before, Optional<Path> after, RevertSelection written) {
    String command =
        report
            .suggestions()
            .commands()
            .namingTarget()
            .render(written.command(before, after, files.pathFile()))
            .orElseThrow();
    List<String> inTheWay = written.mountsInTheWay();
    runRecord.revertWith(command.strip(), files.path());
    context.print(
        "Delete %s once you are sure that this run was right.".formatted(describe(files)));
    context.print(
        (written.createsAccess()
                ? "Access that this run created stays even if you revert it. "
                : "")
            + (after.isPresent()
                ? "To revert this run"
                : "To revert this run, and also any later edits at its paths")
            + (inTheWay.isEmpty()
                ? ":"
                : ", first move %s to another path, and then run:"
                    .formatted(String.join(" and ", inTheWay)))
            + command);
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

  private static String describe(RunDirectory files) {
    return "%s (%s)".formatted(quoted(files.path()), Amounts.size(files.sizeBytes()));
  }

  private static String quoted(Path path) {
    return Printable.shellWord(path.toString());
  }
}
