package vaultsnapshot.cli.plan;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.selection.OpenedSnapshot;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A plan with everything that its reader needs to know. The text and the JSON are both rendered
 * from it.
 *
 * @param clusterName the name under which the user backs up the cluster, if that is certain
 * @param snapshots the snapshot to recover from, and for {@code undo} also the snapshot after the
 *     incident, unless that is the running cluster
 * @param excluded the paths that the user has excluded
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
    Suggestions suggestions) {

  public enum Operation {
    RECOVER,
    UNDO
  }

  /**
   * The cluster that the plan changes.
   *
   * @param namespace the namespace in which the user types paths
   */
  public record Cluster(String address, String id, String name, String namespace) {
    /** Returns the name under which a snapshot of this very cluster is stored. */
    public Optional<String> nameIn(OpenedSnapshot stored) throws IOException {
      return stored.snapshot().clusterId().equals(Optional.of(id))
          ? stored.file().clusterName()
          : Optional.empty();
    }
  }

  public record Snapshot(String location, String sha256, Instant takenAt) {}

  public record Downtime(long seconds, List<String> warnings) {}

  /** Returns the report of the same run, with more paths listed as excluded. */
  public PlanReport excluding(Collection<FullPath> paths) {
    return new PlanReport(
        operation,
        cluster,
        clusterName,
        snapshots,
        window,
        plan,
        downtime,
        Stream.concat(excluded.stream(), paths.stream()).distinct().sorted().toList(),
        suggestions);
  }
}
