package vaultsnapshot.support.plans;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.archive.SnapshotMeta;
import vaultsnapshot.recovery.cluster.ClusterContents;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Compares a recorded snapshot with made-up clusters. */
public final class Comparisons {
  private Comparisons() {}

  /**
   * Returns the comparison of {@code awskms.snap} with a cluster that has data.
   *
   * @param sealOf the recorded snapshot whose seal the cluster has
   */
  public static ClusterComparison of(
      ClusterComparison.SourceRelation source, String sealOf, boolean newCluster)
      throws IOException, InterruptedException {
    SnapshotOrigin origin = origin("awskms");
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      TargetCluster simulated = cluster.target();
      TargetCluster target =
          new TargetCluster(
              simulated.activeNode(),
              simulated.advertisedAddress(),
              Map.of(),
              Set.of("own:8201"),
              simulated.hostNames(),
              new ClusterContents(Map.of("policies", List.of("app")), true, Set.of()),
              origin(sealOf).seal(),
              origin(sealOf).keyFingerprints(),
              origin.highestVersionRun(),
              Set.of(),
              Map.of(),
              simulated.plugins());
      String id = source == ClusterComparison.SourceRelation.OTHER_CLUSTER ? "other" : "id";
      String node =
          source == ClusterComparison.SourceRelation.SAME_CLUSTER ? "own:8201" : "other:8201";
      SnapshotMeta meta = new SnapshotMeta(1, "", 1, 1, 1, Set.of(node));
      return new ClusterComparison(
          target, Optional.of(id), Optional.empty(), meta, origin, newCluster, Optional.empty());
    }
  }

  private static SnapshotOrigin origin(String name) throws IOException {
    return SnapshotOrigin.fromArchiveStart(
        new ByteArrayInputStream(OpenableSnapshots.read(name + ".snap")));
  }
}
