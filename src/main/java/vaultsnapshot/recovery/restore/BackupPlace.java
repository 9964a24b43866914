package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.cluster.TargetCluster;

/**
 * Where the pre-restore backup is stored. Under another cluster's S3 prefix, it would become that
 * cluster's newest snapshot and trigger an alarm.
 */
public enum BackupPlace {
  NONE,
  LOCAL_FILE,
  /** The {@code CLUSTER_NAME} prefix in the bucket. */
  FOLDER;

  /**
   * Chooses the place.
   *
   * @param wanted false if the user has turned the backup off
   * @param isOwnFolder see {@link #isOwnFolder}. It is only run if the answer matters
   */
  public static BackupPlace choose(
      ClusterComparison comparison, boolean wanted, Task<Boolean> isOwnFolder)
      throws IOException, InterruptedException {
    if (!wanted || comparison.newCluster()) {
      return NONE;
    }
    // A copy can have the cluster ID of the original.
    boolean mayBeCopy = comparison.source() == ClusterComparison.Source.OTHER_NODES;
    if (mayBeCopy || comparison.target().contents().isEmpty()) {
      return LOCAL_FILE;
    }
    return isOwnFolder.run() ? FOLDER : LOCAL_FILE;
  }

  /** Returns false if the newest snapshot under the S3 prefix was taken from another cluster. */
  public static boolean isOwnFolder(SnapshotCatalog folder, TargetCluster cluster)
      throws IOException, InterruptedException {
    for (ListedSnapshot listed : folder.list()) {
      if (!listed.name().beforeRestore()) {
        Optional<String> id = folder.find(listed.name()).flatMap(BucketObject::clusterId);
        return id.isEmpty() || id.get().equals(cluster.node().clusterId());
      }
    }
    return true;
  }
}
