package vaultsnapshot.stack.status;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.status.ClusterMetrics.Point;
import vaultsnapshot.stack.status.HealthProblem.Severity;

/**
 * Reads the backup status of the cluster that a stack backs up. It changes nothing.
 *
 * @param others the other known stacks, in any account and Region
 * @param pathStyle whether to use path-style S3 URLs
 * @param backupCommand the command with which the user can take a backup
 */
public record StatusReader(
    BackupStack stack,
    List<BackupStack> others,
    boolean pathStyle,
    String backupCommand,
    Instant now) {
  private static final Duration S3_LIMIT = Duration.ofMinutes(3);

  public ClusterStatus read() throws InterruptedException {
    try {
      return readColumns();
    } catch (ExplainedException incomplete) {
      return ClusterStatus.unknown(
          stack.cluster(), stack.name(), stack.account().region(), incomplete);
    }
  }

  private ClusterStatus readColumns() throws ExplainedException, InterruptedException {
    stack.requireUsable();
    StorageSettings storage = new StorageSettings(stack.bucket(), stack.cluster(), pathStyle);
    try (S3Client s3 = stack.account().s3(storage)) {
      Bucket bucket = new Bucket(s3, storage, Instant.now().plus(S3_LIMIT));
      FunctionLog backupLog = new FunctionLog(stack, FunctionLog.Kind.BACKUP);
      FunctionLog auditLog = new FunctionLog(stack, FunctionLog.Kind.AUDIT);
      BucketStatus stored =
          new BucketStatus(
              stack, new SnapshotCatalog(bucket), backupCommand, backupLog, auditLog, now);
      Health lastBackup = Health.read(stored::lastBackup);
      Health lastAudit = Health.read(stored::lastAudit);
      // Read the alarms after the bucket, which tells both logs when their function last succeeded.
      Health alarms =
          Health.read(new AlarmStatus(stack, lastBackup, backupLog, auditLog, now)::read);
      return new ClusterStatus(
          stack.cluster(),
          stack.name(),
          stack.account().region(),
          stored.version(),
          backupLog.addTo(lastBackup),
          Health.read(new ScheduleStatus(stack)::read),
          auditLog.addTo(lastAudit),
          Health.read(stored::replication),
          Health.read(this::restoreTest),
          alarms,
          Stream.concat(stack.rollbackAdvice().stream(), sharedMetrics().stream()).toList());
    }
  }

  /** This is only a note, because a migration runs two such stacks for a while. */
  private Optional<String> sharedMetrics() {
    List<String> names =
        others.stream().filter(stack::sharesMetricsWith).map(BackupStack::name).toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "This stack shares its CloudWatch metrics with %s, which has the same ClusterName, so one stack's backups can hide the other's failure from the alarms. Unless you are migrating between them, give each stack its own ClusterName."
                .formatted(String.join(", ", names)));
  }

  /**
   * Returns the status of the last restore test. If the stack doesn't set RestoreTestDays, tests
   * are optional, so a missing or old test is no problem, but a failed one is.
   */
  private Health restoreTest() throws ExplainedException {
    Optional<Duration> maxAge = stack.maxRestoreTestAge();
    Optional<Point> last = ClusterMetrics.of(stack).last(ClusterMetrics.RESTORE_TEST_FAILED, now);
    if (last.isEmpty()) {
      return maxAge.isEmpty()
          ? Health.good("never")
          : Health.bad(
              "never",
              Severity.WARNING,
              "RestoreTestDays is set, but no restore test was recorded in CloudWatch. Schedule one as described in docs/operate/restore-test.md.");
    }
    Instant time = last.get().time();
    if (last.get().value() != 0) {
      return Health.bad(
              "failed",
              Severity.WARNING,
              "The last restore test failed. Read the output of your last 'vault-snapshot open --record' run, fix the cause, and run the test again.")
          .withTime(time);
    }
    if (maxAge.isPresent() && time.plus(maxAge.get()).isBefore(now)) {
      return Health.bad(
              "overdue",
              Severity.WARNING,
              "The last restore test is older than RestoreTestDays (%d). Check that your scheduled restore test job still runs (see docs/operate/restore-test.md)."
                  .formatted(maxAge.get().toDays()))
          .withTime(time);
    }
    return Health.good("passed").withTime(time);
  }
}
