package vaultsnapshot.lambda.audit;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.archive.SealEntries;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ReplicaCopy;
import vaultsnapshot.core.catalog.Retention;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.RecordJson;

/**
 * The state that one backup audit saves for the next. It is stored as JSON, because a listing shows
 * what exists, but not what should exist. Commands read a part of it as {@link LastAudit}.
 *
 * @param snapshots all snapshots that existed
 * @param losses deletions that can still be undone
 * @param problems the reported problems
 * @param spareKeys all spare keys that existed or are reported missing
 * @param seal the seal entries of the newest snapshot that an audit could read
 * @param unknownContent the unrecognized content of that snapshot
 * @param copy the replication status; absent if the stack has no replica
 * @param toolVersion the function's version; absent in records that the earliest version wrote
 */
record AuditRecord(
    Instant finishedAt,
    List<AuditedSnapshot> snapshots,
    List<Loss> losses,
    List<String> problems,
    List<AuditedSpareKey> spareKeys,
    Optional<SealEntries> seal,
    List<String> unknownContent,
    Optional<ReplicaCopy> copy,
    Optional<String> toolVersion) {

  /**
   * A snapshot that an audit has seen.
   *
   * @param storedAt changes if something replaces the object
   * @param verifiedAt when an audit last read the snapshot; absent if none has
   * @param tag the snapshot's retention tag, or the one that it was about to get; absent if its
   *     retention period hadn't expired
   * @param defect what the last verification found; absent if the snapshot was good
   */
  record AuditedSnapshot(
      String key,
      Instant storedAt,
      Optional<Instant> verifiedAt,
      Optional<String> tag,
      Optional<String> defect) {

    /**
     * Returns what is known about a snapshot.
     *
     * @param before what the last audit knew. If something replaced the object since, it must be
     *     read soon, so it counts as never verified
     */
    static AuditedSnapshot of(ListedSnapshot listed, Optional<AuditedSnapshot> before) {
      return before
          .filter(known -> known.storedAt().equals(listed.storedAt()))
          .orElseGet(() ->
              new AuditedSnapshot(
                  listed.name().key(),
                  listed.storedAt(),
                  before.map(_ -> Instant.EPOCH),
                  Optional.empty(),
                  Optional.empty()));
    }

    /** Returns the entry for a missing snapshot whose receipt still exists. */
    static AuditedSnapshot ofReceipt(SnapshotName name) {
      return new AuditedSnapshot(
          name.key(), name.scheduledAt(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns a listing entry with only the fields that {@link Retention} needs. */
    ListedSnapshot listed(SnapshotName name) {
      return new ListedSnapshot(name, storedAt, 0, "", true);
    }

    AuditedSnapshot withTag(Map<String, String> tags) {
      return new AuditedSnapshot(
          key, storedAt, verifiedAt, Optional.ofNullable(tags.get(key)).or(() -> tag), defect);
    }
  }

  /**
   * Snapshots that were deleted too early.
   *
   * @param keys empty if the audit's records were deleted too, so that it is unknown what is
   *     missing
   */
  record Loss(Instant noticedAt, List<String> keys) {}

  /**
   * A spare key that an audit has seen.
   *
   * @param sha256 the spare key's hash when an audit first read it
   * @param missingSince when an audit first found the spare key missing
   */
  record AuditedSpareKey(String key, String sha256, Optional<Instant> missingSince) {}

  String toJson() {
    JsonObject json = RecordJson.tree(this);
    // Earlier versions can't read a record without this field.
    json.add("retentionDays", new JsonObject());
    return json.toString();
  }

  static AuditRecord fromJson(String key, String text) throws InvalidInputException {
    try {
      return RecordJson.read(Json.object(text).orElseThrow(), AuditRecord.class);
    } catch (RuntimeException unreadable) { // The exception depends on the field's type.
      throw new InvalidInputException(
          key,
          "the result file is damaged (%s). If this repeats and you don't want to wait, delete the file"
              .formatted(unreadable.getMessage()));
    }
  }
}
