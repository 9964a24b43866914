package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;

/** Finds out whether several clusters store their snapshots under the same S3 prefix. */
public record SharedPrefixCheck(SnapshotCatalog catalog) {
  /** About two days of hourly snapshots. Checking each costs one S3 request. */
  private static final int MAX_SNAPSHOTS_CHECKED = 50;

  /**
   * How much older than the newest snapshot a checked one may be. Retention thins out the older
   * snapshots, so with rare backups, the newest 50 would span more than a year.
   */
  private static final Duration MAX_AGE = Duration.ofDays(30);

  /** The fewest snapshots that can show two clusters alternating. They are checked at any age. */
  private static final int MIN_SNAPSHOTS_CHECKED = 4;

  @FunctionalInterface
  public interface Lookup {
    Optional<BucketObject> find(SnapshotName name) throws BucketException, InterruptedException;
  }

  /**
   * Returns a warning if the newest snapshots alternate between clusters, meaning that at least two
   * cluster IDs reappear after another ID. A rebuild followed by a restore of the old data makes
   * only one ID reappear, so it isn't reported.
   *
   * @throws IOException if a snapshot can't be read, unless the others show the problem
   */
  public Optional<String> findProblem() throws IOException, InterruptedException {
    return findProblem(catalog::head);
  }

  /** Lets the caller read the metadata, so that other checks can share the S3 requests. */
  public Optional<String> findProblem(Lookup lookup) throws IOException, InterruptedException {
    Map<String, String> clustersById = new TreeMap<>();
    String previousId = "";
    Set<String> reappearedIds = new HashSet<>();
    List<BucketException> denials = new ArrayList<>();
    for (ListedSnapshot snapshot : listSnapshotsToCheck()) {
      Optional<BucketObject> object = Optional.empty();
      try {
        object = lookup.find(snapshot.name());
      } catch (BucketException failure) {
        if (!failure.isPermanentDenial()) {
          throw failure;
        }
        denials.add(failure);
      }
      String id = object.flatMap(BucketObject::clusterId).orElse(previousId);
      if (!id.equals(previousId)) {
        String description = object.map(ObjectMetadata::describeCluster).orElseThrow();
        if (clustersById.putIfAbsent(id, description) != null) {
          reappearedIds.add(id);
        }
        previousId = id;
      }
    }
    if (reappearedIds.size() > 1) {
      return Optional.of(
          "Several clusters store their snapshots in %s: %s. You could restore the wrong cluster's data. Give each its own CLUSTER_NAME (the stack parameter ClusterName). After that, this warning clears within %s days, or sooner with frequent backups"
              .formatted(
                  catalog.keyPrefix(), String.join(", ", clustersById.values()), MAX_AGE.toDays()));
    }
    if (!denials.isEmpty()) {
      throw denials.getFirst();
    }
    return Optional.empty();
  }

  private List<ListedSnapshot> listSnapshotsToCheck() throws IOException, InterruptedException {
    // Skip the backups taken before a restore: with a wrong CLUSTER_NAME, a restore stores
    // one snapshot of another cluster here.
    List<ListedSnapshot> snapshots =
        catalog.listNewestFirst().stream()
            .filter(snapshot -> !snapshot.name().isPreRestoreBackup())
            .toList();
    long recentCount =
        snapshots.stream()
            .map(snapshot -> snapshot.name().timestamp())
            .filter(time -> time.plus(MAX_AGE).isAfter(snapshots.getFirst().name().timestamp()))
            .count();
    return snapshots.stream()
        .limit(Math.clamp(recentCount, MIN_SNAPSHOTS_CHECKED, MAX_SNAPSHOTS_CHECKED))
        .toList();
  }
}
