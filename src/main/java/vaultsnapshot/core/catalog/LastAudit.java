package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;

/**
 * The result of the latest backup audit: those fields of its JSON record in S3 that the CLI reads.
 *
 * @param problems one message for each problem, which says what is affected and how to fix it
 * @param copy the replication status, which stored records call "copy"; absent if the stack had no
 *     replica bucket, or if the audit function is an older version
 * @param toolVersion the audit function's version; absent in the earliest version's records
 */
public record LastAudit(
    Instant finishedAt,
    List<SnapshotVerdict> snapshots,
    List<String> problems,
    Optional<ReplicationStatus> copy,
    Optional<String> toolVersion) {
  /** The size limit for reading a record. With 100,000 snapshots, a record has about 15 MB. */
  public static final int MAX_BYTES = 64 << 20;

  /** Don't reword this or the next prefix, because stored audit records contain them. */
  public static final String DAMAGED_MESSAGE_PREFIX = "The snapshot is damaged";

  public static final String UNREADABLE_MESSAGE_PREFIX = "The audit couldn't read the snapshot";

  /**
   * What the backup audits have found out about one snapshot.
   *
   * @param key the snapshot's S3 key
   * @param storedAt when S3 stored the object. A different time shows that the object was replaced
   * @param defect the problem that an audit found with the snapshot, if any
   */
  public record SnapshotVerdict(String key, Instant storedAt, Optional<String> defect) {}

  /** Reads the newest audit record from S3. Returns nothing if no audit has stored a record. */
  public static Optional<LastAudit> read(SnapshotCatalog catalog, SnapshotListing listing)
      throws IOException, InterruptedException {
    List<String> keys = listing.auditRecordKeys();
    // The object dated 1970 isn't a record. It only marks that this prefix has had audit records.
    if (keys.isEmpty() || keys.getLast().equals(catalog.auditRecordKey(Instant.EPOCH))) {
      return Optional.empty();
    }
    String key = keys.getLast();
    String text = catalog.bucket().readText(key, MAX_BYTES).orElse("");
    try {
      return Optional.of(JsonMapper.read(Json.parseObject(text).orElseThrow(), LastAudit.class));
    } catch (RuntimeException unreadable) { // The exception depends on the field's type.
      throw new ExplainedException(
          "The backup audit's result file %s is damaged. Audits still run and alert, but save no result until this file is seven days old. If this error repeats and you don't want to wait, delete the file."
              .formatted(key),
          unreadable);
    }
  }

  /** Returns whether only a complete read, not a failed one, can replace this recorded defect. */
  public static boolean isPermanentDefect(String defect) {
    return isDamage(defect) || defect.startsWith(StoredSnapshotCheck.MOVED_MESSAGE_PREFIX);
  }

  /**
   * Releases up to 0.13 also recorded a snapshot as damaged if it was merely archived. Such a
   * message says that it can't be read, and reports no mismatch with the receipt.
   */
  private static boolean isDamage(String defect) {
    boolean isOnlyArchived =
        defect.contains(": The snapshot can't be read. ") && !defect.contains("the receipt says");
    return defect.startsWith(DAMAGED_MESSAGE_PREFIX) && !isOnlyArchived;
  }

  /** Returns a short reason if the audit found this snapshot damaged, moved or unreadable. */
  public Optional<String> findDefectOf(ListedSnapshot snapshot) {
    for (SnapshotVerdict verdict : snapshots) {
      if (verdict.key().equals(snapshot.name().key())
          && verdict.storedAt().equals(snapshot.storedAt())) {
        String defect = verdict.defect().orElse("");
        if (isDamage(defect)) {
          return Optional.of("damaged, says the audit");
        }
        if (defect.startsWith(StoredSnapshotCheck.MOVED_MESSAGE_PREFIX)) {
          return Optional.of("moved from another prefix");
        }
        if (defect.startsWith(UNREADABLE_MESSAGE_PREFIX)) {
          return Optional.of("the audit couldn't read it");
        }
      }
    }
    return Optional.empty();
  }
}
