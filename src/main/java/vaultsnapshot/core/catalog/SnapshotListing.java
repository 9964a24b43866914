package vaultsnapshot.core.catalog;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The content of a cluster's folder.
 *
 * @param snapshots the snapshots, newest first
 * @param misdated snapshots that only look like the newest ones; see {@link
 *     ListedSnapshot#isMisdated}
 * @param withoutSnapshot the names in receipts whose snapshots don't exist
 * @param auditRecords the keys of the audit's records, oldest first
 */
public record SnapshotListing(
    List<ListedSnapshot> snapshots,
    List<ListedSnapshot> misdated,
    List<SnapshotName> withoutSnapshot,
    List<String> auditRecords) {

  /** Returns when the last backup was stored. This is S3's time. */
  public Instant newestTime() {
    return newestTimeUpTo(Instant.MAX);
  }

  public Instant newestTimeUpTo(Instant limit) {
    return snapshots.stream()
        .map(ListedSnapshot::storedAt)
        .filter(time -> !time.isAfter(limit))
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }

  /** Returns the scheduled snapshots, newest first. If there are none, returns the manual ones. */
  public List<ListedSnapshot> scheduled() {
    List<ListedSnapshot> scheduled =
        snapshots.stream().filter(listed -> !listed.name().manual()).toList();
    return scheduled.isEmpty() ? snapshots : scheduled;
  }
}
