package vaultsnapshot.lambda.sweep;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** A new bucket in LocalStack with four days of backups. The tests read it without the product. */
final class SweepBucket implements AutoCloseable {
  /** It is 30 days old at {@link #NOW}, so the audit reads it back. */
  static final String OLDEST = key("0203T03");

  static final String KEPT = key("0302T02");
  static final String DELETED = key("0305T01");

  /** The last snapshot of a cluster that has been replaced since. It is damaged. */
  static final String NEWEST = key("0305T02");

  static final List<String> DUE = List.of(key("0302T01"), key("0302T03"), key("0302T06"));
  static final Instant NOW = Instant.parse("2026-03-05T03:00:00Z");

  private static final String DAYS = "2,14,60,400";
  private static final byte[] ARCHIVE = SyntheticSnapshot.small(100);

  final String name = "sweep-" + UUID.randomUUID();
  private final S3Client s3 = LocalAws.shared().s3();

  SweepBucket() throws IOException {
    s3.createBucket(request ->
        request
            .bucket(name)
            .createBucketConfiguration(where -> where.locationConstraint(LocalAws.REGION)));
    // A restore into a new cluster keeps the ID, and lowers the Raft index. No snapshot marks that.
    for (String time : List.of("0203T03", "0302T01", "0302T02", "0302T03", "0302T04")) {
      addSnapshot(key(time), "old", 900);
    }
    addSnapshot(key("0302T00"), "old", 900);
    for (String time : List.of("0302T05", "0302T06", "0303T00", "0304T00", "0305T00")) {
      addSnapshot(key(time), "old", 1);
    }
    addSnapshot(DELETED, "old", 1);
    addSnapshot(NEWEST, "old", 1);
    byte[] damaged = ARCHIVE.clone();
    damaged[damaged.length / 2] ^= 1;
    put(NEWEST, damaged, metadata("old", 1));
    Tag kept = Tag.builder().key("retention").value("kept").build();
    s3.putObjectTagging(request -> request.bucket(name).key(KEPT).tagging(it -> it.tagSet(kept)));
  }

  /** Returns the key of the snapshot at a time such as {@code 0305T02}. */
  static String key(String dayAndHour) {
    return "prod/2026" + dayAndHour + "0000Z.snap";
  }

  static String receiptOf(String snapshot) {
    return snapshot.replace(".snap", ".json");
  }

  StorageSettings settings() {
    return new StorageSettings(
        name, "prod", Optional.empty(), true, Optional.empty(), false, RetentionDays.parse(DAYS));
  }

  SnapshotCatalog catalog(S3Client client) {
    return new SnapshotCatalog(new Bucket(client, settings(), Instant.now().plusSeconds(600)));
  }

  void addSnapshot(String key, String clusterId, long raftIndex) throws IOException {
    Map<String, String> metadata = metadata(clusterId, raftIndex);
    VerifiedSnapshot content = ArchiveVerifier.verify(new ByteArrayInputStream(ARCHIVE));
    BucketObject stored =
        new BucketObject(
            name,
            key,
            Optional.empty(),
            "",
            ARCHIVE.length,
            Optional.of(content.crc32c()),
            metadata,
            BucketObject.STANDARD_STORAGE_CLASS,
            BucketObject.Availability.READABLE,
            Optional.empty(),
            Optional.empty());
    SnapshotName named = SnapshotName.parse("prod", key).orElseThrow();
    Receipt receipt = Receipt.of(named, stored, content, 1, Optional.empty(), Map.of());
    put(key, ARCHIVE, metadata);
    put(receiptOf(key), receipt.toJson().getBytes(UTF_8), Map.of());
  }

  private static Map<String, String> metadata(String clusterId, long raftIndex) {
    return Map.of(
        "cluster-id", clusterId, "raft-applied-index", "" + raftIndex, "retention-days", DAYS);
  }

  void put(String key, byte[] content, Map<String, String> metadata) {
    s3.putObject(
        request -> request.bucket(name).key(key).metadata(metadata),
        RequestBody.fromBytes(content));
  }

  void deleteSnapshot(String key) {
    delete(key);
    delete(receiptOf(key));
  }

  void delete(String key) {
    s3.deleteObject(request -> request.bucket(name).key(key));
  }

  List<String> keys() {
    return s3.listObjectsV2(request -> request.bucket(name)).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  byte[] content(String key) {
    return s3.getObjectAsBytes(request -> request.bucket(name).key(key)).asByteArray();
  }

  /** Returns the snapshots that the lifecycle rules would delete. */
  List<String> expiring() {
    return keys().stream().filter(key -> key.endsWith(".snap") && expires(key)).toList();
  }

  private boolean expires(String key) {
    return s3.getObjectTagging(request -> request.bucket(name).key(key)).tagSet().stream()
        .anyMatch(tag -> !tag.value().equals("kept"));
  }

  /** LocalStack would keep the large snapshots until it ends. */
  @Override
  public void close() {
    delete(key("0305T03"));
  }
}
