package vaultsnapshot.cli.plan;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.suggest.Suggestions;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A plan with everything that its reader needs to know. The text and the JSON are both rendered
 * from it.
 *
 * @param clusterName the {@code CLUSTER_NAME} under which the cluster's backups are stored, if that
 *     is known for certain
 * @param snapshots the snapshot to recover from, and for {@code undo} also the snapshot after the
 *     incident, unless that is the running cluster
 * @param excluded the paths that the user has excluded
 * @param backup whether the run backs up the cluster first; empty if it needs no backup, or for a
 *     saved plan
 */
public record PlanReport(
    Operation operation,
    Cluster cluster,
    Optional<String> clusterName,
    List<Snapshot> snapshots,
    TimeWindow window,
    Plan plan,
    Optional<Downtime> downtime,
    List<FullPath> excluded,
    Suggestions suggestions,
    Optional<Backup> backup,
    List<Hint> hints) {

  public PlanReport {
    if (plan.notices().stream().anyMatch(notice -> notice.is(SnapshotWarning.OTHER_CLUSTER))) {
      suggestions = suggestions.inOtherCluster();
    }
  }

  public PlanReport(
      Operation operation,
      Cluster cluster,
      Optional<String> clusterName,
      List<Snapshot> snapshots,
      TimeWindow window,
      Plan plan,
      Optional<Downtime> downtime,
      List<FullPath> excluded,
      Suggestions suggestions) {
    this(
        operation,
        cluster,
        clusterName,
        snapshots,
        window,
        plan,
        downtime,
        excluded,
        suggestions,
        Optional.empty(),
        List.of());
  }

  /** Whether a run that replaces data backs up the cluster, or why it doesn't. */
  public enum Backup {
    /** The run will take a backup before its first write. */
    TAKEN,
    /** The user passed {@code --no-backup}. */
    SKIPPED,
    /** The user passed {@code --no-backup}, but the pause always takes one. */
    ONLY_OF_PAUSE,
    /** The token may not take a snapshot. */
    DENIED,
    /** The token has a use limit. */
    LIMITED_TOKEN,
    /** The token couldn't be looked up. */
    UNKNOWN_TOKEN,
    /** The active node can't be reached from this machine. */
    NO_ACTIVE_NODE
  }

  public enum Operation {
    RECOVER,
    UNDO
  }

  /**
   * The cluster that the plan changes.
   *
   * @param namespace the user's {@code VAULT_NAMESPACE}, to which displayed paths are relative
   */
  public record Cluster(String address, String id, String name, String namespace) {
    /**
     * Returns the {@code CLUSTER_NAME} in a snapshot's S3 key, but only if the snapshot has this
     * cluster's ID.
     */
    public Optional<String> nameIn(SnapshotWithFile stored) throws IOException {
      return stored.snapshot().clusterId().equals(Optional.of(id))
          ? stored.file().clusterName()
          : Optional.empty();
    }
  }

  public record Snapshot(String location, String sha256, Instant takenAt) {}

  public record Downtime(long seconds, List<String> warnings) {}

  /** Returns the report of the same run, with more paths listed as excluded. */
  public PlanReport excluding(Collection<FullPath> paths) {
    return copy(
        Stream.concat(excluded.stream(), paths.stream()).distinct().sorted().toList(),
        backup,
        hints);
  }

  public PlanReport withBackup(Optional<Backup> planned) {
    return copy(excluded, planned, hints);
  }

  public PlanReport withHints(List<Hint> more) {
    return copy(excluded, backup, Stream.concat(hints.stream(), more.stream()).toList());
  }

  private PlanReport copy(List<FullPath> excluded, Optional<Backup> backup, List<Hint> hints) {
    return new PlanReport(
        operation,
        cluster,
        clusterName,
        snapshots,
        window,
        plan,
        downtime,
        excluded,
        suggestions,
        backup,
        hints);
  }

  public boolean takesBackup() {
    return backup.equals(Optional.of(Backup.TAKEN));
  }
}
