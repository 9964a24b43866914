package vaultsnapshot.lambda.audit;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.core.catalog.Retention;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.catalog.RetentionHistory;
import vaultsnapshot.core.catalog.RetentionTag;
import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.audit.AuditRecord.AuditEntry;
import vaultsnapshot.lambda.audit.ReadBackCheck.TrackedSnapshot;

/**
 * Reads the S3 tags of two queues of snapshots, each represented by its {@link RetentionPeriod}:
 * those that expire before the next audit, and those whose retention was extended. It records which
 * are being kept, so that their deletion won't pass for an expiry, and reports those that backups
 * have failed to tag.
 *
 * <p>The tag that it records predicts the snapshot's fate, and needn't be the tag in S3. It is the
 * expiry tag if S3 may delete it before the next audit, or until-DATE if it must be kept longer.
 *
 * <p>Each tag costs a request, so one audit reads only a few days' worth. If there are more, the
 * snapshots take turns, and the others keep what earlier audits have recorded.
 */
final class TagCheck {
  /** The reads per queue with hourly backups. More frequent ones raise it in proportion. */
  private static final int READS_PER_QUEUE = 100;

  /** The most reads per queue, which is enough for a backup every five minutes. */
  private static final int MAX_READS = 12 * READS_PER_QUEUE;

  /** Each failure is reported separately, so after this many, the rest is postponed. */
  private static final int MAX_FAILURES = 100;

  private static final int MAX_KEYS_IN_MESSAGE = 5;

  private final SnapshotCatalog catalog;
  private final SnapshotListing listing;
  private final RetentionDays retentionDays;
  private final SnapshotExpiry expiry;
  private final RetentionHistory history;
  private final Instant now;
  private final ProblemList problems;
  private final Log log;

  /** The entries for the audit's record, by S3 key. A check that throws keeps its changes. */
  private final Map<String, AuditEntry> entries = new HashMap<>();

  /** The S3 keys of the overdue snapshots that lack the expiry tag. */
  private final List<String> untaggedKeys = new ArrayList<>();

  private int failureCount;

  TagCheck(
      SnapshotCatalog catalog,
      SnapshotListing listing,
      Instant now,
      ProblemList problems,
      Log log) {
    this.catalog = catalog;
    this.listing = listing;
    this.retentionDays = catalog.bucket().settings().retentionDays().orElseThrow();
    this.expiry = new SnapshotExpiry(catalog, listing, retentionDays);
    this.history = new RetentionHistory(catalog, listing);
    this.now = now;
    this.problems = problems;
    this.log = log;
  }

  /** Checks the tags, and returns the same snapshots with the tags to record. Call it only once. */
  List<TrackedSnapshot> run(List<TrackedSnapshot> snapshots) throws InterruptedException {
    snapshots.forEach(snapshot -> entries.put(snapshot.entry().key(), snapshot.entry()));

    // Predict the tags first, because the reads correct them.
    List<RetentionPeriod> expiringPeriods = expiry.periodsEndedBy(nextAuditTime());
    expiringPeriods.forEach(this::assumeExpiryTagUntilRead);
    List<RetentionPeriod> queue = expiringPeriods.stream().sorted(this::compareReadOrder).toList();
    int postponedCount = checkUpToLimit(queue, this::checkExpiring);
    postponedCount += checkUpToLimit(extendedPeriods(), this::checkExtended);

    reportUntagged();
    if (postponedCount > 0) {
      log.info(
          "The next audits will read the tags of more snapshots", field("count", postponedCount));
    }
    return snapshots.stream()
        .map(snapshot ->
            new TrackedSnapshot(
                snapshot.listed(), Objects.requireNonNull(entries.get(snapshot.entry().key()))))
        .toList();
  }

  /** Without this, the expiry of a snapshot whose tag isn't read would look like a deletion. */
  private void assumeExpiryTagUntilRead(RetentionPeriod period) {
    AuditEntry entry = entryFor(period);
    if (entry.tag().isEmpty()) {
      putEntry(entry.withPrediction(Optional.of(period.expiryTag()), entry.tagReadAt()));
    }
  }

  /**
   * Puts tags with a problem first, then those that were never read, and then the longest unread.
   * Among those that one audit has read, the longest expired come first, as they may be overdue.
   */
  private int compareReadOrder(RetentionPeriod one, RetentionPeriod other) {
    TagReadStatus status = TagReadStatus.of(entryFor(one));
    TagReadStatus otherStatus = TagReadStatus.of(entryFor(other));
    if (status != otherStatus) {
      return status.compareTo(otherStatus);
    }
    return switch (status) {
      case HAD_PROBLEM -> one.end().compareTo(other.end());
      case NEVER_READ -> 0;
      case READ ->
          Comparator.comparing(
                  (RetentionPeriod period) -> entryFor(period).tagReadAt().orElseThrow())
              .thenComparing(RetentionPeriod::end)
              .compare(one, other);
    };
  }

  private interface Check {
    void run(RetentionPeriod period) throws IOException, InterruptedException;
  }

  /** Checks the start of the queue, and returns how many snapshots are left to later audits. */
  private int checkUpToLimit(List<RetentionPeriod> queue, Check check) throws InterruptedException {
    int limit = Math.clamp(READS_PER_QUEUE * backupsPerDay() / 24, READS_PER_QUEUE, MAX_READS);
    int checkedCount = 0;
    for (RetentionPeriod period : queue) {
      if (checkedCount == limit || failureCount == MAX_FAILURES) {
        break;
      }
      if (!problems.runOrReport(period.snapshotName().key(), () -> check.run(period))) {
        failureCount++;
        prioritizeForNextAudit(period);
      }
      checkedCount++;
    }
    return queue.size() - checkedCount;
  }

  private long backupsPerDay() {
    Instant dayAgo = listing.lastStoredAt().minus(Duration.ofDays(1));
    return listing.scheduledOrAllIfNone().stream()
        .filter(snapshot -> snapshot.storedAt().isAfter(dayAgo))
        .count();
  }

  private void checkExpiring(RetentionPeriod period) throws IOException, InterruptedException {
    Optional<String> s3Tag = catalog.readRetentionTag(period.snapshotName());
    if (period.isExpiryTag(s3Tag)) {
      recordPredictionAfterRead(period, s3Tag);
      return;
    }
    Optional<Instant> effectiveEnd = expiry.readEffectiveEnd(period, s3Tag);
    if (effectiveEnd.isEmpty()) {
      // The snapshot or an adjacent one can't be read, perhaps because S3 has just expired it. That
      // is no reason to record this snapshot as kept, so use its current or last known tag.
      recordPredictionAfterRead(period, s3Tag.or(entryFor(period)::tag));
      return;
    }

    String predictedTag =
        effectiveEnd.get().isAfter(nextAuditTime())
            ? RetentionTag.valueToKeepUntil(effectiveEnd.get())
            : period.expiryTag();
    recordPredictionAfterRead(period, Optional.of(predictedTag));
    if (isOverdue(effectiveEnd.get())) {
      handleOverdue(period);
    }
  }

  /**
   * Returns whether backups have had a few days to tag a snapshot. They need that time to catch up
   * after an outage or a change of the retention settings.
   */
  private boolean isOverdue(Instant effectiveEnd) throws IOException, InterruptedException {
    Instant daysAgo = listing.lastStoredAt().minus(SnapshotExpiry.MAX_DELETION_LAG);
    // Count from a backup that really ran, because only backups tag snapshots.
    Instant overdueCutoff = listing.lastStoredUpTo(daysAgo);
    return effectiveEnd.isBefore(overdueCutoff) && isSettingUnchangedSince(overdueCutoff);
  }

  private boolean isSettingUnchangedSince(Instant time) throws IOException, InterruptedException {
    return history.findPendingDecreases().isEmpty()
        && history.readEffectiveRetentionAt(time).orElse(retentionDays).equals(retentionDays);
  }

  /**
   * Collects an overdue snapshot for {@link #reportUntagged}, unless its receipt has the tag {@code
   * retention=kept}. That can last for months, and only new problems send an alert. So it is
   * reported separately, or it would hide that S3 later denies all tagging.
   */
  private void handleOverdue(RetentionPeriod period) throws IOException, InterruptedException {
    if (RetentionTag.KEEP_FOREVER_VALUE.equals(
        catalog.bucket().readTags(period.snapshotName().receiptKey()).get(RetentionTier.TAG_KEY))) {
      problems.add(
          ProblemCode.TAG_MISSING,
          period.snapshotName().key(),
          "This snapshot should have expired, but the function can't tag it for expiration while its receipt has retention=kept. Remove that tag, or keep the snapshot too (see \"Stop keeping a snapshot\" in docs/operate/retention.md).");
      prioritizeForNextAudit(period);
      return;
    }
    untaggedKeys.add(period.snapshotName().key());
    if (untaggedKeys.size() <= MAX_KEYS_IN_MESSAGE) {
      prioritizeForNextAudit(period);
    }
  }

  /** The keys aren't identifying facts, because more snapshots become overdue every day. */
  private void reportUntagged() {
    if (!untaggedKeys.isEmpty()) {
      problems.add(
          ProblemCode.TAG_MISSING,
          catalog.keyPrefix(),
          "Some snapshots should have expired, but lack the tag 'retention', which S3's lifecycle rules need to delete them: %s%s. The next backup should add the tag. If this warning repeats tomorrow, look for a denied PutObjectTagging in the snapshot function's log."
              .formatted(
                  String.join(", ", untaggedKeys.stream().limit(MAX_KEYS_IN_MESSAGE).toList()),
                  untaggedKeys.size() > MAX_KEYS_IN_MESSAGE ? " and others" : ""));
    }
  }

  /**
   * Returns snapshots that an audit recorded as expiring before RetentionDays was raised again, the
   * long-term ones first. Unless the record is corrected, their deletion would pass for an expiry.
   */
  private List<RetentionPeriod> extendedPeriods() {
    return Retention.periodsOf(listing.snapshots(), retentionDays).stream()
        .filter(period -> period.end().isAfter(nextAuditTime()))
        .filter(period -> entryFor(period).isExpiring())
        .sorted(
            Comparator.comparing((RetentionPeriod period) -> !period.isLongTerm())
                .thenComparing(this::compareReadOrder))
        .toList();
  }

  private void checkExtended(RetentionPeriod period) throws IOException, InterruptedException {
    // A snapshot that S3 has just expired has no tag either.
    boolean expiresAnyway =
        period.isExpiryTag(catalog.readRetentionTag(period.snapshotName()))
            || catalog.head(period.snapshotName()).isEmpty();
    if (expiresAnyway) {
      recordPredictionAfterRead(period, entryFor(period).tag());
    } else {
      // It is within its retention period again, so reset the entry.
      putEntry(entryFor(period).withPrediction(Optional.empty(), /* readAt= */ Optional.empty()));
    }
  }

  private void recordPredictionAfterRead(RetentionPeriod period, Optional<String> predictedTag) {
    putEntry(entryFor(period).withPrediction(predictedTag, Optional.of(now)));
  }

  /** Call it after {@link #recordPredictionAfterRead}, which would overwrite the status. */
  private void prioritizeForNextAudit(RetentionPeriod period) {
    putEntry(TagReadStatus.withProblemStatus(entryFor(period)));
  }

  private void putEntry(AuditEntry entry) {
    entries.put(entry.key(), entry);
  }

  private AuditEntry entryFor(RetentionPeriod period) {
    return Objects.requireNonNull(entries.get(period.snapshotName().key()));
  }

  private Instant nextAuditTime() {
    return now.plus(RetentionCheck.AUDIT_INTERVAL);
  }
}
