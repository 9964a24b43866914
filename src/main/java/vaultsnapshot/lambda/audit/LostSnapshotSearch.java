package vaultsnapshot.lambda.audit;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.backup.Backup;
import vaultsnapshot.core.catalog.DeletionFinder;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.Retention;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.catalog.RetentionHistory;
import vaultsnapshot.core.catalog.RetentionTag;
import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.event.EventReader;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.lambda.audit.AuditRecord.AuditEntry;

/**
 * Finds the S3 keys of lost snapshots: those that were deleted before their retention period
 * expired. The last audit's record and leftover receipts show most of them without a request. Only
 * S3's version history shows the others.
 *
 * @param currentDays the current retention settings. Backups keep snapshots at least this long
 */
record LostSnapshotSearch(
    SnapshotCatalog catalog,
    SnapshotListing listing,
    RetentionDays currentDays,
    Optional<AuditRecord> previousRecord,
    Instant now) {
  private static final RetentionDays MIN_RETENTION_DAYS = new RetentionDays(1, 1, 1, 1);

  Set<String> existingKeys() {
    return Stream.concat(listing.snapshots().stream(), listing.futureDated().stream())
        .map(listed -> listed.name().key())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the lost snapshots that the last audit's record lists, or whose receipts still exist.
   *
   * @param lostInS3Versions the result of {@link #findInS3Versions}, because a snapshot's retention
   *     period depends on which others existed. The two results can overlap
   */
  List<String> findByLastAuditOrReceipt(Set<String> lostInS3Versions) {
    Map<SnapshotName, AuditEntry> missingByName = missingSnapshots(lostInS3Versions);

    // Calculate the periods as if nothing had been deleted.
    List<ListedSnapshot> allSnapshots = new ArrayList<>(listing.snapshots());
    missingByName.forEach((name, entry) -> allSnapshots.add(entry.toListed(name)));
    // A snapshot may have expired just before RetentionDays was raised. Unlike in
    // minPossibleDays, an unknown earlier setting counts as unchanged.
    RetentionDays minKnownDays =
        previousRecord
            .flatMap(LostSnapshotSearch::retentionDaysOf)
            .orElse(currentDays)
            .minPerTier(currentDays);

    List<String> lostKeys = new ArrayList<>();
    for (RetentionPeriod period : Retention.periodsOf(allSnapshots, minKnownDays)) {
      AuditEntry snapshot = missingByName.get(period.snapshotName());
      if (snapshot != null && !mayHaveExpired(period, snapshot.tag())) {
        lostKeys.add(snapshot.key());
      }
    }
    return lostKeys;
  }

  /** Returns the snapshots that once existed and are gone now, whether expired or lost. */
  private Map<SnapshotName, AuditEntry> missingSnapshots(Set<String> lostInS3Versions) {
    Map<SnapshotName, AuditEntry> missingByName = new HashMap<>();
    Stream.concat(
            lostInS3Versions.stream().flatMap(key -> catalog.parseName(key).stream()),
            listing.orphanedReceipts().stream().filter(this::mayBeNewerThanRecord))
        .forEach(name -> missingByName.put(name, AuditEntry.ofMissing(name)));

    // The record's entry replaces a bare name, because it has the tag and the upload time.
    Set<String> existingKeys = existingKeys();
    for (AuditEntry recorded : previousRecord.map(AuditRecord::snapshots).orElse(List.of())) {
      if (!existingKeys.contains(recorded.key())) {
        catalog.parseName(recorded.key()).ifPresent(name -> missingByName.put(name, recorded));
      }
    }
    return missingByName;
  }

  /** Returns whether a snapshot may have been stored too late for the last audit to record it. */
  private boolean mayBeNewerThanRecord(SnapshotName name) {
    return previousRecord.isEmpty()
        || name.timestamp()
            .plus(EventReader.MAX_EVENT_AGE)
            .isAfter(previousRecord.get().finishedAt());
  }

  /**
   * Returns whether a lifecycle rule, rather than a person, may have deleted a missing snapshot.
   */
  private boolean mayHaveExpired(RetentionPeriod period, Optional<String> recordedTag) {
    // The last audit recorded the tag that lets S3 delete a snapshot, if it expected that deletion.
    // The snapshot may be younger than the hourly period, if it was tagged before an increase.
    if (period.isExpiryTag(recordedTag)) {
      return true;
    }
    if (isTooYoungToBeTagged(period)) {
      return false;
    }

    // A snapshot's period can change when S3 deletes the one before or after it, so allow a day.
    Instant nowWithSlack = now.plus(RetentionCheck.AUDIT_INTERVAL);
    if (recordedTag.isEmpty()) {
      return !period.end().isAfter(nowWithSlack);
    }
    String tag = recordedTag.get();
    Instant expiry = RetentionTag.keptUntil(tag, period.snapshot().storedAt(), currentDays);
    // The tag is either a fixed date, such as until-2028-01-31, or an old release's tier.
    boolean keepsSnapshot = !RetentionTier.isTierTagValue(tag);
    return !expiry.isAfter(keepsSnapshot ? now : nowWithSlack);
  }

  /** No backup tags a snapshot that is younger than the hourly or manual period. */
  private boolean isTooYoungToBeTagged(RetentionPeriod period) {
    RetentionDays minPossibleDays = previousRecord.map(this::minPossibleDays).orElse(currentDays);
    return RetentionTag.keptUntil(period.expiryTag(), period.snapshot().storedAt(), minPossibleDays)
        .isAfter(now);
  }

  /**
   * Returns the lost snapshots that the last audit's record doesn't list. Returns nothing if an
   * S3-compatible store has no version history.
   */
  List<String> findInS3Versions() throws IOException, InterruptedException {
    IoSupplier<List<String>> search;
    if (previousRecord.isPresent()) {
      search = () -> searchVersionsStoredSince(previousRecord.get());
    } else if (new AuditRecordStore(catalog, listing).hadRecordsButNoneRemain()) {
      search = this::searchAllRecentDeletions;
    } else {
      // A new stack's bucket may have a history of which the audit knows nothing.
      return List.of();
    }
    Set<String> existingKeys = existingKeys();
    try {
      return search.get().stream().filter(key -> !existingKeys.contains(key)).toList();
    } catch (BucketException failure) {
      if (failure.isUnsupported()) {
        return List.of();
      }
      throw failure;
    }
  }

  private List<String> searchVersionsStoredSince(AuditRecord lastRecord)
      throws IOException, InterruptedException {
    // Start before the last audit ended, because its listing lacks uploads that were still running.
    // Skip old snapshots, whose tier is unknown once S3 has erased their expired neighbors.
    Instant unlistedSince = lastRecord.finishedAt().minus(Backup.MAX_EVENT_TIME);
    Instant oldestReported = now.minus(LossCheck.UNDELETE_WINDOW);
    Instant searchStart = Collections.max(List.of(unlistedSince, oldestReported));
    // If audits were missed, snapshots may have expired under the last audit's setting.
    RetentionDays minPossibleDays = minPossibleDays(lastRecord);
    Set<String> recorded =
        lastRecord.snapshots().stream().map(AuditEntry::key).collect(Collectors.toSet());
    return new DeletionFinder(catalog)
        .findEarlyDeletionsStoredAfter(searchStart, listing, minPossibleDays).stream()
            .filter(key -> !recorded.contains(key))
            .toList();
  }

  /** Returns the shortest periods that may have applied since that audit, or a day if unknown. */
  private RetentionDays minPossibleDays(AuditRecord lastRecord) {
    return retentionDaysOf(lastRecord).orElse(MIN_RETENTION_DAYS).minPerTier(currentDays);
  }

  /**
   * Searches without a previous record. Somebody who deletes a month's snapshots by a wildcard also
   * deletes the audit's records, whose names contain the date too.
   */
  private List<String> searchAllRecentDeletions() throws IOException, InterruptedException {
    Instant searchStart = now.minus(LossCheck.UNDELETE_WINDOW);
    // S3 can delete a snapshot days after it was tagged, so the settings of that time apply.
    Instant earliestTagTime = searchStart.minus(SnapshotExpiry.MAX_DELETION_LAG);
    RetentionHistory history = new RetentionHistory(catalog, listing);
    return new DeletionFinder(catalog)
        .findEarlyDeletionsMadeAfter(
            searchStart,
            listing,
            () -> history.readShortestRetention(earliestTagTime, now, currentDays));
  }

  private static Optional<RetentionDays> retentionDaysOf(AuditRecord record) {
    return record.retention().flatMap(RetentionDays::parse);
  }
}
