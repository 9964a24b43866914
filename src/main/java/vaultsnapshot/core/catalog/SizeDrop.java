package vaultsnapshot.core.catalog;

import static vaultsnapshot.core.telemetry.LogField.explanation;
import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.telemetry.Log;

/**
 * Compares the size of a new snapshot with earlier ones, for ShrunkAlarm and {@link LastCopies}. A
 * failed read only logs a warning, because the backup itself succeeded.
 */
public final class SizeDrop implements Baseline.History {
  private final Receipt receipt;
  private final SnapshotCatalog catalog;
  private final Log log;
  private Optional<List<SnapshotName>> cachedNames = Optional.empty();

  private SizeDrop(Receipt receipt, SnapshotCatalog catalog, Log log) {
    this.receipt = receipt;
    this.catalog = catalog;
    this.log = log;
  }

  /**
   * Compares the snapshot with each of its {@linkplain Baseline baselines}.
   *
   * @return the comparisons, without those of baselines whose size can't be read
   */
  public static List<SnapshotComparison> compareWithBaselines(
      Receipt receipt, SnapshotCatalog catalog, Log log) throws InterruptedException {
    return new SizeDrop(receipt, catalog, log).compareWithBaselines();
  }

  /** Returns the largest drop, or nothing if there was no baseline to compare with. */
  public static Optional<Long> maxPercent(List<SnapshotComparison> comparisons) {
    return comparisons.stream().map(SnapshotComparison::dropPercent).max(Long::compare);
  }

  private List<SnapshotComparison> compareWithBaselines() throws InterruptedException {
    Optional<SnapshotName> parsedName = catalog.parseName(receipt.object().key());
    if (parsedName.isEmpty()) {
      // A repeated event reuses the stored receipt, which can be a copy from another prefix.
      return List.of();
    }
    SnapshotName newSnapshot = parsedName.get();
    Optional<SnapshotName> previous = receipt.previousKey().flatMap(catalog::parseName);
    if (previous.isEmpty()) {
      // The backup's own listing may have failed.
      previous = listBefore(newSnapshot).stream().findFirst();
    }
    if (previous.isEmpty()) {
      return List.of();
    }
    List<SnapshotComparison> comparisons = new ArrayList<>();
    for (Baseline baseline : Baseline.findAll(newSnapshot, previous.get(), this)) {
      compareWith(baseline.name()).map(baseline::relevantPartOf).ifPresent(comparisons::add);
    }
    return comparisons;
  }

  /** Lists the bucket only once, and leaves out the new snapshot. */
  @Override
  public List<SnapshotName> listBefore(SnapshotName name) throws InterruptedException {
    if (cachedNames.isEmpty()) {
      cachedNames = Optional.of(list());
    }
    return cachedNames.orElseThrow().stream()
        .filter(each -> SnapshotName.OLDEST_FIRST.compare(each, name) < 0)
        .filter(each -> !each.key().equals(receipt.object().key()))
        .toList();
  }

  private List<SnapshotName> list() throws InterruptedException {
    try {
      return catalog.listNewestFirst().stream().map(ListedSnapshot::name).toList();
    } catch (IOException failure) {
      log.warn(
          "Skipped the size comparison with earlier snapshots, because the bucket can't be listed.",
          failure);
      return List.of();
    }
  }

  @Override
  public boolean isFromFunction(SnapshotName name) throws InterruptedException {
    boolean byName = Baseline.History.super.isFromFunction(name);
    try {
      return catalog.head(name).flatMap(ObjectMetadata::isFromFunction).orElse(byName);
    } catch (IOException unreadable) {
      return byName;
    }
  }

  private Optional<SnapshotComparison> compareWith(SnapshotName previous)
      throws InterruptedException {
    try {
      Optional<Receipt> previousReceipt = catalog.readReceipt(previous);
      return previousReceipt.isPresent()
          ? Optional.of(SnapshotComparison.of(previous, previousReceipt.get(), receipt))
          : catalog
              .head(previous)
              .map(object ->
                  SnapshotComparison.ofSizes(
                      previous, object.sizeBytes(), receipt.object().sizeBytes()));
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
