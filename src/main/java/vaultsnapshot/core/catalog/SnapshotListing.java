package vaultsnapshot.core.catalog;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The objects under a cluster's S3 prefix.
 *
 * @param snapshots the snapshots, newest first, without the misdated ones
 * @param futureDated the snapshots whose name has a later time than their upload, so that they
 *     could pass for the newest; see {@link ListedSnapshot#isMisdated}
 * @param orphanedReceipts the names of missing snapshots whose receipts still exist
 * @param auditRecordKeys the S3 keys of the backup audit's records, oldest first
 */
public record SnapshotListing(
    List<ListedSnapshot> snapshots,
    List<ListedSnapshot> futureDated,
    List<SnapshotName> orphanedReceipts,
    List<String> auditRecordKeys) {

  /** Returns when the last backup was stored. The time comes from S3's clock. */
  public Instant lastStoredAt() {
    return lastStoredUpTo(Instant.MAX);
  }

  public Instant lastStoredUpTo(Instant limit) {
    return snapshots.stream()
        .map(ListedSnapshot::storedAt)
        .filter(time -> !time.isAfter(limit))
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }

  /** Returns the scheduled snapshots, newest first. If there are none, returns the manual ones. */
  public List<ListedSnapshot> scheduledOrAllIfNone() {
    List<ListedSnapshot> scheduled =
        snapshots.stream().filter(listed -> !listed.name().isManual()).toList();
    return scheduled.isEmpty() ? snapshots : scheduled;
  }
}
