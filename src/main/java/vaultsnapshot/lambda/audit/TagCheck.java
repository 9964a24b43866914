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

  /** The read time of a reported tag. It comes first in every audit until its problem is gone. */
  private static final Instant READ_FIRST = Instant.EPOCH;

  private static final Instant NEVER_READ = READ_FIRST.plusSeconds(1);

  private final SnapshotCatalog catalog;
  private final SnapshotListing listing;
  private final RetentionDays days;
  private final SnapshotExpiry expiry;
  private final RetentionHistory history;
  private final Instant now;
  private final ProblemList problems;
  private final Log log;

  private final Map<String, AuditedSnapshot> entries = new HashMap<>();
  private final List<String> untagged = new ArrayList<>();
  private int failures;
  private int postponed;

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

  /** Checks the tags, and returns the same snapshots with the tags to record. */
  List<TrackedSnapshot> run(List<TrackedSnapshot> snapshots) throws InterruptedException {
    snapshots.forEach(each -> entries.put(each.audited().key(), each.audited()));
    List<RetentionPeriod> expiring = expiry.expiredBy(nextAudit());
    for (RetentionPeriod period : expiring) {
      // Until its tag is read, a snapshot counts as expiring, so that its expiry raises no alarm.
      AuditedSnapshot entry = entry(period);
      record(period, entry.tag().or(() -> Optional.of(period.expiryTag())), entry.tagReadAt());
    }
    checkInTurn(expiring.stream().sorted(longestUnreadFirst()).toList(), this::checkExpiring);
    checkInTurn(noLongerDue(), this::checkNoLongerDue);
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

  /**
   * Orders snapshots by when an audit last read their tags. Among those that one audit has read,
   * the longest expired come first, as they may be overdue.
   */
  private Comparator<RetentionPeriod> longestUnreadFirst() {
    return Comparator.comparing(
            (RetentionPeriod period) -> entry(period).tagReadAt().orElse(NEVER_READ))
        .thenComparing(
            period -> entry(period).tagReadAt().isPresent() ? period.end() : Instant.MIN);
  }

  private interface Check {
    void run(RetentionPeriod period) throws IOException, InterruptedException;
  }

  private void checkInTurn(List<RetentionPeriod> queue, Check check) throws InterruptedException {
    int limit =
        Math.clamp(BASE_READS_PER_AUDIT * backupsPerDay() / 24, BASE_READS_PER_AUDIT, MAX_READS);
    int checked = 0;
    for (; checked < Math.min(limit, queue.size()) && failures < MAX_FAILURES; checked++) {
      RetentionPeriod period = queue.get(checked);
      if (!problems.tryCheck(period.name().key(), () -> check.run(period))) {
        failures++;
        readFirstNextTime(period);
      }
    }
    postponed += queue.size() - checked;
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
      record(period, tag, Optional.of(now));
      return;
    }
    Optional<Instant> end = expiry.findExpiryTime(period, tag);
    if (end.isEmpty()) {
      // The snapshot or an adjacent one can't be read, perhaps because S3 has just expired it. That
      // is no reason to record this snapshot as kept, so use its current or last known tag.
      record(period, tag.or(entry(period)::tag), Optional.of(now));
      return;
    }
    String recorded =
        end.get().isAfter(nextAudit())
            ? RetentionTag.valueToKeepUntil(end.get())
            : period.expiryTag();
    record(period, Optional.of(recorded), Optional.of(now));
    if (isOverdue(end.get())) {
      reportOverdue(period);
    }
  }

  /**
   * Returns whether backups have had a few days to tag a snapshot. They need that time to catch up
   * after an outage or a change of the retention settings.
   */
  private boolean isOverdue(Instant end) throws IOException, InterruptedException {
    Instant limit =
        listing.newestTimeUpTo(listing.newestTime().minus(SnapshotExpiry.MAX_DELETION_LAG));
    return end.isBefore(limit)
        && history.findPendingDecreases().isEmpty()
        && history.periodsAt(limit).orElse(days).equals(days);
  }

  /**
   * Reports an overdue snapshot whose receipt is tagged as kept, and collects the others for {@link
   * #reportUntagged}. In that shared problem, a kept receipt would keep it open, so that a later
   * denial of all tagging wouldn't alert.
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
  private List<RetentionPeriod> noLongerDue() {
    return Retention.periodsOf(listing.snapshots(), days).stream()
        .filter(period -> period.end().isAfter(nextAudit()))
        .filter(period -> entry(period).tag().equals(Optional.of(RetentionTier.HOURLY.tagValue())))
        .sorted(
            Comparator.comparing((RetentionPeriod period) -> !period.isLongTerm())
                .thenComparing(longestUnreadFirst()))
        .toList();
  }

  private void checkNoLongerDue(RetentionPeriod period) throws IOException, InterruptedException {
    // A snapshot that S3 has just expired has no tag either.
    if (period.isExpiredByTag(catalog.readRetentionTag(period.name()))
        || catalog.find(period.name()).isEmpty()) {
      record(period, entry(period).tag(), Optional.of(now));
    } else {
      record(period, Optional.empty(), Optional.empty());
    }
  }

  private void readFirstNextTime(RetentionPeriod period) {
    record(period, entry(period).tag(), Optional.of(READ_FIRST));
  }

  private void record(RetentionPeriod period, Optional<String> tag, Optional<Instant> readAt) {
    entries.put(period.name().key(), entry(period).withTag(tag, readAt));
  }

  private AuditedSnapshot entry(RetentionPeriod period) {
    return Objects.requireNonNull(entries.get(period.name().key()));
  }

  private Instant nextAudit() {
    return now.plus(RetentionCheck.BETWEEN_AUDITS);
  }
}
