package vaultsnapshot.stack.status;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.stack.StackVersion;
import vaultsnapshot.stack.check.StackCheck.StackFinding;

/**
 * The current health of a cluster's backups, in the columns that {@code status} shows.
 *
 * @param stackNotes advice that belongs to no column, and doesn't affect the health
 */
public record BackupStatus(
    String cluster,
    String stack,
    String region,
    StackVersion version,
    StatusColumn lastBackup,
    StatusColumn schedule,
    StatusColumn lastAudit,
    StatusColumn replication,
    StatusColumn restoreTest,
    StatusColumn alarms,
    List<String> stackNotes) {

  /** Returns the status of a cluster whose stack is missing or can't be inspected. */
  public static BackupStatus unknown(
      String cluster, String stack, String region, IOException reason) {
    StatusColumn unknown = StatusColumn.unknown(reason);
    return new BackupStatus(
        cluster,
        stack,
        region,
        StackVersion.UNKNOWN,
        unknown,
        unknown,
        unknown,
        unknown,
        unknown,
        unknown,
        List.of());
  }

  /** Sets the version that the backup function just reported. The default is the last audit's. */
  public BackupStatus withVersion(StackVersion reportedVersion) {
    return new BackupStatus(
        cluster,
        stack,
        region,
        reportedVersion,
        lastBackup,
        schedule,
        lastAudit,
        replication,
        restoreTest,
        alarms,
        stackNotes);
  }

  /**
   * Returns why the alarms alert nobody, and what couldn't be read although backups or alerts
   * depend on it. Each of these findings fails {@code check}.
   */
  public List<StackFinding> findingsForCheck() {
    return Stream.of(
            lastBackup.findingsForCheck("last backup", "the bucket has a recent backup"),
            schedule.findingsForCheck("schedule", "the schedules are enabled"),
            alarms.findingsForCheck(AlarmReader.CHECK_NAME, "the alarms can alert you"))
        .flatMap(List::stream)
        .toList();
  }

  /** Leaves out what {@link #findingsForCheck} returns. */
  public BackupStatus withoutFindingsPrintedByCheck() {
    return new BackupStatus(
        cluster,
        stack,
        region,
        version,
        lastBackup.withoutFindingsPrintedByCheck(),
        schedule.withoutFindingsPrintedByCheck(),
        lastAudit,
        replication,
        restoreTest,
        alarms.withoutFindingsPrintedByCheck(),
        stackNotes);
  }

  public List<StatusColumn> columns() {
    return List.of(lastBackup, schedule, lastAudit, replication, restoreTest, alarms);
  }

  /** Returns the distinct problems of all columns, worst first. */
  public List<HealthProblem> problems() {
    return columns().stream()
        .flatMap(column -> column.problems().stream())
        .distinct()
        .sorted(Comparator.comparing(HealthProblem::severity))
        .toList();
  }

  public List<String> notes() {
    Stream<String> columnNotes = columns().stream().flatMap(column -> column.notes().stream());
    Stream<String> stackAdvice =
        Stream.concat(stackNotes.stream(), version.upgradeAdvice().stream());
    return Stream.concat(columnNotes, stackAdvice).distinct().toList();
  }

  public boolean isHealthy() {
    return problems().isEmpty();
  }

  /** Returns whether backups are known to be off, overdue or failing. */
  public boolean hasFailed() {
    return problems().stream()
        .anyMatch(problem -> problem.severity() == HealthProblem.Severity.FAILED);
  }
}
