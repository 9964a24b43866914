package vaultsnapshot.lambda.audit;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.archive.Threading;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.catalog.StoredSnapshotCheck.RestoreCheckResult;
import vaultsnapshot.core.catalog.VerificationResult;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.audit.AuditRecord.AuditEntry;
import vaultsnapshot.lambda.audit.AuditRecord.PostponedReads;

/**
 * Downloads stored snapshots and verifies them, until the catalog's deadline stops a read. It
 * starts every read that it can, because earlier reads don't predict how long one takes.
 */
final class ReadBackCheck {
  // Don't reword these: audit records store a defect as text, and codeOf matches its start.
  private static final String NOT_REPLICATED_START = "S3 failed to copy the snapshot";
  private static final String TOO_LARGE_START =
      "The backup audit can't verify snapshots of this size";
  private static final String ARCHIVED_START =
      "The audit can't verify this snapshot until you retrieve it";

  static final String TOO_LARGE_MESSAGE =
      TOO_LARGE_START
          + " before the function's timeout. If the stack parameter TimeoutMinutes is 15, set it to 30. Or verify them with the CLI instead: vault-snapshot verify";

  private final Log log;
  private final InstantSource clock;
  private final SnapshotCatalog catalog;
  private final StoredSnapshotCheck snapshotCheck;

  /** A snapshot in the bucket, and what earlier audits found out about it. */
  record TrackedSnapshot(ListedSnapshot listed, AuditEntry entry) {}

  record Contents(SealFingerprint seal, List<String> unknownContent) {}

  /**
   * What one audit has read, and what it had no time for.
   *
   * @param entries an entry for the audit's record for each snapshot, whether it was read or not
   * @param newestContents empty unless this audit has read the newest snapshot and found it intact
   */
  record Result(
      List<AuditEntry> entries,
      List<String> keysRead,
      Optional<PostponedReads> postponed,
      Optional<Contents> newestContents) {
    int postponedCount() {
      return postponed.map(reads -> reads.older().size() + (reads.newest() ? 1 : 0)).orElse(0);
    }
  }

  /** A failed read counts as a read too, unless the snapshot is archived or gone. */
  private record Attempt(AuditEntry entry, boolean countsAsRead, Optional<Contents> contents) {
    static Attempt skipped(AuditEntry entry) {
      return new Attempt(entry, /* countsAsRead= */ false, /* contents= */ Optional.empty());
    }

    static Attempt failed(AuditEntry entry) {
      return new Attempt(entry, /* countsAsRead= */ true, /* contents= */ Optional.empty());
    }
  }

  ReadBackCheck(SnapshotCatalog catalog, Log log, InstantSource clock) {
    this.log = log;
    this.clock = clock;
    this.catalog = catalog;
    this.snapshotCheck = new StoredSnapshotCheck(catalog, Threading.SINGLE, bytes -> {});
  }

  /** Returns the kind of a defect, which an earlier audit or release may have recorded. */
  static ProblemCode codeOf(String defect) {
    if (defect.startsWith(TOO_LARGE_START)) {
      return ProblemCode.SNAPSHOT_TOO_LARGE;
    }
    if (defect.startsWith(LastAudit.DAMAGED_MESSAGE_PREFIX)) {
      return ProblemCode.SNAPSHOT_DAMAGED;
    }
    if (defect.startsWith(StoredSnapshotCheck.MOVED_MESSAGE_PREFIX)) {
      return ProblemCode.SNAPSHOT_MOVED;
    }
    if (defect.startsWith(ARCHIVED_START)) {
      return ProblemCode.SNAPSHOT_ARCHIVED;
    }
    if (defect.startsWith(LastAudit.UNREADABLE_MESSAGE_PREFIX)) {
      return ProblemCode.SNAPSHOT_UNREADABLE;
    }
    // The only remaining defect is an unreadable receipt.
    return defect.startsWith(NOT_REPLICATED_START)
        ? ProblemCode.SNAPSHOT_NOT_REPLICATED
        : ProblemCode.RECEIPT_UNREADABLE;
  }

  /** Takes the snapshots newest first, and the reads that the last audit had no time for. */
  Result run(List<TrackedSnapshot> snapshots, Optional<PostponedReads> lastPostponed)
      throws InterruptedException {
    Map<String, AuditEntry> entries = new LinkedHashMap<>();
    snapshots.forEach(snapshot -> entries.put(snapshot.entry().key(), snapshot.entry()));
    List<String> keysRead = new ArrayList<>();
    Optional<Contents> newestContents = Optional.empty();
    List<TrackedSnapshot> readable =
        snapshots.stream().filter(snapshot -> !snapshot.listed().isArchived()).toList();
    if (readable.isEmpty()) {
      return new Result(
          List.copyOf(entries.values()),
          keysRead,
          /* postponed= */ Optional.empty(),
          newestContents);
    }
    probeKmsKey(readable.getLast()).ifPresent(entry -> entries.put(entry.key(), entry));

    TrackedSnapshot newest = readable.getFirst();
    List<TrackedSnapshot> older = readable.subList(1, readable.size());
    List<String> postponedKeys = new ArrayList<>();
    List<TrackedSnapshot> order = ReadOrder.choose(newest, older, lastPostponed, clock.instant());
    for (TrackedSnapshot snapshot : order) {
      String key = snapshot.entry().key();
      boolean isFirstRead = keysRead.isEmpty();
      Optional<Attempt> attempt = hasTime() ? tryToVerify(snapshot, isFirstRead) : Optional.empty();
      if (attempt.isEmpty()) {
        log.warn("The audit had no time left to verify this snapshot", field("key", key));
        postponedKeys.add(key);
        continue;
      }
      entries.put(key, attempt.get().entry());
      if (attempt.get().countsAsRead()) {
        keysRead.add(key);
      }
      if (snapshot.equals(snapshots.getFirst())) {
        newestContents = attempt.get().contents();
      }
    }
    Optional<PostponedReads> postponed = PostponedReads.of(postponedKeys, newest.entry().key());
    return new Result(List.copyOf(entries.values()), keysRead, postponed, newestContents);
  }

  /**
   * Returns an entry with a new defect if S3 can't use the snapshot's KMS key, which it needs to
   * return a checksum. The oldest snapshot is the likeliest to need a retired key, which KMS can
   * delete long before the next read.
   */
  private Optional<AuditEntry> probeKmsKey(TrackedSnapshot oldest) throws InterruptedException {
    try {
      catalog.headWithChecksum(oldest.listed().name());
    } catch (BucketException failure) {
      if (failure.isPermanentDenial() && oldest.entry().defect().isEmpty()) {
        return Optional.of(withDefect(oldest, unreadableMessage(failure)));
      }
    }
    return Optional.empty();
  }

  /** Returns empty if time ran out, and the next audit should try again. */
  private Optional<Attempt> tryToVerify(TrackedSnapshot snapshot, boolean isFirstRead)
      throws InterruptedException {
    try {
      return Optional.of(verifyUnlessArchived(snapshot));
    } catch (IOException | RuntimeException failure) {
      if (hasTime()) {
        return Optional.of(handleFailure(snapshot, failure));
      }
      if (!isFirstRead) {
        return Optional.empty();
      }
      // This read had all the time, so a retry won't help. Keep an earlier defect, if there is one.
      String defect = snapshot.entry().defect().orElse(TOO_LARGE_MESSAGE);
      return Optional.of(Attempt.failed(withDefect(snapshot, defect)));
    }
  }

  private Attempt verifyUnlessArchived(TrackedSnapshot snapshot)
      throws IOException, InterruptedException {
    BucketObject version =
        catalog
            .headWithChecksum(snapshot.listed().name())
            .orElseThrow(() -> new ExplainedException(SnapshotCatalog.LISTED_BUT_404_MESSAGE));

    // With Intelligent-Tiering, only an object's metadata shows that it is archived.
    Optional<String> archiveProblem = version.archivedMessage(catalog.bucket().settings());
    if (archiveProblem.isPresent()) {
      String defect =
          "%s. Also exclude the snapshots from the bucket's Intelligent-Tiering archive configuration. %s"
              .formatted(ARCHIVED_START, archiveProblem.get());
      return Attempt.skipped(withDefect(snapshot, permanentDefect(snapshot).orElse(defect)));
    }
    return downloadAndVerify(snapshot, version);
  }

  private Attempt downloadAndVerify(TrackedSnapshot snapshot, BucketObject version)
      throws IOException, InterruptedException {
    SnapshotName name = snapshot.listed().name();
    SealFingerprint.Collector sealCollector = new SealFingerprint.Collector();
    RestoreCheckResult check = snapshotCheck.checkForRestore(name, version, sealCollector);
    VerificationResult result = check.snapshot();
    if (!result.problems().isEmpty()) {
      return Attempt.failed(withDefect(snapshot, describeDefect(result, name, version)));
    }

    List<String> unknownContent = result.verified().orElseThrow().unknownContent();
    Contents contents = new Contents(sealCollector.result(), unknownContent);
    AuditEntry entry =
        snapshot.entry().withVerification(clock.instant(), findMinorDefect(check, version));
    return new Attempt(entry, /* countsAsRead= */ true, Optional.of(contents));
  }

  private static String describeDefect(
      VerificationResult result, SnapshotName name, BucketObject version) {
    if (StoredSnapshotCheck.isIntactButMoved(result)) {
      return result.problems().getFirst() + ". Check that before you restore it.";
    }
    String problems =
        String.join("; ", result.problems()).replace(DamagedArchiveException.MESSAGE_PREFIX, "");
    return "%s or has been replaced: %s. Don't restore it. Take a new snapshot, and look for an earlier S3 version of this one: aws s3api list-object-versions --bucket %s --prefix %s"
        .formatted(LastAudit.DAMAGED_MESSAGE_PREFIX, problems, version.bucket(), name.key());
  }

  /** Returns a defect that doesn't prevent a restore. */
  private static Optional<String> findMinorDefect(RestoreCheckResult check, BucketObject version) {
    if (version.replicationStatus().equals(Optional.of("FAILED"))) {
      return Optional.of(
          NOT_REPLICATED_START
              + " to the replica bucket and won't try again. Check the replica bucket's policy, versioning and KMS key, then copy the object with S3 Batch Replication (docs/setup/replica.md).");
    }
    String message =
        "The snapshot passed its checksums, but its receipt (the .json metadata file next to it) can't be read. You can restore the snapshot without the receipt. Details: ";
    return check.receiptError().map(error -> message + error + ".");
  }

  private Attempt handleFailure(TrackedSnapshot snapshot, Exception failure)
      throws InterruptedException {
    if (isGone(snapshot)) {
      // It has expired during the audit. If it was deleted, the next audit reports that.
      return Attempt.skipped(snapshot.entry());
    }
    log.errorIfBug("Reading a snapshot failed unexpectedly", failure);
    String defect = permanentDefect(snapshot).orElseGet(() -> unreadableMessage(failure));
    return Attempt.failed(withDefect(snapshot, defect));
  }

  private boolean isGone(TrackedSnapshot snapshot) throws InterruptedException {
    try {
      return !catalog.isStillListed(snapshot.listed().name());
    } catch (IOException listingFailure) {
      return false;
    }
  }

  /** Returns an earlier audit's defect that only a complete read could disprove. */
  private static Optional<String> permanentDefect(TrackedSnapshot snapshot) {
    return snapshot.entry().defect().filter(LastAudit::isPermanentDefect);
  }

  private AuditEntry withDefect(TrackedSnapshot snapshot, String defect) {
    return snapshot.entry().withVerification(clock.instant(), Optional.of(defect));
  }

  private static String unreadableMessage(Exception failure) {
    return LastAudit.UNREADABLE_MESSAGE_PREFIX + ": " + Failures.message(failure);
  }

  private boolean hasTime() {
    return clock.instant().isBefore(catalog.bucket().deadline());
  }
}
