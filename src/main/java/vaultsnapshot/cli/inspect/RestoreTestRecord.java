package vaultsnapshot.cli.inspect;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.stack.AwsAccount;
import vaultsnapshot.stack.status.ClusterMetrics;

/** Puts the result of {@code open --record} into the cluster's metrics, where status reads it. */
record RestoreTestRecord(CommandContext context, ClusterMetrics metrics) {
  /** Finds the cluster before the test, so that a missing snapshot is recorded too. */
  static RestoreTestRecord forSnapshot(CommandContext context, String snapshot)
      throws IOException, InterruptedException {
    if (SnapshotFile.find(snapshot).isPresent()
        || CatalogConnection.foreignKey(snapshot).isPresent()) {
      throw new InvalidInputException(
          "--record",
          "needs a snapshot in a cluster's folder in S3. A local file or the snapshot of another tool proves nothing about the stored backups");
    }
    try (CatalogConnection store = CatalogConnection.openFor(context, snapshot)) {
      Optional<AwsAccount> ofStack = context.cluster().accountOf(store.settings().bucket());
      AwsAccount account = ofStack.isPresent() ? ofStack.get() : AwsAccount.ofShell();
      return new RestoreTestRecord(
          context, new ClusterMetrics(account, store.settings().cluster()));
    }
  }

  /** Runs the test, records its result, and returns the exit code. Ctrl-C records nothing. */
  int run(Task<Integer> test) throws IOException, InterruptedException {
    int exitCode;
    try {
      exitCode = test.run();
    } catch (IOException | RuntimeException failure) {
      if (!Thread.currentThread().isInterrupted()) {
        put(false);
      }
      throw failure;
    }
    boolean passed = exitCode == ExitCode.SUCCESS;
    boolean recorded = put(passed);
    return passed && !recorded ? ExitCode.FAILED : exitCode;
  }

  /** Returns whether CloudWatch has the result. */
  private boolean put(boolean passed) {
    String result =
        "The restore test of %s %s".formatted(metrics.cluster(), passed ? "passed" : "failed");
    try {
      metrics.recordRestoreTest(passed);
      context.note(result + ". This is recorded.");
      return true;
    } catch (ExplainedException failure) {
      context.note(result + ", but this isn't recorded. " + failure.getMessage());
      return false;
    }
  }
}
