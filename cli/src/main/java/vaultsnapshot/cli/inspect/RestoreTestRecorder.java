package vaultsnapshot.cli.inspect;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.selection.BucketConnection;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.server.ServerBinary;
import vaultsnapshot.stack.AwsClients;
import vaultsnapshot.stack.status.ClusterMetrics;

/**
 * Records the result of a restore test ({@code open --record}) as a CloudWatch metric, which {@code
 * status} and the alarms read. It also prints a one-line summary as evidence for auditors.
 */
final class RestoreTestRecorder {
  private static final String UNKNOWN = "unknown";

  private final CommandContext context;

  /** Empty for another tool's backups, which have no stack whose alarms would read the result. */
  private final Optional<ClusterMetrics> metrics;

  private String location = UNKNOWN;
  private String sha256 = UNKNOWN;
  private String serverVersion = UNKNOWN;

  private RestoreTestRecorder(CommandContext context, Optional<ClusterMetrics> metrics) {
    this.context = context;
    this.metrics = metrics;
  }

  /** Determines the cluster now, so that even a missing snapshot is recorded as a failure. */
  static RestoreTestRecorder forSnapshot(CommandContext context, String snapshot)
      throws IOException, InterruptedException {
    if (context.historyOption().location().isPresent()) {
      return new RestoreTestRecorder(context, Optional.empty());
    }
    if (SnapshotFile.findFile(snapshot).isPresent()
        || BucketConnection.otherToolS3Key(snapshot).isPresent()) {
      throw new InvalidInputException(
          "--record works only with this tool's backups in S3. Choose a snapshot from 'vault-snapshot list', add --history for another tool's backups, or omit --record to run the test without saving its result");
    }
    try (BucketConnection connection = BucketConnection.openFor(context, snapshot)) {
      requireOneCluster(context, snapshot, connection.settings().cluster());
      Optional<AwsClients> stackAws =
          context.stackSelection().accountOf(connection.settings().bucket());
      AwsClients aws =
          stackAws.isPresent() ? stackAws.get() : AwsClients.withoutSamConfig(context.aws());
      return new RestoreTestRecorder(
          context, Optional.of(new ClusterMetrics(aws, connection.settings().cluster())));
    }
  }

  /** The result must not be recorded for the wrong cluster. */
  private static void requireOneCluster(
      CommandContext context, String snapshot, String catalogCluster) throws InvalidInputException {
    String snapshotCluster =
        SnapshotName.clusterOf(snapshot.endsWith(".snap") ? snapshot : snapshot + ".snap")
            .orElse(catalogCluster);
    Optional<String> otherCluster =
        Stream.of(
                context.stackSelection().clusterOption(),
                context.environment().text("CLUSTER_NAME"),
                Optional.of(catalogCluster))
            .flatMap(Optional::stream)
            .filter(name -> !name.equals(snapshotCluster))
            .findFirst();
    if (otherCluster.isPresent()) {
      throw new InvalidInputException(
          "--record",
          "the snapshot belongs to the cluster %s, but this restore test is for %s. Nothing was recorded. Choose another snapshot, or correct --cluster or CLUSTER_NAME"
              .formatted(snapshotCluster, TerminalText.escapeLine(otherCluster.get())));
    }
  }

  void trackSnapshot(SelectedSnapshot selected) {
    location = selected.location();
  }

  /**
   * Notes the snapshot's SHA-256. The receipt has one too, but doesn't prove which bytes were read.
   */
  UnpackedSnapshot unpackAndHash(SelectedSnapshot selected)
      throws IOException, InterruptedException {
    UnpackedSnapshot file = UnpackedSnapshot.unpackAndHash(context, selected);
    sha256 = file.sha256();
    return file;
  }

  void trackServer(ServerBinary server) {
    serverVersion = server.version().toString();
  }

  /**
   * Runs the restore test, records its result, and returns the exit code. Ctrl-C records nothing.
   *
   * @param failureReporter a function that prints an exception from the test and returns its exit
   *     code. It is called here so that the test's summary line comes after the error
   */
  int run(IoSupplier<Integer> test, ToIntFunction<Exception> failureReporter)
      throws IOException, InterruptedException {
    Instant start = context.clock().instant();
    int exitCode;
    try {
      exitCode = test.get();
    } catch (IOException | RuntimeException failure) {
      if (Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      exitCode = failureReporter.applyAsInt(failure);
    }
    Duration duration = Duration.between(start, context.clock().instant());
    boolean passed = exitCode == ExitCode.SUCCESS;
    boolean publishFailed = !publishResult(passed);
    context.printStderr(TerminalText.escapeLine(describe(start, duration, passed)));
    return passed && publishFailed ? ExitCode.FAILED : exitCode;
  }

  private String describe(Instant start, Duration duration, boolean passed) {
    return "Restore test: started=%s snapshot=%s sha256=%s server=\"%s\" seconds=%d result=%s"
        .formatted(
            start.truncatedTo(ChronoUnit.SECONDS),
            location,
            sha256,
            serverVersion,
            duration.toSeconds(),
            passed ? "passed" : "failed");
  }

  /** Returns false only if sending failed. With {@code --history}, nothing is sent. */
  private boolean publishResult(boolean passed) {
    if (metrics.isEmpty()) {
      context.printStderr(
          "The restore test %s. With --history, no metric is published, so 'status' and the alarms don't see this result."
              .formatted(passed ? "passed" : "failed"));
      return true;
    }
    String result =
        "The restore test of %s %s"
            .formatted(metrics.get().cluster(), passed ? "passed" : "failed");
    try {
      metrics.get().recordRestoreTest(passed);
      context.printStderr(result + ". The result was recorded in CloudWatch.");
      return true;
    } catch (ExplainedException failure) {
      context.printStderr(
          result + ", but the result couldn't be recorded. " + failure.getMessage());
      return false;
    }
  }
}
