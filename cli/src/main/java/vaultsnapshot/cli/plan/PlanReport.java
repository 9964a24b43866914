package vaultsnapshot.cli.plan;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A plan with everything that its reader needs to know. The text and the JSON are both rendered
 * from it.
 *
 * @param storedClusterName the {@code CLUSTER_NAME} under which the cluster's backups are stored,
 *     if that is known for certain
 * @param snapshots the snapshot to recover from, and for {@code undo} also the snapshot after the
 *     incident, unless that is the running cluster
 * @param incidentWindow the times of the incident, as the user gave them to {@code undo}
 * @param backupDecision empty if the run needs no backup, and for a saved plan
 */
public record PlanReport(
    Operation operation,
    Cluster cluster,
    Optional<String> storedClusterName,
    List<Snapshot> snapshots,
    TimeWindow incidentWindow,
    Plan plan,
    Optional<Downtime> downtime,
    List<FullPath> excludedPaths,
    Suggester suggester,
    Optional<BackupDecision> backupDecision,
    List<Hint> hints) {

  /** Tells the suggester what limits its advice: another source cluster, and secrets to spare. */
  public PlanReport {
    if (plan.notices().stream().anyMatch(notice -> notice.is(SnapshotWarning.OTHER_CLUSTER))) {
      suggester = suggester.withOtherSourceCluster();
    }
    suggester =
        suggester.withSparedSecrets(
            plan.skipped().stream()
                .filter(skip -> skip.hasReason(ItemProblem.HAS_NEWER_VERSION))
                .map(Skip::path)
                .toList());
  }

  public PlanReport(
      Operation operation,
      Cluster cluster,
      Optional<String> storedClusterName,
      List<Snapshot> snapshots,
      TimeWindow incidentWindow,
      Plan plan,
      Optional<Downtime> downtime,
      List<FullPath> excludedPaths,
      Suggester suggester) {
    this(
        operation,
        cluster,
        storedClusterName,
        snapshots,
        incidentWindow,
        plan,
        downtime,
        excludedPaths,
        suggester,
        /* backupDecision= */ Optional.empty(),
        /* hints= */ List.of());
  }

  /** Whether a run that replaces data backs up the cluster, or why it doesn't. */
  public enum BackupDecision {
    WILL_BE_TAKEN,
    /** The user passed {@code --no-backup}. */
    SKIPPED_BY_USER,
    /** The user passed {@code --no-backup}, but the pause always takes one. */
    FORCED_BY_PAUSE,
    NO_PERMISSION,
    TOKEN_HAS_USE_LIMIT,
    TOKEN_CHECK_FAILED,
    /** The active node can't be reached from this machine. */
    NO_ACTIVE_NODE
  }

  public enum Operation {
    RECOVER,
    UNDO
  }

  /** The cluster to change. Paths are shown relative to the user's {@code VAULT_NAMESPACE}. */
  public record Cluster(String address, String id, String name, String namespace) {
    /** Returns the {@code CLUSTER_NAME} in the S3 key of a snapshot with this cluster's ID. */
    public Optional<String> storedNameOf(SnapshotWithFile stored) throws IOException {
      return stored.snapshot().clusterId().equals(Optional.of(id))
          ? stored.file().clusterName()
          : Optional.empty();
    }
  }

  public record Snapshot(String location, String sha256, Instant takenAt) {}

  public record Downtime(long seconds, List<String> warnings) {}

  public PlanReport withAddedExclusions(Collection<FullPath> paths) {
    return copy(
        Stream.concat(excludedPaths.stream(), paths.stream()).distinct().sorted().toList(),
        backupDecision,
        hints);
  }

  public PlanReport withBackupDecision(Optional<BackupDecision> decision) {
    return copy(excludedPaths, decision, hints);
  }

  public PlanReport withAddedHints(List<Hint> added) {
    return copy(
        excludedPaths, backupDecision, Stream.concat(hints.stream(), added.stream()).toList());
  }

  private PlanReport copy(
      List<FullPath> excludedPaths, Optional<BackupDecision> backupDecision, List<Hint> hints) {
    return new PlanReport(
        operation,
        cluster,
        storedClusterName,
        snapshots,
        incidentWindow,
        plan,
        downtime,
        excludedPaths,
        suggester,
        backupDecision,
        hints);
  }

  /** Returns whether an undo compares a longer period than the one between the typed times. */
  public boolean isWiderThanWindow() {
    boolean endsNow = snapshots.size() == 1;
    return snapshots.stream().map(Snapshot::takenAt).anyMatch(incidentWindow::isOutside)
        || (endsNow && incidentWindow.end().isPresent());
  }

  public boolean backsUpFirst() {
    return backupDecision.equals(Optional.of(BackupDecision.WILL_BE_TAKEN));
  }
}
