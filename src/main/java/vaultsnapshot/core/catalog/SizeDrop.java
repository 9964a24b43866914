package vaultsnapshot.core.catalog;

import static vaultsnapshot.core.telemetry.LogField.explanation;
import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.telemetry.Log;

/** Compares the size of a snapshot with the previous one. */
public final class SizeDrop {
  /** How many snapshots in a row are searched for one that the function took. */
  private static final int MAX_SEARCHED = 20;

  private SizeDrop() {}

  /**
   * Returns the percentage by which the snapshot is smaller than the previous snapshot. The CLI and
   * local runs publish no metric, so if one of them took the previous snapshot, this one is also
   * compared with the function's last snapshot, and the larger drop counts. A failed read only logs
   * a warning, because the backup itself succeeded.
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
    if (isFromFunction(previous.get(), catalog)) {
      return drop;
    }
    Optional<SnapshotName> earlier = lastOfFunctionBefore(previous.get(), receipt, catalog, log);
    return earlier.isEmpty()
        ? drop
        : Stream.concat(drop.stream(), compare(receipt, earlier.get(), catalog, log).stream())
            .max(Long::compare);
  }

  private static Optional<SnapshotName> lastOfFunctionBefore(
      SnapshotName name, Receipt own, SnapshotCatalog catalog, Log log)
      throws InterruptedException {
    List<SnapshotName> newestFirst;
    try {
      newestFirst =
          catalog.list().stream()
              .map(ListedSnapshot::name)
              .filter(each -> SnapshotName.OLDEST_FIRST.compare(each, name) < 0)
              .filter(each -> !each.key().equals(own.object().key()))
              .toList();
    } catch (IOException failure) {
      log.warn(
          "Skipped the size comparison with the function's last snapshot, because the bucket can't be listed.",
          failure);
      return Optional.empty();
    }
    for (SnapshotName each : newestFirst.stream().limit(MAX_SEARCHED).toList()) {
      if (isFromFunction(each, catalog)) {
        return Optional.of(each);
      }
    }
    return newestFirst.stream().skip(MAX_SEARCHED).filter(each -> !each.manual()).findFirst();
  }

  private static boolean isFromFunction(SnapshotName name, SnapshotCatalog catalog)
      throws InterruptedException {
    try {
      return catalog.find(name).flatMap(ObjectMetadata::isFromFunction).orElse(!name.manual());
    } catch (IOException unreadable) {
      // Only a local run gives a scheduled name to a snapshot without metrics, and that is rare.
      return !name.manual();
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
