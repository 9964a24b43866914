package vaultsnapshot.support.operator;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import vaultsnapshot.support.servers.aws.LocalAws;

/** Buckets with snapshots, described by the variables that select them. */
public final class Buckets {
  private Buckets() {}

  public static Map<String, String> newBucket(String cluster) {
    String bucket = "recover-" + UUID.randomUUID();
    LocalAws.shared().createBucket(bucket);
    return Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", cluster);
  }

  public static void put(Map<String, String> bucket, String key, Path file) {
    LocalAws.shared()
        .s3()
        .putObject(request -> request.bucket(bucket.get("SNAPSHOT_BUCKET")).key(key), file);
  }
}
