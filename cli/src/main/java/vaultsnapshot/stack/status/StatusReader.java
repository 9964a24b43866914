package vaultsnapshot.stack.status;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.status.ClusterMetrics.Datapoint;
import vaultsnapshot.stack.status.HealthProblem.Severity;

/**
 * Reads the backup status of the cluster that a stack backs up. It changes nothing.
 *
 * @param otherStacks the other known stacks, in any account and Region
 * @param backupCommand the command that the advice suggests for taking a backup
 */
public record StatusReader(
    BackupStack stack,
    List<BackupStack> otherStacks,
    boolean usesPathStyle,
    String backupCommand,
    Instant now) {
  private static final Duration S3_TIMEOUT = Duration.ofMinutes(3); // For each stack's read.

  public BackupStatus read() throws IOException, InterruptedException {
    try {
      return readOrThrow();
    } catch (ExplainedException failure) {
      return BackupStatus.unknown(stack.clusterName(), stack.name(), stack.aws().region(), failure);
    }
  }

  private BackupStatus readOrThrow() throws IOException, InterruptedException {
    stack.requireSupported();
    StorageSettings storage =
        new StorageSettings(stack.bucket(), stack.clusterName(), usesPathStyle);
    try (S3Client s3 = stack.aws().newS3Client(storage)) {
      Bucket bucket = new Bucket(s3, storage, Instant.now().plus(S3_TIMEOUT));
      FunctionLog backupLog = new FunctionLog(stack, FunctionLog.Kind.BACKUP);
      FunctionLog auditLog = new FunctionLog(stack, FunctionLog.Kind.AUDIT);
      BucketStatusReader reader =
          new BucketStatusReader(
              stack, new SnapshotCatalog(bucket), backupCommand, backupLog, auditLog, now);
      StatusColumn lastBackup = StatusColumn.readOrUnknown(reader::readBackupHealth);
      StatusColumn lastAudit = StatusColumn.readOrUnknown(reader::readAuditHealth);
      // Read the alarms after the bucket, which tells both logs when their function last succeeded.
      List<IoSupplier<StatusColumn>> independentReaders =
          List.of(
              new AlarmReader(stack, lastBackup, backupLog, auditLog, now)::read,
              new ScheduleReader(stack)::read,
              this::readRestoreTestHealth);
      List<StatusColumn> columns =
          ParallelCalls.map(
              independentReaders.size(), independentReaders, StatusColumn::readOrUnknown);
      StatusColumn alarms = columns.get(0);
      StatusColumn schedule = columns.get(1);
      StatusColumn restoreTest = columns.get(2);
      // Attach the error now, so that a search for the note below doesn't add it to the column too.
      lastBackup = backupLog.attachErrorTo(lastBackup);
      List<String> notes =
          Stream.of(
                  recentFailureNote(lastBackup, backupLog),
                  stack.rollbackAdvice(),
                  sharedMetricsNote())
              .flatMap(Optional::stream)
              .toList();
      return new BackupStatus(
          stack.clusterName(),
          stack.name(),
          stack.aws().region(),
          reader.readStackVersion(),
          lastBackup,
          schedule,
          auditLog.attachErrorTo(lastAudit),
          StatusColumn.readOrUnknown(reader::readReplicationHealth),
          restoreTest,
          alarms,
          notes);
    }
  }

  /** Reports a failed backup that no problem shows yet, because Lambda may still retry it. */
  private static Optional<String> recentFailureNote(StatusColumn lastBackup, FunctionLog log) {
    if (!lastBackup.label().equals(StatusColumn.OK) || lastBackup.error().isPresent()) {
      return Optional.empty();
    }
    return log.findError()
        .map(error ->
            "The backup function failed at %s, after the last backup. Lambda may still retry a scheduled backup. The error was: %s"
                .formatted(error.time().truncatedTo(ChronoUnit.SECONDS), error.message()));
  }

  /** This is only a note, because a migration runs two such stacks for a while. */
  private Optional<String> sharedMetricsNote() {
    List<String> names =
        otherStacks.stream().filter(stack::sharesMetricsWith).map(BackupStack::name).toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "This stack shares its CloudWatch metrics with %s, which has the same ClusterName, so one stack's backups can hide the other's failure from the alarms. Unless you are migrating between them, give each stack its own ClusterName."
                .formatted(String.join(", ", names)));
  }

  /** Without RestoreTestDays, a missing or old test is no problem, but a failed one is. */
  private StatusColumn readRestoreTestHealth() throws ExplainedException {
    Optional<Duration> maxAge = stack.maxRestoreTestAge();
    Optional<Datapoint> last =
        ClusterMetrics.of(stack).readLastPoint(ClusterMetrics.RESTORE_TEST_FAILED, now);
    if (last.isEmpty()) {
      return maxAge.isEmpty()
          ? StatusColumn.ofLabel("never")
          : StatusColumn.ofProblem(
              "never",
              Severity.WARNING,
              "RestoreTestDays is set, but no restore test was recorded in CloudWatch. Schedule one as described in docs/operate/restore-test.md.");
    }
    Instant time = last.get().time();
    if (last.get().value() != 0) {
      return StatusColumn.ofProblem(
              "failed",
              Severity.WARNING,
              "The last restore test failed. Read the output of your last 'vault-snapshot open --record' run, fix the cause, and run the test again.")
          .withTime(time);
    }
    if (maxAge.isPresent() && time.plus(maxAge.get()).isBefore(now)) {
      return StatusColumn.ofProblem(
              "overdue",
              Severity.WARNING,
              "The last restore test is older than RestoreTestDays (%d). Check that your scheduled restore test job still runs (see docs/operate/restore-test.md)."
                  .formatted(maxAge.get().toDays()))
          .withTime(time);
    }
    return StatusColumn.ofLabel("passed").withTime(time);
  }
}
