package vaultsnapshot.cli.plan;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A plan with everything that its reader needs to know. The text and the JSON are both rendered
 * from it.
 *
 * @param snapshots the one to recover from, and for {@code undo} also the one after the incident,
 *     unless that is the running cluster
 * @param excluded the paths that the user has excluded
 */
public record PlanReport(
    Operation operation,
    Cluster cluster,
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
   * @param namespace the one in which the user types paths
   */
  public record Cluster(String address, String id, String name, String namespace) {}

  public record Snapshot(String location, String sha256, Instant takenAt) {}

  public record Downtime(long seconds, List<String> warnings) {}

  /** Returns the report of the same run, with more paths listed as excluded. */
  public PlanReport excluding(Collection<FullPath> paths) {
    return new PlanReport(
        operation,
        cluster,
        snapshots,
        window,
        plan,
        downtime,
        Stream.concat(excluded.stream(), paths.stream()).distinct().sorted().toList(),
        suggestions);
  }
}
