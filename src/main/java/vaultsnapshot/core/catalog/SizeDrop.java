package vaultsnapshot.core.catalog;

import static vaultsnapshot.core.telemetry.LogField.explanation;
import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.telemetry.Log;

/** Compares the size of a snapshot with the previous one. */
public final class SizeDrop {
  private SizeDrop() {}

  /**
   * Returns the percentage by which the snapshot is smaller than the previous snapshot. A scheduled
   * snapshot is also compared with the previous scheduled one, and the larger drop counts, because
   * a snapshot that the CLI took in between published no metric. A failed read only logs a warning,
   * because the backup itself succeeded.
   *
   * @return the percentage; empty if there is no previous snapshot, or its size can't be read
   */
  public static Optional<Long> percent(Receipt receipt, SnapshotCatalog catalog, Log log)
      throws InterruptedException {
    Optional<SnapshotName> previous = receipt.previousKey().flatMap(catalog::name);
    if (previous.isEmpty()) {
      return Optional.empty();
    }
    Optional<Long> drop = compare(receipt, previous.get(), catalog, log);
    Optional<SnapshotName> scheduled =
        catalog.name(receipt.object().key()).filter(name -> !name.manual());
    if (scheduled.isEmpty() || !previous.get().manual()) {
      return drop;
    }
    Optional<SnapshotName> earlier = scheduledBefore(scheduled.get(), catalog, log);
    return earlier.isEmpty()
        ? drop
        : Stream.concat(drop.stream(), compare(receipt, earlier.get(), catalog, log).stream())
            .max(Long::compare);
  }

  private static Optional<SnapshotName> scheduledBefore(
      SnapshotName name, SnapshotCatalog catalog, Log log) throws InterruptedException {
    try {
      return catalog.list().stream()
          .map(ListedSnapshot::name)
          .filter(each -> !each.manual() && each.scheduledAt().isBefore(name.scheduledAt()))
          .findFirst();
    } catch (IOException failure) {
      log.warn(
          "Skipped the size comparison with the previous scheduled snapshot, because the bucket can't be listed.",
          failure);
      return Optional.empty();
    }
  }

  private static Optional<Long> compare(
      Receipt receipt, SnapshotName previous, SnapshotCatalog catalog, Log log)
      throws InterruptedException {
    try {
      Optional<Receipt> before = catalog.findReceipt(previous);
      return before.isPresent()
          ? before.map(receipt::sizeDropPercent)
          : catalog.find(previous).map(BucketObject::sizeBytes).map(receipt::sizeDropPercent);
    } catch (IOException failure) {
      log.warn(
          "No size drop reported: the previous receipt can't be read",
          failure,
          explanation(
              "Skipped the check for a sudden drop in snapshot size, because the previous backup's receipt (.json metadata file) can't be read."),
          field("receipt", previous.receiptKey()));
      return Optional.empty();
    }
  }
}
