package vaultsnapshot.core.catalog;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;

/** A cluster's spare keys in S3. They never expire, because old snapshots need old spare keys. */
public record SpareKeyStore(Bucket bucket) {
  /** The IAM policies in template.yaml prevent both Lambda functions from writing here. */
  public String prefix() {
    return bucket.settings().clusterPrefix() + "spare-keys/";
  }

  /** Returns the S3 keys of the spare key files, oldest first. */
  public List<String> list() throws BucketException, InterruptedException {
    return bucket.listFirstPage(prefix(), /* isRecursive= */ true).stream()
        .filter(key -> key.endsWith(".json"))
        .toList();
  }

  public Optional<String> readText(String key) throws BucketException, InterruptedException {
    return bucket.readText(key, SpareKey.MAX_BYTES);
  }

  /** Stores a spare key, and returns the new object's S3 key. */
  public String add(SpareKey spareKey) throws BucketException, InterruptedException {
    String json = spareKey.toJson();
    // The hash keeps two commands that run in the same second from using the same S3 key.
    String key =
        "%s%s-%.8s.json"
            .formatted(
                prefix(),
                SnapshotName.formatTime(Instant.parse(spareKey.createdAt())),
                Sha256.hex(json.getBytes(StandardCharsets.UTF_8)));
    bucket.createJsonOrMatch(key, json);
    return key;
  }
}
