package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.check.ClusterComparison;

/**
 * Where the backup of the target cluster is stored before a restore. It must not go under another
 * cluster's S3 prefix, where it would become that cluster's newest snapshot and trigger an alarm.
 */
public enum BackupLocation {
  NONE,
  LOCAL_FILE,
  /** The S3 bucket, under the prefix that {@code CLUSTER_NAME} names. */
  S3_PREFIX;

  /** Chooses the location. The check of the S3 prefix is only run if its result matters. */
  public static BackupLocation choose(
      ClusterComparison comparison, boolean wantsBackup, IoSupplier<Boolean> prefixBelongsToCluster)
      throws IOException, InterruptedException {
    if (!wantsBackup || comparison.forcesNewCluster()) {
      return NONE;
    }
    // A copy of a cluster can have the original's cluster ID, so the ID can't show whose S3 prefix
    // this is. Use a local file in that case.
    boolean mayBeCopy =
        comparison.sourceRelation() == ClusterComparison.SourceRelation.SAME_ID_OTHER_NODES;
    if (mayBeCopy || comparison.target().contents().hasOnlyDefaults()) {
      return LOCAL_FILE;
    }
    return prefixBelongsToCluster.get() ? S3_PREFIX : LOCAL_FILE;
  }

  /**
   * Returns whether the S3 prefix can be assumed to belong to the cluster. It can't if its newest
   * snapshot, not counting pre-restore backups, has another cluster's ID.
   */
  public static boolean prefixBelongsToCluster(SnapshotCatalog catalog, TargetCluster cluster)
      throws IOException, InterruptedException {
    // The list is sorted newest first.
    for (ListedSnapshot listedSnapshot : catalog.listNewestFirst()) {
      if (!listedSnapshot.name().isPreRestoreBackup()) {
        Optional<String> id = catalog.head(listedSnapshot.name()).flatMap(BucketObject::clusterId);
        return id.isEmpty() || id.get().equals(cluster.activeNode().clusterId());
      }
    }
    return true;
  }
}
