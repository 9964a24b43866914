package vaultsnapshot.support.operator;

import java.nio.file.Path;
import java.util.Map;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.support.servers.aws.LocalAws;

/** Buckets with snapshots, described by the variables that select them. */
public final class Buckets {
  private Buckets() {}

  public static Map<String, String> newBucket(String cluster) {
    String bucket = LocalAws.shared().createUniqueBucket("recover");
    return Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", cluster);
  }

  /** Stores a snapshot as the function does, with the ID of its cluster. */
  public static void put(Map<String, String> bucket, String key, Path file, String clusterId) {
    Map<String, String> metadata = Map.of(BucketObject.CLUSTER_ID_KEY, clusterId);
    LocalAws.shared()
        .s3()
        .putObject(
            put -> put.bucket(bucket.get("SNAPSHOT_BUCKET")).key(key).metadata(metadata), file);
  }

  public static void put(Map<String, String> bucket, String key, Path file) {
    LocalAws.shared().putObject(bucket.get("SNAPSHOT_BUCKET"), key, file);
  }
}
