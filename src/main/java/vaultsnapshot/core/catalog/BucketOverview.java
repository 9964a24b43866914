package vaultsnapshot.core.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;

/**
 * The snapshots under all top-level prefixes of an S3 bucket. A shared bucket can be huge, so only
 * the first page of each prefix is listed.
 *
 * @param clusters the cluster names, which are the prefixes that contain this program's snapshots
 * @param foreignKeys the S3 keys of snapshots that other tools stored
 * @param complete whether all top-level prefixes were listed
 */
public record BucketOverview(List<String> clusters, List<String> foreignKeys, boolean complete) {
  private static final String PACKED =
      "\\.(gz|zip|xz|zst|bz2|lz4|7z|tar|tgz|gpg|pgp|asc|age|enc|b64)";

  /** The most top-level prefixes to list. Each prefix costs one S3 request. */
  private static final int MAX_FOLDERS = 30;

  private static final int FULL_PAGE = 1_000;

  /** Reads the overview. This fails with credentials that are limited to one prefix. */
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

  /**
   * Returns whether an S3 key ends in {@code .snap} or {@code .snapshot}, optionally followed by
   * file extensions for compression or encryption.
   */
  private static boolean looksLikeSnapshot(String key) {
    return key.matches("(?s).*\\.snap(shot)?(" + PACKED + ")*");
  }

  /** Returns the cluster's name if the bucket is known to contain exactly one cluster. */
  public Optional<String> onlyCluster() {
    return complete && clusters.size() == 1 ? Optional.of(clusters.getFirst()) : Optional.empty();
  }
}
