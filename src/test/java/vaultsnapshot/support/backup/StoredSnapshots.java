package vaultsnapshot.support.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import okio.ByteString;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** Puts snapshots and receipts into a bucket, as scheduled backups do. */
public final class StoredSnapshots {
  private static final String CLUSTER_ID = "1e3305cd-e447-355c-e88c-1b9573f8ca9a";
  private static final long INDEX = 100;

  private final FakeBucket bucket;
  private final ByteString archive;
  private final String clusterId;

  public StoredSnapshots(FakeBucket bucket) {
    this(bucket, SyntheticSnapshot.small(INDEX));
  }

  public StoredSnapshots(FakeBucket bucket, byte[] archive) {
    this(bucket, archive, CLUSTER_ID);
  }

  public StoredSnapshots(FakeBucket bucket, byte[] archive, String clusterId) {
    this.clusterId = clusterId;
    this.bucket = bucket;
    this.archive = ByteString.of(archive);
  }

  public void add(Instant scheduledAt) throws IOException, InterruptedException {
    add(name(scheduledAt), Map.of());
  }

  public void add(SnapshotName name, Map<String, String> moreMetadata)
      throws IOException, InterruptedException {
    Map<String, String> metadata = new HashMap<>(moreMetadata);
    metadata.put("cluster-id", clusterId);
    bucket.put(name.key(), archive.toByteArray(), metadata);
    BucketObject stored = bucket.catalog().head(name).orElseThrow();
    bucket.put(name.receiptKey(), receipt(name, stored).getBytes(UTF_8), Map.of());
  }

  /** Adds the tag that a later backup sets. */
  public void supersede(Instant scheduledAt, RetentionTier tier) {
    SnapshotName name = name(scheduledAt);
    bucket.tag(name.key(), Map.of(RetentionTier.TAG_KEY, tier.tagValue()));
    bucket.tag(name.receiptKey(), Map.of(RetentionTier.TAG_KEY, tier.tagValue()));
  }

  private static SnapshotName name(Instant scheduledAt) {
    return new SnapshotName(FakeBucket.SETTINGS.cluster(), scheduledAt, Optional.empty());
  }

  private String receipt(SnapshotName name, BucketObject stored) throws IOException {
    VerifiedSnapshot content =
        ArchiveVerifier.verify(new ByteArrayInputStream(archive.toByteArray()));
    JsonObject receipt = JsonParser.parseString(TestReceipts.minimal().toJson()).getAsJsonObject();
    receipt.addProperty("cluster", name.cluster());
    receipt.addProperty("clusterId", clusterId);
    receipt.addProperty("scheduledAt", name.timestamp().toString());
    receipt.addProperty("bucket", stored.bucket());
    receipt.addProperty("key", stored.key());
    receipt.addProperty("versionId", stored.versionId().orElseThrow());
    receipt.addProperty("sizeBytes", archive.size());
    receipt.addProperty("sha256", archive.sha256().hex());
    receipt.addProperty("crc32c", content.crc32c());
    receipt.addProperty("raftIndex", content.meta().index());
    receipt.addProperty("entries", content.entryCount());
    return receipt.toString();
  }
}
