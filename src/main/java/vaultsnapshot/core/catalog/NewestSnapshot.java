package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import vaultsnapshot.core.s3.BucketObject;

/**
 * Finds the snapshot with the newest data up to a given time.
 *
 * @param notes receives a message if the snapshots have several cluster IDs. After a rebuild, users
 *     may want the old cluster's data
 */
public record NewestSnapshot(SnapshotCatalog catalog, Consumer<String> notes) {
  /**
   * The label prefix of the backups that {@code restore} takes before it replaces a cluster's data.
   * The search for the newest snapshot skips these backups.
   */
  public static final String BEFORE_RESTORE = "before-restore";

  /** The most snapshots whose metadata a search reads. Each costs one S3 request. */
  private static final int MAX_CHECKED = 100;

  /**
   * How long after the time in a snapshot's name its download can begin, if the event arrived on
   * time. The delay is normally a few seconds, and longer after a Raft election.
   */
  private static final Duration MAX_START = Duration.ofMinutes(5);

  /**
   * Returns the newest snapshot taken by the given time, if any. Passing the exact time in a
   * snapshot's name selects that snapshot, unless Lambda delivered its event late.
   */
  public Optional<SnapshotName> find(Instant until) throws IOException, InterruptedException {
    List<SnapshotName> candidates =
        catalog.list().stream()
            .map(ListedSnapshot::name)
            .filter(name -> !name.scheduledAt().isAfter(until))
            .filter(name -> !name.beforeRestore())
            .limit(MAX_CHECKED)
            .toList();
    Optional<SnapshotName> newest = Optional.empty();
    Instant newestTime = Instant.MIN;
    Map<String, String> newestByCluster = new LinkedHashMap<>();
    for (SnapshotName name : candidates) {
      Optional<BucketObject> stored = catalog.find(name);
      if (stored.isEmpty()) {
        continue;
      }
      Instant takenAt = ObjectMetadata.takenAt(name, stored.get());
      boolean named = name.scheduledAt().equals(until) && takenAt.isBefore(until.plus(MAX_START));
      if (takenAt.isAfter(until) && !named) {
        continue;
      }
      if (takenAt.isAfter(newestTime)) {
        newest = Optional.of(name);
        newestTime = takenAt;
      }
      String line = "\n  " + name.key() + " from " + ObjectMetadata.describeCluster(stored.get());
      stored.get().clusterId().ifPresent(id -> newestByCluster.putIfAbsent(id, line));
    }
    if (newestByCluster.size() > 1) {
      notes.accept(
          "This S3 prefix has snapshots from %s different cluster IDs, which is normal after a rebuild. Using the newest snapshot, %s. To use another cluster's data, specify its snapshot. The newest snapshot of each cluster:%s"
              .formatted(
                  newestByCluster.size(),
                  newest.orElseThrow().key(),
                  String.join("", newestByCluster.values())));
    }
    return newest;
  }
}
