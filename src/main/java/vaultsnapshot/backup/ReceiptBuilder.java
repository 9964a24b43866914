package vaultsnapshot.backup;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.archive.VerifiedSnapshot;
import vaultsnapshot.catalog.ObjectMetadata;
import vaultsnapshot.catalog.Receipt;
import vaultsnapshot.catalog.ReceiptStatus;
import vaultsnapshot.catalog.SnapshotName;
import vaultsnapshot.config.NativeCrypto;
import vaultsnapshot.config.Version;
import vaultsnapshot.s3.BucketObject;

/**
 * Builds the receipt of a stored snapshot.
 *
 * <p>It reads facts about the run and the cluster from the object's metadata, so that a lost
 * receipt can be rebuilt with the same content.
 *
 * @param durations the duration of each stage of the run that writes the receipt
 */
record ReceiptBuilder(
    Optional<Boolean> tokenRevoked, int attempts, Map<String, Duration> durations) {
  /** Returns a builder for a snapshot whose own run wrote no receipt. */
  static ReceiptBuilder forRebuild(Map<String, Duration> durations) {
    return new ReceiptBuilder(Optional.empty(), 1, durations);
  }

  Receipt build(SnapshotName name, BucketObject stored, VerifiedSnapshot snapshot) {
    return new Receipt(
        ReceiptStatus.STORED,
        ObjectMetadata.text(stored, ObjectMetadata.TOOL_VERSION).orElse(Version.NUMBER),
        new Receipt.Run(
            name.scheduledAt(),
            ObjectMetadata.takenAt(stored),
            attempts,
            tokenRevoked,
            ObjectMetadata.text(stored, ObjectMetadata.CRYPTO_PROVIDER)
                .orElseGet(NativeCrypto::provider),
            durations),
        cluster(name, stored),
        new Receipt.StoredObject(
            stored.bucket(),
            stored.key(),
            stored.versionId(),
            snapshot.sizeBytes(),
            snapshot.sha256(),
            snapshot.crc32c()),
        content(stored, snapshot),
        ObjectMetadata.text(stored, ObjectMetadata.PREVIOUS_KEY),
        ObjectMetadata.text(stored, ObjectMetadata.CLUSTER_CHANGE));
  }

  private static Receipt.Cluster cluster(SnapshotName name, BucketObject stored) {
    return new Receipt.Cluster(
        name.cluster(),
        ObjectMetadata.text(stored, ObjectMetadata.CLUSTER_ID),
        ObjectMetadata.text(stored, ObjectMetadata.VAULT_VERSION),
        ObjectMetadata.text(stored, ObjectMetadata.SEAL_TYPE),
        ObjectMetadata.integer(stored, ObjectMetadata.KEY_SHARES),
        ObjectMetadata.integer(stored, ObjectMetadata.KEY_THRESHOLD),
        ObjectMetadata.text(stored, ObjectMetadata.ACTIVE_NODE));
  }

  private static Receipt.Content content(BucketObject stored, VerifiedSnapshot snapshot) {
    return new Receipt.Content(
        snapshot.meta().index(),
        snapshot.meta().term(),
        ObjectMetadata.number(stored, ObjectMetadata.APPLIED_INDEX)
            .map(applied -> snapshot.meta().index() >= applied),
        snapshot.entries(),
        snapshot.unknownContent());
  }
}
