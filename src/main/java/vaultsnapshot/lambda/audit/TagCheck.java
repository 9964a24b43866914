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
import vaultsnapshot.lambda.audit.AuditRecord.AuditedSnapshot;
import vaultsnapshot.lambda.audit.ReadBack.TrackedSnapshot;

/**
 * Reads the tags of the snapshots whose retention period ends before the next audit. It records
 * which of them are being kept, so that their deletion won't pass for an expiry, and reports those
 * that backups have failed to tag.
 *
 * <p>The tag that it records predicts the snapshot's fate, and needn't be the tag in S3. It is the
 * expiry tag if S3 may delete the snapshot before the next audit, and one such as {@code
 * until-2028-01-31} if the snapshot must be kept longer.
 *
 * <p>Each tag costs a request, so one audit reads only a few days' worth. If there are more, the
 * snapshots take turns, and the others keep what earlier audits have recorded.
 */
final class TagCheck {
  /**
   * How many tags an audit reads with hourly backups. More frequent ones raise it in proportion.
   */
  private static final int BASE_READS_PER_AUDIT = 100;

  /** The limit that backups every five minutes reach. */
  private static final int MAX_READS = 12 * BASE_READS_PER_AUDIT;

  /** After how many failed checks the rest is postponed, because each is a problem of its own. */
  private static final int MAX_FAILURES = 100;

  private static final int MAX_NAMED = 5;

  private final SnapshotCatalog catalog;
  private final SnapshotListing listing;
  private final RetentionDays days;
  private final SnapshotExpiry expiry;
  private final RetentionHistory history;
  private final Instant now;
  private final ProblemList problems;
  private final Log log;

  /**
   * The entries for the audit's record, by S3 key. A check that fails keeps what it has put here.
   */
  private final Map<String, AuditedSnapshot> entries = new HashMap<>();

  /** The S3 keys of the overdue snapshots that lack the expiry tag. */
  private final List<String> untagged = new ArrayList<>();

  /** The number of failed checks in both queues, for {@link #MAX_FAILURES}. */
  private int failures;

  TagCheck(
      SnapshotCatalog catalog,
      SnapshotListing listing,
      Instant now,
      ProblemList problems,
      Log log) {
    this.catalog = catalog;
    this.listing = listing;
    this.days = catalog.bucket().settings().retentionDays().orElseThrow();
    this.expiry = new SnapshotExpiry(catalog, listing, days);
    this.history = new RetentionHistory(catalog, listing);
    this.now = now;
    this.problems = problems;
    this.log = log;
  }

  /** Checks the tags, and returns the same snapshots with the tags to record. Call it only once. */
  List<TrackedSnapshot> run(List<TrackedSnapshot> snapshots) throws InterruptedException {
    snapshots.forEach(each -> entries.put(each.audited().key(), each.audited()));

    List<RetentionPeriod> expiring = expiry.expiredBy(nextAudit());
    expiring.forEach(this::assumeExpiryTagUntilRead);
    List<RetentionPeriod> queue = expiring.stream().sorted(this::compareReadOrder).toList();
    int postponed = checkInTurn(queue, this::checkExpiring);
    postponed += checkInTurn(noLongerExpiring(), this::checkNoLongerExpiring);

    reportUntagged();
    if (postponed > 0) {
      log.info("The next audits will read the tags of more snapshots", field("count", postponed));
    }
    return snapshots.stream()
        .map(each ->
            new TrackedSnapshot(
                each.listed(), Objects.requireNonNull(entries.get(each.audited().key()))))
        .toList();
  }

  /** Keeps the expiry of a snapshot from raising an alarm if its tag's turn doesn't come. */
  private void assumeExpiryTagUntilRead(RetentionPeriod period) {
    AuditedSnapshot entry = entry(period);
    if (entry.tag().isEmpty()) {
      put(entry.withTag(Optional.of(period.expiryTag()), entry.tagReadAt()));
    }
  }

  /**
   * Puts tags with a problem first, then those that were never read, and then the longest unread.
   * Among those that one audit has read, the longest expired come first, as they may be overdue.
   */
  private int compareReadOrder(RetentionPeriod one, RetentionPeriod other) {
    TagReadStatus status = TagReadStatus.of(entry(one));
    TagReadStatus otherStatus = TagReadStatus.of(entry(other));
    if (status != otherStatus) {
      return status.compareTo(otherStatus);
    }
    return switch (status) {
      case HAD_PROBLEM -> one.end().compareTo(other.end());
      case NEVER_READ -> 0;
      case READ ->
          Comparator.comparing((RetentionPeriod period) -> entry(period).tagReadAt().orElseThrow())
              .thenComparing(RetentionPeriod::end)
              .compare(one, other);
    };
  }

  private interface Check {
    void run(RetentionPeriod period) throws IOException, InterruptedException;
  }

  /** Checks the start of the queue, and returns how many snapshots are left to later audits. */
  private int checkInTurn(List<RetentionPeriod> queue, Check check) throws InterruptedException {
    int limit =
        Math.clamp(BASE_READS_PER_AUDIT * backupsPerDay() / 24, BASE_READS_PER_AUDIT, MAX_READS);
    int checked = 0;
    for (RetentionPeriod period : queue) {
      if (checked == limit || failures == MAX_FAILURES) {
        break;
      }
      if (!problems.tryCheck(period.name().key(), () -> check.run(period))) {
        failures++;
        readFirstNextTime(period);
      }
      checked++;
    }
    return queue.size() - checked;
  }

  private long backupsPerDay() {
    Instant dayAgo = listing.newestTime().minus(Duration.ofDays(1));
    return listing.scheduledOrElseAll().stream()
        .filter(each -> each.storedAt().isAfter(dayAgo))
        .count();
  }

  private void checkExpiring(RetentionPeriod period) throws IOException, InterruptedException {
    Optional<String> tag = catalog.readRetentionTag(period.name());
    if (period.isExpiredByTag(tag)) {
      recordRead(period, tag);
      return;
    }
    Optional<Instant> end = expiry.findExpiryTime(period, tag);
    if (end.isEmpty()) {
      // The snapshot or an adjacent one can't be read, perhaps because S3 has just expired it. That
      // is no reason to record this snapshot as kept, so use its current or last known tag.
      recordRead(period, tag.or(entry(period)::tag));
      return;
    }

    String predictedTag =
        end.get().isAfter(nextAudit())
            ? RetentionTag.valueToKeepUntil(end.get())
            : period.expiryTag();
    recordRead(period, Optional.of(predictedTag));
    if (isOverdue(end.get())) {
      reportOverdue(period);
    }
  }

  /**
   * Returns whether backups have had a few days to tag a snapshot. They need that time to catch up
   * after an outage or a change of the retention settings.
   */
  private boolean isOverdue(Instant end) throws IOException, InterruptedException {
    Instant backupDaysAgo =
        listing.newestTimeUpTo(listing.newestTime().minus(SnapshotExpiry.MAX_DELETION_LAG));
    return end.isBefore(backupDaysAgo) && hasCurrentSettingAppliedSince(backupDaysAgo);
  }

  private boolean hasCurrentSettingAppliedSince(Instant time)
      throws IOException, InterruptedException {
    return history.findPendingDecreases().isEmpty()
        && history.periodsAt(time).orElse(days).equals(days);
  }

  /**
   * Reports an overdue snapshot whose receipt is tagged as kept, and collects the others for {@link
   * #reportUntagged}. Only a new problem alerts. A kept receipt can last for months, so as part of
   * the shared problem, it would hide a later denial of all tagging.
   */
  private void reportOverdue(RetentionPeriod period) throws IOException, InterruptedException {
    if (RetentionTag.KEPT.equals(
        catalog.bucket().readTags(period.name().receiptKey()).get(RetentionTier.TAG))) {
      problems.add(
          ProblemCode.TAG_MISSING,
          period.name().key(),
          "This snapshot should have expired, but the function can't tag it for expiration while its receipt has retention=kept. Remove that tag, or keep the snapshot too (see \"Stop keeping a snapshot\" in docs/operate/retention.md).");
      readFirstNextTime(period);
      return;
    }
    untagged.add(period.name().key());
    if (untagged.size() <= MAX_NAMED) {
      readFirstNextTime(period);
    }
  }

  /**
   * Reports one problem for all overdue snapshots without a tag. Their keys aren't among the facts
   * that identify it, because more snapshots become overdue every day while it lasts.
   */
  private void reportUntagged() {
    if (!untagged.isEmpty()) {
      problems.add(
          ProblemCode.TAG_MISSING,
          catalog.keyPrefix(),
          "Some snapshots should have expired, but lack the tag 'retention', which S3's lifecycle rules need to delete them: %s%s. The next backup should add the tag. If this warning repeats tomorrow, look for a denied PutObjectTagging in the snapshot function's log."
              .formatted(
                  String.join(", ", untagged.stream().limit(MAX_NAMED).toList()),
                  untagged.size() > MAX_NAMED ? " and others" : ""));
    }
  }

  /**
   * Returns snapshots that an audit recorded as expiring before RetentionDays was raised again, the
   * long-term ones first. Unless the record is corrected, their deletion would pass for an expiry.
   */
  private List<RetentionPeriod> noLongerExpiring() {
    return Retention.periodsOf(listing.snapshots(), days).stream()
        .filter(period -> period.end().isAfter(nextAudit()))
        .filter(this::isRecordedAsExpiring)
        .sorted(
            Comparator.comparing((RetentionPeriod period) -> !period.isLongTerm())
                .thenComparing(this::compareReadOrder))
        .toList();
  }

  /** The expiry tag of every scheduled snapshot is {@code hourly}, whatever its tier. */
  private boolean isRecordedAsExpiring(RetentionPeriod period) {
    return entry(period).tag().equals(Optional.of(RetentionTier.HOURLY.tagValue()));
  }

  private void checkNoLongerExpiring(RetentionPeriod period)
      throws IOException, InterruptedException {
    // A snapshot that S3 has just expired has no tag either.
    boolean expiresAnyway =
        period.isExpiredByTag(catalog.readRetentionTag(period.name()))
            || catalog.find(period.name()).isEmpty();
    if (expiresAnyway) {
      recordRead(period, entry(period).tag());
    } else {
      forgetTag(period);
    }
  }

  private void recordRead(RetentionPeriod period, Optional<String> tag) {
    put(entry(period).withTag(tag, Optional.of(now)));
  }

  private void forgetTag(RetentionPeriod period) {
    put(entry(period).withTag(Optional.empty(), Optional.empty()));
  }

  private void readFirstNextTime(RetentionPeriod period) {
    put(TagReadStatus.withProblem(entry(period)));
  }

  private void put(AuditedSnapshot entry) {
    entries.put(entry.key(), entry);
  }

  private AuditedSnapshot entry(RetentionPeriod period) {
    return Objects.requireNonNull(entries.get(period.name().key()));
  }

  private Instant nextAudit() {
    return now.plus(RetentionCheck.BETWEEN_AUDITS);
  }
}
