package vaultsnapshot.lambda.audit;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * Reads and stores the JSON records that backup audits leave in S3 for the next audit. Each record
 * has its own S3 key, because the bucket policy denies overwriting. Backups tag older records, so
 * that they expire.
 */
record AuditRecordStore(SnapshotCatalog catalog, SnapshotListing listing) {
  /**
   * How long audits retry an unreadable record before they start a new history without it. By then,
   * S3 may have permanently erased the deleted snapshots that the record could reveal.
   */
  private static final Duration MAX_RETRY_PERIOD = Duration.ofDays(7);

  /**
   * The state that earlier audits saved.
   *
   * @param previousRecord the newest audit record; empty if there is none, or if it can't be read
   * @param wasPrefixDeleted whether all audit records were deleted, together with the cluster's
   *     whole S3 prefix
   * @param mayStoreRecord whether this audit may store its own record. False while the previous
   *     record is unreadable and worth retrying, because audits read only the newest record
   */
  record EarlierAudits(
      Optional<AuditRecord> previousRecord, boolean wasPrefixDeleted, boolean mayStoreRecord) {}

  EarlierAudits read(Instant now, ProblemList problems) throws InterruptedException {
    try {
      return new EarlierAudits(readNewest(), wasPrefixDeleted(), /* mayStoreRecord= */ true);
    } catch (IOException | RuntimeException failure) {
      boolean startsNewHistory = isNewestRecordOlderThan(now.minus(MAX_RETRY_PERIOD));
      String consequence =
          startsNewHistory
              ? "The backup audit has started a new history, because it can't read its previous result, which is at least %d days old. Snapshots and spare keys that were deleted since then may go unreported. Look for them with 'vault-snapshot list'."
              : "The backup audit can't read its previous result, so it may miss deleted snapshots and spare keys. It saved no result, so that the next audit can try again. Once the previous result is %d days old, the audit starts a new history.";
      problems.addFailure(
          ProblemCode.RECORD_UNREADABLE,
          prefix(),
          consequence.formatted(MAX_RETRY_PERIOD.toDays()) + " Cause: ",
          failure);
      return new EarlierAudits(
          Optional.empty(), /* wasPrefixDeleted= */ false, /* mayStoreRecord= */ startsNewHistory);
    }
  }

  private Optional<AuditRecord> readNewest() throws IOException, InterruptedException {
    if (objectKeys().isEmpty() || objectKeys().getLast().equals(sentinelKey())) {
      return Optional.empty();
    }
    String key = objectKeys().getLast();
    String json =
        catalog
            .bucket()
            .readText(key, LastAudit.MAX_BYTES)
            .orElseThrow(() -> new ExplainedException("S3 lists " + key + ", but can't find it."));
    return Optional.of(AuditRecord.fromJson(key, json));
  }

  /** The delete marker of {@link #sentinelKey} tells a deleted prefix apart from a first audit. */
  private boolean wasPrefixDeleted() throws IOException, InterruptedException {
    return objectKeys().isEmpty() && catalog.bucket().hasDeleteMarker(sentinelKey());
  }

  boolean hadRecordsButNoneRemain() {
    return objectKeys().equals(List.of(sentinelKey()));
  }

  /**
   * With no records listed, the whole prefix may have been deleted. Its records were then older
   * than every snapshot that exists now, so one old snapshot proves that they were old too.
   */
  private boolean isNewestRecordOlderThan(Instant cutoff) {
    return objectKeys().isEmpty()
        ? listing.snapshots().stream().anyMatch(listed -> !listed.storedAt().isAfter(cutoff))
        : objectKeys().getLast().compareTo(catalog.auditRecordKey(cutoff)) <= 0;
  }

  void store(AuditRecord record) throws IOException, InterruptedException {
    if (!objectKeys().contains(sentinelKey())) {
      catalog.bucket().createJsonOrMatch(sentinelKey(), "{}");
    }
    catalog
        .bucket()
        .createJsonOrMatch(catalog.auditRecordKey(record.finishedAt()), record.toJson());
  }

  String prefix() {
    return catalog.keyPrefix() + "audit/";
  }

  /** Returns the S3 keys of the sentinel object (dated 1970) and the records, oldest first. */
  private List<String> objectKeys() {
    return listing.auditRecordKeys();
  }

  /** The sentinel is an empty record that never expires, so it shows that audits have run. */
  private String sentinelKey() {
    return catalog.auditRecordKey(Instant.EPOCH);
  }
}
