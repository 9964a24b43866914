package vaultsnapshot.core.catalog;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.telemetry.Log;

/**
 * Extends the retention of snapshots that may be the last copies of some data, because a mass
 * deletion or a restore followed them. The extension is the tag {@code until-DATE}, which {@code
 * list} and the audit read like a user's.
 *
 * <p>The backup that notices the loss sets the tag. That can fail, and the CLI's backups don't try,
 * so {@link RetentionTagger} compares each snapshot again before it lets the snapshot expire.
 */
public record LastCopies(SnapshotCatalog catalog, RetentionDays days) {
  /** Tags a new snapshot's baselines if it lacks their data. A failure only logs a warning. */
  public void keepBaselines(List<SnapshotComparison> comparisons, Log log)
      throws InterruptedException {
    for (SnapshotComparison comparison : comparisons) {
      try {
        if (comparison.daysToKeep(days) > 0) {
          keepBaseline(comparison, log);
        }
      } catch (IOException | RuntimeException failure) {
        log.warn(
            "An earlier snapshot couldn't be tagged to keep it longer. A later backup tries again before the snapshot expires.",
            failure,
            field("key", comparison.earlier().key()));
      }
    }
  }

  private void keepBaseline(SnapshotComparison comparison, Log log)
      throws IOException, InterruptedException {
    SnapshotName name = comparison.earlier();
    SnapshotListing listing = catalog.readListing();
    Optional<RetentionPeriod> period =
        Retention.minimumPeriodsOf(listing.snapshots(), days).stream()
            .filter(each -> each.snapshotName().equals(name))
            .findFirst();
    if (period.isEmpty()) {
      return;
    }
    // The function can only replace all tags. Others, such as a virus scanner's, must stay until
    // the period ends, when the tagger compares the snapshot again.
    Map<String, String> tags = catalog.bucket().readTags(name.key());
    if (!Set.of(RetentionTier.TAG_KEY).containsAll(tags.keySet())) {
      return;
    }
    Optional<String> currentTag = Optional.ofNullable(tags.get(RetentionTier.TAG_KEY));
    Instant currentEnd =
        new SnapshotExpiry(catalog, listing, days)
            .readEffectiveEndOrLatest(period.get(), currentTag);
    // An earlier date could replace a user's, and let a later deletion pass for an expiry.
    Optional<String> tag =
        tagIfLater(period.get().snapshot(), comparison.daysToKeep(days), currentEnd);
    if (tag.isPresent()) {
      catalog.putRetentionTag(name, tag.get());
      log.info(
          "An earlier snapshot is kept longer, because a mass deletion, a restore, a restart or an election followed it",
          field("key", name.key()),
          field("tag", tag.get()));
    }
  }

  /**
   * Returns the tag that must keep a snapshot whose period has ended, or nothing if it may expire.
   * If S3 refuses a receipt, assumes the longest extension: that loses no data, and still ends.
   */
  Optional<String> readTagToKeep(ListedSnapshot snapshot, SnapshotListing listing)
      throws IOException, InterruptedException {
    Instant now = listing.lastStoredAt();
    int longestDays = Math.max(days.daily(), days.weekly());
    if (tagIfLater(snapshot, longestDays, now).isEmpty()) {
      return Optional.empty();
    }
    int daysToKeep =
        IoSupplier.emptyOnPermanentFailure(() -> readDaysToKeep(snapshot, listing))
            .orElse(longestDays);
    return tagIfLater(snapshot, daysToKeep, now);
  }

  /** Compares a snapshot with those whose baseline it was. It must not be the newest. */
  private int readDaysToKeep(ListedSnapshot snapshot, SnapshotListing listing)
      throws IOException, InterruptedException {
    Optional<Receipt> receipt = readIntactReceipt(snapshot);
    int daysToKeep = 0;
    for (Successor successor : findSuccessors(snapshot, listing).reversed()) {
      SnapshotComparison comparison = compare(snapshot, receipt, successor.snapshot());
      daysToKeep =
          Math.max(daysToKeep, successor.baseline().relevantPartOf(comparison).daysToKeep(days));
      // The latest successor usually suffices, because a loss still shows an hour later. Only the
      // earlier ones tell whether a new leader directly followed the snapshot.
      if (!comparison.hasNewLeader()) {
        break;
      }
    }
    return daysToKeep;
  }

  /** A later snapshot, and the role that the expiring one has among its baselines. */
  private record Successor(ListedSnapshot snapshot, Baseline baseline) {}

  /** Returns the snapshots that have this one as a baseline, oldest first. Sends no request. */
  private static List<Successor> findSuccessors(ListedSnapshot snapshot, SnapshotListing listing)
      throws InterruptedException {
    List<SnapshotName> names = listing.snapshots().stream().map(ListedSnapshot::name).toList();
    Baseline.History history = name -> names.subList(names.indexOf(name) + 1, names.size());
    int nextIndex = names.indexOf(snapshot.name()) - 1;
    List<Successor> successors = new ArrayList<>();
    for (int i = nextIndex; i >= 0; i--) {
      ListedSnapshot later = listing.snapshots().get(i);
      // There can be many manual snapshots, and the next scheduled one shows their losses too.
      if (later.name().isManual() && i != nextIndex) {
        continue;
      }
      List<Baseline> baselines = Baseline.findAll(later.name(), names.get(i + 1), history);
      if (baselines.stream().allMatch(baseline -> isNewer(baseline.name(), snapshot.name()))) {
        // The baselines of still later snapshots are newer too.
        break;
      }
      baselines.stream()
          .filter(baseline -> baseline.name().equals(snapshot.name()))
          .forEach(baseline -> successors.add(new Successor(later, baseline)));
    }
    return successors;
  }

  private static boolean isNewer(SnapshotName name, SnapshotName other) {
    return SnapshotName.OLDEST_FIRST.compare(name, other) > 0;
  }

  private SnapshotComparison compare(
      ListedSnapshot earlier, Optional<Receipt> earlierReceipt, ListedSnapshot later)
      throws IOException, InterruptedException {
    Optional<Receipt> laterReceipt = readIntactReceipt(later);
    return earlierReceipt.isPresent() && laterReceipt.isPresent()
        ? SnapshotComparison.of(earlier.name(), earlierReceipt.get(), laterReceipt.get())
        : SnapshotComparison.ofSizes(earlier.name(), earlier.sizeBytes(), later.sizeBytes());
  }

  private Optional<Receipt> readIntactReceipt(ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    try {
      return snapshot.hasReceipt() ? catalog.readReceipt(snapshot.name()) : Optional.empty();
    } catch (InvalidInputException damaged) {
      return Optional.empty();
    }
  }

  /** Returns the tag that keeps a snapshot for this many days, unless they are over by then. */
  private static Optional<String> tagIfLater(ListedSnapshot snapshot, int days, Instant time) {
    return snapshot.storedAt().plus(Duration.ofDays(days)).isAfter(time)
        ? Optional.of(RetentionTag.valueToKeepUntil(tagEnd(snapshot, days)))
        : Optional.empty();
  }

  /** Returns the midnight at which a tag ends that keeps a snapshot for this many days. */
  static Instant tagEnd(ListedSnapshot snapshot, int days) {
    return snapshot.storedAt().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(days + 1L));
  }
}
