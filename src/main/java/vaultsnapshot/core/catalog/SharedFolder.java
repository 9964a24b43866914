package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.core.s3.BucketObject;

/** Finds out whether several clusters store their snapshots under the same S3 prefix. */
public record SharedFolder(SnapshotCatalog catalog) {
  /**
   * How many of the newest snapshots to check: about two days of hourly snapshots. Each costs one
   * S3 request.
   */
  private static final int MAX_CHECKED = 50;

  /**
   * Returns a warning if the newest snapshots alternate between clusters, meaning that at least two
   * cluster IDs reappear after another ID. A rebuild followed by a restore of the old data makes
   * only one ID reappear, so it isn't reported.
   */
  public Optional<String> findProblem() throws IOException, InterruptedException {
    Map<String, String> clusters = new TreeMap<>();
    String previousId = "";
    Set<String> cameBack = new HashSet<>();
    // Skip the backups taken before a restore: with a wrong CLUSTER_NAME, a restore stores one
    // snapshot of another cluster here.
    List<ListedSnapshot> snapshots =
        catalog.list().stream().filter(listed -> !listed.name().beforeRestore()).toList();
    for (ListedSnapshot listed : snapshots.subList(0, Math.min(MAX_CHECKED, snapshots.size()))) {
      Optional<BucketObject> stored = catalog.find(listed.name());
      String id = stored.flatMap(BucketObject::clusterId).orElse(previousId);
      if (!id.equals(previousId)) {
        String cluster = stored.map(ObjectMetadata::describeCluster).orElseThrow();
        if (clusters.putIfAbsent(id, cluster) != null) {
          cameBack.add(id);
        }
        previousId = id;
      }
    }
    return cameBack.size() > 1
        ? Optional.of(
            "Several clusters store their snapshots in %s: %s. You could restore the wrong cluster's data. Give each its own CLUSTER_NAME (the stack parameter ClusterName). After that, this warning clears within %s backups"
                .formatted(catalog.keyPrefix(), String.join(", ", clusters.values()), MAX_CHECKED))
        : Optional.empty();
  }
}
