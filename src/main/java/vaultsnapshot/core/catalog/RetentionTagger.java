package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketException;

/**
 * Tags snapshots whose retention period has expired, so that S3 deletes them at the next midnight.
 *
 * <p>An S3 listing doesn't contain tags, and reading each object's tags costs a request. So a
 * backup reads the tags of only some snapshots, and its cost doesn't grow with the bucket.
 */
public final class RetentionTagger {

  /**
   * The limit on the snapshots that one backup examines. It applies separately to each list, such
   * as the recently expired snapshots. Tagging one snapshot costs up to nine S3 requests.
   */
  private static final int MAX_EXAMINED = 1_000;

  /**
   * The tagger gives up on a list once it has left this many snapshots in a row unchanged. If the
   * previous backup was N hours ago, the limit is N times as high, so rare backups get as far.
   */
  private static final int MAX_UNCHANGED_PER_HOUR = 5;

  private static final int MAX_FAILURES_IN_A_ROW = 5;

  private final SnapshotCatalog catalog;
  private final List<BucketException> failures = new ArrayList<>();
  private int taggedCount;

  /** Use each tagger for one backup only. */
  public RetentionTagger(SnapshotCatalog catalog) {
    this.catalog = catalog;
  }

  /** Tags receipts too, but counts only snapshots. If one fails, tags the others, then throws. */
  public int tagExpired() throws IOException, InterruptedException {
    SnapshotListing listing = catalog.readListing();
    // Use S3's time, because the clock of a machine that runs the CLI can be wrong.
    Instant now = listing.lastStoredAt();
    RetentionDays days =
        new RetentionHistory(catalog, listing)
            .readEffectiveRetentionAt(now)
            .orElse(RetentionDays.FOREVER);
    SnapshotExpiry expiry = new SnapshotExpiry(catalog, listing, days);

    // Both lists start with the most recently expired snapshot. The overdue ones, which S3 should
    // have deleted by now, are therefore the tail of the expired ones.
    List<RetentionPeriod> expired = expiry.periodsEndedBy(now);
    List<RetentionPeriod> overdue =
        expiry.periodsEndedBy(now.minus(SnapshotExpiry.MAX_DELETION_LAG));
    List<RetentionPeriod> recent = expired.subList(0, expired.size() - overdue.size());

    // Tagging can stop once it finds existing tags: earlier backups have tagged all snapshots that
    // expired before those, unless S3 refused.
    tagExpiredAmong(recent, /* isInExpiryOrder= */ true, expiry, listing);
    for (int extendedDays : List.of(days.daily(), days.weekly())) {
      tagExpiredAmong(
          whoseExtensionJustEnded(overdue, extendedDays, now),
          /* isInExpiryOrder= */ true,
          expiry,
          listing);
    }
    tagExpiredAmong(
        newestThenShuffled(overdue, now), /* isInExpiryOrder= */ false, expiry, listing);
    tagAuditRecords(listing.auditRecordKeys());
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return taggedCount;
  }

  private static long hoursSincePreviousBackup(SnapshotListing listing) {
    Instant now = listing.lastStoredAt();
    List<ListedSnapshot> newestFirst = listing.scheduledOrAllIfNone();
    return newestFirst.stream()
        .map(ListedSnapshot::storedAt)
        .filter(now::isAfter)
        .findFirst()
        .map(previousTime -> Math.max(1, Duration.between(previousTime, now).toHours()))
        .orElse(1L);
  }

  /**
   * Selects the snapshots whose tag has recently ended, if {@link LastCopies} kept them for this
   * many days. Frequent elections keep so many that shuffling would find these too late.
   */
  private static List<RetentionPeriod> whoseExtensionJustEnded(
      List<RetentionPeriod> overduePeriods, int days, Instant now) {
    Instant start = now.minus(SnapshotExpiry.MAX_DELETION_LAG);
    return overduePeriods.stream()
        .filter(period -> {
          Instant end = LastCopies.tagEnd(period.snapshot(), days);
          return end.isAfter(start) && !end.isAfter(now);
        })
        .toList();
  }

  /**
   * Orders the snapshots that should be gone by now. Some are kept on purpose, so it shuffles them,
   * or those would stop the tagger from ever reaching the rest. The newest scheduled and the newest
   * manual one come first, because until this backup, they may have been among the three that never
   * expire.
   */
  private static List<RetentionPeriod> newestThenShuffled(
      List<RetentionPeriod> overduePeriods, Instant now) {
    List<RetentionPeriod> ordered = new ArrayList<>();
    for (boolean isManual : List.of(false, true)) {
      overduePeriods.stream()
          .filter(period -> period.snapshotName().isManual() == isManual)
          .max(Comparator.comparing(RetentionPeriod::snapshotName, SnapshotName.OLDEST_FIRST))
          .ifPresent(ordered::add);
    }

    // The seed gives each backup another order, which is still reproducible.
    List<RetentionPeriod> shuffled = new ArrayList<>(overduePeriods);
    Collections.shuffle(shuffled, new Random(now.getEpochSecond()));
    ordered.addAll(shuffled);
    return ordered.stream().distinct().toList();
  }

  /** Stops after too many unchanged snapshots or failures since the last new tag. */
  private void tagExpiredAmong(
      List<RetentionPeriod> periods,
      boolean isInExpiryOrder,
      SnapshotExpiry expiry,
      SnapshotListing listing)
      throws IOException, InterruptedException {
    Instant now = listing.lastStoredAt();
    long maxUnchanged = MAX_UNCHANGED_PER_HOUR * hoursSincePreviousBackup(listing);
    int unchangedInARow = 0;
    int failuresInARow = 0;
    for (RetentionPeriod period : periods.subList(0, Math.min(MAX_EXAMINED, periods.size()))) {
      unchangedInARow++;
      try {
        Optional<String> tag = catalog.readRetentionTag(period.snapshotName());
        boolean isTagged = period.isExpiryTag(tag);
        // A tag, a change of the cluster or an unreadable neighbor can extend the period.
        if (!isTagged && expiry.extendByTag(period, tag).end().isAfter(now)) {
          // A kept snapshot doesn't show how far earlier backups have come.
          if (isInExpiryOrder) {
            unchangedInARow--;
          }
        } else if (!isTagged && !expiry.readEffectiveEndOrLatest(period, tag).isAfter(now)) {
          expireUnlessLastCopy(period, expiry.days(), listing);
          unchangedInARow = 0;
          failuresInARow = 0;
        }
      } catch (BucketException failure) {
        failures.add(failure);
        failuresInARow++;
      }
      if (unchangedInARow == maxUnchanged || failuresInARow == MAX_FAILURES_IN_A_ROW) {
        return;
      }
    }
  }

  private void expireUnlessLastCopy(
      RetentionPeriod period, RetentionDays days, SnapshotListing listing)
      throws IOException, InterruptedException {
    // Without the settings, only manual snapshots expire, and an extension would never end.
    Optional<String> tagToKeep =
        days.equals(RetentionDays.FOREVER)
            ? Optional.empty()
            : new LastCopies(catalog, days).readTagToKeep(period.snapshot(), listing);
    catalog.putRetentionTag(period.snapshotName(), tagToKeep.orElse(period.expiryTag()));
    if (tagToKeep.isEmpty()) {
      taggedCount++;
    }
  }

  /**
   * Tags the backup audit's JSON records for expiration, except the newest record and the oldest
   * object, which permanently marks that audits have run. S3 deletes objects with the hourly tag.
   * Backups do this for the audit function, which has no permission to tag because that would let
   * it expire snapshots.
   */
  private void tagAuditRecords(List<String> keysOldestFirst)
      throws IOException, InterruptedException {
    for (int i = keysOldestFirst.size() - 2; i > 0; i--) {
      String key = keysOldestFirst.get(i);
      if (catalog.bucket().readTags(key).containsKey(RetentionTier.TAG_KEY)) {
        return;
      }
      catalog.bucket().replaceTags(key, RetentionTier.TAG_KEY, RetentionTier.HOURLY.tagValue());
    }
  }
}
