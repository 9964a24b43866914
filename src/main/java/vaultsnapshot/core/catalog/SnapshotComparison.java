package vaultsnapshot.core.catalog;

import vaultsnapshot.core.config.RetentionDays;

/**
 * The signs that a snapshot lacks data which an earlier one has.
 *
 * @param dropPercent by how much the later snapshot is smaller
 * @param hasNewLeader whether a restore, an election or a restart directly followed the earlier
 *     snapshot. The snapshots don't show which of these it was
 */
public record SnapshotComparison(SnapshotName earlier, long dropPercent, boolean hasNewLeader) {
  /** Must match the threshold of ShrunkAlarm in the template. */
  private static final int MAX_DROP_PERCENT = 30;

  static SnapshotComparison of(SnapshotName earlier, Receipt earlierReceipt, Receipt laterReceipt) {
    return new SnapshotComparison(
        earlier,
        laterReceipt.sizeDropPercent(earlierReceipt),
        laterReceipt.hasOtherLeaderThan(earlierReceipt));
  }

  /** For snapshots without a receipt, of which only the sizes of the S3 objects are known. */
  static SnapshotComparison ofSizes(SnapshotName earlier, long earlierBytes, long laterBytes) {
    return new SnapshotComparison(
        earlier, Receipt.dropPercent(earlierBytes, laterBytes), /* hasNewLeader= */ false);
  }

  /** For snapshots that have others between them, of which a later one precedes the new leader. */
  SnapshotComparison ignoringLeader() {
    return new SnapshotComparison(earlier, dropPercent, /* hasNewLeader= */ false);
  }

  /** Returns for how many days these signs keep the earlier snapshot, or 0 if there are none. */
  int daysToKeep(RetentionDays days) {
    return Math.max(
        dropPercent > MAX_DROP_PERCENT ? days.weekly() : 0, hasNewLeader ? days.daily() : 0);
  }
}
