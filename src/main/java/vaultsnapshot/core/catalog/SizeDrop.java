package vaultsnapshot.core.catalog;

import static vaultsnapshot.core.telemetry.LogField.explanation;
import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.core.telemetry.Log;

/**
 * Compares the size of a new snapshot with earlier ones, for ShrunkAlarm and {@link LastCopies}. A
 * failed read only logs a warning, because the backup itself succeeded.
 */
public final class SizeDrop {
  /** Beyond this many snapshots, the search for one that the function took goes by names alone. */
  private static final int MAX_HEAD_REQUESTS = 20;

  /** Slightly less than an hour, because an hourly schedule's events aren't exactly punctual. */
  static final Duration ABOUT_AN_HOUR = Duration.ofMinutes(58);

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
   * Compares the snapshot with its baselines:
   *
   * <ul>
   *   <li>The previous snapshot.
   *   <li>The function's last snapshot. The CLI and local runs publish no metric, so a drop that
   *       first shows in their snapshot would otherwise never raise the alarm.
   *   <li>With frequent backups, the scheduled snapshot of an hour earlier, because they can split
   *       one mass deletion into small steps.
   * </ul>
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
      previous = listSnapshotsBefore(newSnapshot).stream().findFirst();
    }
    if (previous.isEmpty()) {
      return List.of();
    }
    List<SnapshotName> lastSnapshots = new ArrayList<>(List.of(previous.get()));
    if (!isFromFunction(previous.get())) {
      findFunctionSnapshotBefore(previous.get()).ifPresent(lastSnapshots::add);
    }
    List<SnapshotComparison> comparisons = new ArrayList<>();
    for (SnapshotName baseline : lastSnapshots) {
      compareWith(baseline).ifPresent(comparisons::add);
    }
    Optional<SnapshotName> anHourBefore = findSnapshotAnHourBefore(newSnapshot, previous.get());
    if (anHourBefore.isPresent() && !lastSnapshots.contains(anHourBefore.get())) {
      compareWith(anHourBefore.get())
          .map(SnapshotComparison::ignoringLeader)
          .ifPresent(comparisons::add);
    }
    return comparisons;
  }

  private Optional<SnapshotName> findFunctionSnapshotBefore(SnapshotName name)
      throws InterruptedException {
    List<SnapshotName> newestFirst = listSnapshotsBefore(name);
    for (SnapshotName each : newestFirst.stream().limit(MAX_HEAD_REQUESTS).toList()) {
      if (isFromFunction(each)) {
        return Optional.of(each);
      }
    }
    return newestFirst.stream()
        .skip(MAX_HEAD_REQUESTS)
        .filter(each -> !each.isManual())
        .findFirst();
  }

  /** Considers only scheduled snapshots, and only if the schedule runs more often than hourly. */
  private Optional<SnapshotName> findSnapshotAnHourBefore(
      SnapshotName newSnapshot, SnapshotName previous) throws InterruptedException {
    Instant anHourEarlier = newSnapshot.timestamp().minus(ABOUT_AN_HOUR);
    Predicate<SnapshotName> isRecent = name -> name.timestamp().isAfter(anHourEarlier);
    if (newSnapshot.isManual() || !isRecent.test(previous)) {
      return Optional.empty();
    }
    List<SnapshotName> scheduled =
        listSnapshotsBefore(newSnapshot).stream().filter(each -> !each.isManual()).toList();
    return scheduled.stream().anyMatch(isRecent)
        ? scheduled.stream().filter(isRecent.negate()).findFirst()
        : Optional.empty();
  }

  /** Returns the other snapshots before this one, newest first. The bucket is listed only once. */
  private List<SnapshotName> listSnapshotsBefore(SnapshotName name) throws InterruptedException {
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

  private boolean isFromFunction(SnapshotName name) throws InterruptedException {
    try {
      return catalog.head(name).flatMap(ObjectMetadata::isFromFunction).orElse(!name.isManual());
    } catch (IOException unreadable) {
      // Scheduled names come from the function, except in a local run, which is rare.
      return !name.isManual();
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
