package vaultsnapshot.core.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;

/**
 * The snapshots in all folders of a bucket. A shared bucket can be huge, so only the beginning of
 * each folder is read.
 *
 * @param clusters the folders with snapshots of this program
 * @param foreignKeys snapshots that other tools stored
 * @param complete whether all folders were read
 */
public record BucketOverview(List<String> clusters, List<String> foreignKeys, boolean complete) {
  private static final String PACKED =
      "\\.(gz|zip|xz|zst|bz2|lz4|7z|tar|tgz|gpg|pgp|asc|age|enc|b64)";

  /** Each folder needs one request. */
  private static final int MAX_FOLDERS = 30;

  private static final int FULL_PAGE = 1_000;

  /** Reads the overview. This fails with credentials that are limited to one folder. */
  public static BucketOverview read(Bucket bucket) throws BucketException, InterruptedException {
    List<String> keys = new ArrayList<>(bucket.firstKeys("", false));
    List<String> folders = keys.stream().filter(key -> key.endsWith("/")).toList();
    boolean complete = folders.size() <= MAX_FOLDERS && keys.size() < FULL_PAGE;
    for (String folder : folders.stream().limit(MAX_FOLDERS).toList()) {
      keys.addAll(bucket.firstKeys(folder, true));
    }
    return new BucketOverview(
        keys.stream().flatMap(key -> SnapshotName.clusterOf(key).stream()).distinct().toList(),
        keys.stream()
            .filter(key -> looksLikeSnapshot(key) && SnapshotName.clusterOf(key).isEmpty())
            .toList(),
        complete);
  }

  /** Returns whether a key ends as those of any tool's snapshots do. */
  private static boolean looksLikeSnapshot(String key) {
    return key.matches("(?s).*\\.snap(shot)?(" + PACKED + ")*");
  }

  /** Returns the cluster if there certainly is no other one. */
  public Optional<String> onlyCluster() {
    return complete && clusters.size() == 1 ? Optional.of(clusters.getFirst()) : Optional.empty();
  }
}
