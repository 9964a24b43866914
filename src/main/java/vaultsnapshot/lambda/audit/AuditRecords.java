package vaultsnapshot.lambda.audit;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.SnapshotCatalog;

/**
 * Reads and stores the records of audits. Each has its own key, because the bucket policy denies
 * overwriting. Backups tag older records, so that they expire.
 *
 * @param keys the keys of all records, oldest first
 */
record AuditRecords(SnapshotCatalog catalog, List<String> keys) {
  /** Returns the record of the last audit; empty if there was none. */
  Optional<AuditRecord> readNewest() throws IOException, InterruptedException {
    if (keys.isEmpty() || keys.getLast().equals(mark())) {
      return Optional.empty();
    }
    String key = keys.getLast();
    Optional<String> json = catalog.bucket().text(key, LastAudit.MAX_BYTES);
    return json.isPresent() ? Optional.of(AuditRecord.fromJson(key, json.get())) : Optional.empty();
  }

  /**
   * Returns whether something deleted the whole folder. Then the records are lost too, but S3 still
   * knows that the mark existed.
   */
  boolean wereDeleted() throws IOException, InterruptedException {
    return keys.isEmpty() && catalog.bucket().isDeleted(mark());
  }

  void store(AuditRecord record) throws IOException, InterruptedException {
    if (!keys.contains(mark())) {
      catalog.bucket().put(mark(), "{}");
    }
    catalog.bucket().put(catalog.auditRecordKey(record.finishedAt()), record.toJson());
  }

  /** An object that never expires. */
  private String mark() {
    return catalog.auditRecordKey(Instant.EPOCH);
  }
}
