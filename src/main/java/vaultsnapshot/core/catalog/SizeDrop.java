package vaultsnapshot.core.catalog;

import static vaultsnapshot.core.telemetry.LogField.explanation;
import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.telemetry.Log;

/** Compares the size of a snapshot with the previous one. */
public final class SizeDrop {
  private SizeDrop() {}

  /**
   * Returns the percentage by which the snapshot is smaller than the previous snapshot. A failed
   * read only logs a warning, because the backup itself succeeded.
   *
   * @return the percentage; empty if there is no previous snapshot, or its size can't be read
   */
  public static Optional<Long> percent(Receipt receipt, SnapshotCatalog catalog, Log log)
      throws InterruptedException {
    Optional<SnapshotName> previous = receipt.previousKey().flatMap(catalog::name);
    if (previous.isEmpty()) {
      return Optional.empty();
    }
    String key = previous.get().receiptKey();
    try {
      Optional<Receipt> before = catalog.findReceipt(previous.get());
      return before.isPresent()
          ? before.map(receipt::sizeDropPercent)
          : catalog.find(previous.get()).map(BucketObject::sizeBytes).map(receipt::sizeDropPercent);
    } catch (IOException failure) {
      log.warn(
          "No size drop reported: the previous receipt can't be read",
          failure,
          explanation(
              "Skipped the check for a sudden drop in snapshot size, because the previous backup's receipt (.json metadata file) can't be read."),
          field("receipt", key));
      return Optional.empty();
    }
  }
}
