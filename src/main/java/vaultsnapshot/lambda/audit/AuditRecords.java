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
 * Reads and stores the records of audits. Each has its own key, because the bucket policy denies
 * overwriting. Backups tag older records, so that they expire.
 */
record AuditRecords(SnapshotCatalog catalog, SnapshotListing folder) {
  /**
   * How long to keep retrying an unreadable record before starting a new history. By then, S3 may
   * have permanently erased the deleted snapshots that the record could reveal.
   */
  private static final Duration MAX_WAIT = Duration.ofDays(7);

  /**
   * The state that earlier audits saved.
   *
   * @param previous the newest record; empty if there is none, or if it can't be read
   * @param deleted whether something deleted all records, together with the whole prefix
   * @param mayContinue whether this audit may store a record, which replaces the history
   */
  record History(Optional<AuditRecord> previous, boolean deleted, boolean mayContinue) {}

  /** Reads the history, and reports a problem if that fails. */
  History read(Instant now, ProblemList problems) throws InterruptedException {
    try {
      return new History(readNewest(), wereDeleted(), true);
    } catch (IOException | RuntimeException failure) {
      boolean givenUp = isOlderThan(now.minus(MAX_WAIT));
      String consequence =
          givenUp
              ? "The backup audit has started a new history, because it can't read its previous result, which is at least %d days old. Snapshots and spare keys that were deleted since then may go unreported. Look for them with 'vault-snapshot list'."
              : "The backup audit can't read its previous result, so it may miss deleted snapshots and spare keys. It saved no result, so that the next audit can try again. Once the previous result is %d days old, the audit starts a new history.";
      problems.addFailure(prefix(), consequence.formatted(MAX_WAIT.toDays()) + " Cause: ", failure);
      return new History(Optional.empty(), false, givenUp);
    }
  }

  private Optional<AuditRecord> readNewest() throws IOException, InterruptedException {
    if (keys().isEmpty() || keys().getLast().equals(mark())) {
      return Optional.empty();
    }
    String key = keys().getLast();
    String json =
        catalog
            .bucket()
            .text(key, LastAudit.MAX_BYTES)
            .orElseThrow(() -> new ExplainedException("S3 lists " + key + ", but can't find it."));
    return Optional.of(AuditRecord.fromJson(key, json));
  }

  /**
   * Returns whether the whole prefix was deleted. The records are then gone too, but S3 still has a
   * delete marker for the marker object.
   */
  private boolean wereDeleted() throws IOException, InterruptedException {
    return keys().isEmpty() && catalog.bucket().isDeleted(mark());
  }

  /**
   * Returns whether the newest record is older than the limit. If all records were deleted, it was
   * older than every snapshot that exists now.
   */
  private boolean isOlderThan(Instant limit) {
    return keys().isEmpty()
        ? folder.snapshots().stream().anyMatch(listed -> !listed.storedAt().isAfter(limit))
        : keys().getLast().compareTo(catalog.auditRecordKey(limit)) <= 0;
  }

  void store(AuditRecord record) throws IOException, InterruptedException {
    if (!keys().contains(mark())) {
      catalog.bucket().putIdempotently(mark(), "{}");
    }
    catalog.bucket().putIdempotently(catalog.auditRecordKey(record.finishedAt()), record.toJson());
  }

  String prefix() {
    return catalog.keyPrefix() + "audit/";
  }

  /** Returns the keys of all records, oldest first. */
  private List<String> keys() {
    return folder.auditRecords();
  }

  /**
   * Returns the key of a marker object that never expires, so its deletion reveals that the records
   * were deleted.
   */
  private String mark() {
    return catalog.auditRecordKey(Instant.EPOCH);
  }
}
