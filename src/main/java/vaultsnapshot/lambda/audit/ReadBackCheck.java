package vaultsnapshot.lambda.audit;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.archive.Cores;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.catalog.SnapshotResult;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.audit.AuditRecord.AuditedSnapshot;
import vaultsnapshot.lambda.audit.AuditRecord.Postponed;

/**
 * Downloads stored snapshots and verifies them, until the deadline stops a read. It doesn't predict
 * whether a read will fit, because earlier reads can't tell latency from throughput.
 */
final class ReadBackCheck {
  /**
   * The start of the defect message for a snapshot that is too large to read within one audit. The
   * defect is recognized by this text, also in the audit records of earlier versions.
   */
  static final String TOO_LARGE_PREFIX = "The backup audit can't verify snapshots of this size";

  static final String TOO_LARGE_MESSAGE =
      TOO_LARGE_PREFIX
          + " before the function's timeout. If the stack parameter TimeoutMinutes is 15, set it to 30. Or verify them with the CLI instead: vault-snapshot verify";

  /** The start of a defect message. Don't reword it, because stored audit records contain it. */
  private static final String NOT_REPLICATED_PREFIX = "S3 failed to copy the snapshot";

  /** The start of a defect message, for an object that only its metadata shows to be archived. */
  private static final String ARCHIVED_PREFIX =
      "The audit can't verify this snapshot until you retrieve it";

  private final Log log;
  private final InstantSource clock;
  private final SnapshotCatalog catalog;
  private final StoredSnapshotCheck snapshotCheck;
  private final List<String> keysRead = new ArrayList<>();
  private final Map<SnapshotName, SealFingerprint> seals = new HashMap<>();
  private final Map<SnapshotName, List<String>> unknownContent = new HashMap<>();
  private final List<String> postponedOlderKeys = new ArrayList<>();
  private boolean isNewestPostponed;

  /** A snapshot in the bucket, and what earlier audits found out about it. */
  record TrackedSnapshot(ListedSnapshot listed, AuditedSnapshot audited) {}

  /**
   * Creates the verifier for one audit.
   *
   * @param catalog the cluster's snapshots in S3. Reading stops at this catalog's deadline
   */
  ReadBackCheck(SnapshotCatalog catalog, Log log, InstantSource clock) {
    this.log = log;
    this.clock = clock;
    this.catalog = catalog;
    this.snapshotCheck = new StoredSnapshotCheck(catalog, Cores.ONE, bytes -> {});
  }

  /** Returns the kind of a defect, which an earlier audit or release may have recorded. */
  static ProblemCode codeOf(String defect) {
    if (defect.startsWith(LastAudit.DAMAGED_MESSAGE_PREFIX)) {
      return ProblemCode.SNAPSHOT_DAMAGED;
    }
    if (defect.startsWith(StoredSnapshotCheck.MOVED_MESSAGE_PREFIX)) {
      return ProblemCode.SNAPSHOT_MOVED;
    }
    if (defect.startsWith(ARCHIVED_PREFIX)) {
      return ProblemCode.SNAPSHOT_ARCHIVED;
    }
    if (defect.startsWith(LastAudit.UNREADABLE_MESSAGE_PREFIX)) {
      return ProblemCode.SNAPSHOT_UNREADABLE;
    }
    return defect.startsWith(NOT_REPLICATED_PREFIX)
        ? ProblemCode.SNAPSHOT_NOT_REPLICATED
        : ProblemCode.RECEIPT_UNREADABLE;
  }

  /** Returns the S3 keys of the snapshots that were read. */
  List<String> keysRead() {
    return keysRead;
  }

  /**
   * Returns the KMS key and the key hashes of a snapshot's seal, if this audit has read the
   * snapshot and found it intact.
   */
  Optional<SealFingerprint> seal(SnapshotName name) {
    return Optional.ofNullable(seals.get(name));
  }

  /**
   * Returns the content of a snapshot that this version doesn't recognize, if this audit has read
   * the snapshot and found it intact.
   */
  Optional<List<String>> unknownContent(SnapshotName name) {
    return Optional.ofNullable(unknownContent.get(name));
  }

  /** Returns the snapshots that were left to the next audit, because time ran out. */
  Optional<Postponed> postponedReads() {
    return postponedCount() == 0
        ? Optional.empty()
        : Optional.of(new Postponed(isNewestPostponed, postponedOlderKeys));
  }

  int postponedCount() {
    return postponedOlderKeys.size() + (isNewestPostponed ? 1 : 0);
  }

  /**
   * Verifies the snapshots that {@link ReadOrder} chooses.
   *
   * @param snapshots all snapshots, newest first
   * @param postponedReads what the last audit had no time for
   * @return an entry for the audit's record for each snapshot, whether it was read or not
   */
  List<AuditedSnapshot> run(List<TrackedSnapshot> snapshots, Optional<Postponed> postponedReads)
      throws InterruptedException {
    List<TrackedSnapshot> readableSnapshots =
        snapshots.stream().filter(tracked -> !tracked.listed().isArchived()).toList();
    Map<TrackedSnapshot, AuditedSnapshot> results = new HashMap<>();
    if (!readableSnapshots.isEmpty()) {
      TrackedSnapshot oldest = readableSnapshots.getLast();
      testKmsKey(oldest).ifPresent(entry -> results.put(oldest, entry));
      TrackedSnapshot newest = readableSnapshots.getFirst();
      List<TrackedSnapshot> olderSnapshots = readableSnapshots.subList(1, readableSnapshots.size());
      for (TrackedSnapshot tracked :
          ReadOrder.chooseSnapshots(newest, olderSnapshots, postponedReads, clock.instant())) {
        Optional<AuditedSnapshot> result = hasTime() ? verify(tracked) : Optional.empty();
        result.ifPresentOrElse(
            entry -> results.put(tracked, entry),
            () -> postpone(tracked.audited().key(), tracked.equals(newest)));
      }
    }
    return snapshots.stream()
        .map(tracked -> results.getOrDefault(tracked, tracked.audited()))
        .toList();
  }

  /**
   * Returns an entry with a defect if S3 refuses to use a snapshot's KMS key. The oldest snapshot
   * is the likeliest to need a retired key, which KMS can delete long before the next routine read.
   */
  private Optional<AuditedSnapshot> testKmsKey(TrackedSnapshot tracked)
      throws InterruptedException {
    try {
      catalog.findWithChecksum(tracked.listed().name());
      return Optional.empty();
    } catch (BucketException failure) {
      return Optional.of(tracked.audited())
          .filter(entry -> failure.isPermanentDenial() && entry.defect().isEmpty())
          .map(entry ->
              entry.withVerification(clock.instant(), Optional.of(unreadableMessage(failure))));
    }
  }

  private static String unreadableMessage(Exception failure) {
    return LastAudit.UNREADABLE_MESSAGE_PREFIX + ": " + Failures.message(failure);
  }

  private boolean hasTime() {
    return clock.instant().isBefore(catalog.bucket().deadline());
  }

  private void postpone(String key, boolean isNewest) {
    log.warn("The audit had no time left to verify this snapshot", field("key", key));
    if (isNewest) {
      isNewestPostponed = true;
    } else {
      postponedOlderKeys.add(key);
    }
  }

  /**
   * Verifies one snapshot. Returns empty if time ran out after other snapshots had used some of it,
   * so that the next audit tries again. If time runs out for the first snapshot, it is reported as
   * too large. A failed read disproves nothing that an earlier audit found.
   */
  private Optional<AuditedSnapshot> verify(TrackedSnapshot tracked) throws InterruptedException {
    AuditedSnapshot previousEntry = tracked.audited();
    Optional<String> permanentDefect = previousEntry.defect().filter(LastAudit::isPermanentDefect);
    SnapshotName name = tracked.listed().name();
    Optional<String> defect;
    try {
      BucketObject version =
          catalog
              .findWithChecksum(name)
              .orElseThrow(() -> new ExplainedException(SnapshotCatalog.LISTED_BUT_404_MESSAGE));
      Optional<String> archivedDefect =
          version
              .whyNotReadable(catalog.bucket().settings())
              .map(
                  (ARCHIVED_PREFIX
                          + ". Also exclude the snapshots from the bucket's Intelligent-Tiering archive configuration. ")
                      ::concat);
      if (archivedDefect.isPresent()) {
        return Optional.of(
            previousEntry.withVerification(
                clock.instant(), permanentDefect.or(() -> archivedDefect)));
      }
      defect = findDefect(name, version);
    } catch (IOException | RuntimeException failure) {
      if (hasTime()) {
        if (isGone(tracked)) {
          // It has expired during the audit. If it was deleted, the next audit reports that.
          return Optional.of(previousEntry);
        }
        log.errorIfBug("Reading a snapshot failed unexpectedly", failure);
        defect = permanentDefect.or(() -> Optional.of(unreadableMessage(failure)));
      } else if (keysRead.isEmpty()) {
        defect = previousEntry.defect().or(() -> Optional.of(TOO_LARGE_MESSAGE));
      } else {
        return Optional.empty();
      }
    }
    keysRead.add(previousEntry.key());
    return Optional.of(previousEntry.withVerification(clock.instant(), defect));
  }

  private boolean isGone(TrackedSnapshot tracked) throws InterruptedException {
    try {
      return !catalog.isListed(tracked.listed().name());
    } catch (IOException listingFailure) {
      return false;
    }
  }

  private Optional<String> findDefect(SnapshotName name, BucketObject version)
      throws IOException, InterruptedException {
    SealFingerprint.Collector sealCollector = new SealFingerprint.Collector();
    StoredSnapshotCheck.RestoreCheckResult checkResult =
        snapshotCheck.checkForRestore(name, version, sealCollector);
    SnapshotResult snapshotResult = checkResult.snapshot();
    List<String> defects = snapshotResult.problems();
    if (StoredSnapshotCheck.isOnlyUnderOtherKey(snapshotResult)) {
      return Optional.of(defects.getFirst() + ". Check that before you restore it.");
    }
    if (!defects.isEmpty()) {
      return Optional.of(
          "%s or has been replaced: %s. Don't restore it. Take a new snapshot, and look for an earlier S3 version of this one: aws s3api list-object-versions --bucket %s --prefix %s"
              .formatted(
                  LastAudit.DAMAGED_MESSAGE_PREFIX,
                  String.join("; ", defects).replace(DamagedArchiveException.MESSAGE_PREFIX, ""),
                  version.bucket(),
                  name.key()));
    }
    seals.put(name, sealCollector.result());
    unknownContent.put(name, snapshotResult.content().orElseThrow().unknownContent());
    return version.replicationStatus().equals(Optional.of("FAILED"))
        ? Optional.of(
            NOT_REPLICATED_PREFIX
                + " to the replica bucket and won't try again. Check the replica bucket's policy, versioning and KMS key, then copy the object with S3 Batch Replication (docs/setup/replica.md).")
        : checkResult
            .receiptError()
            .map(
                "The snapshot passed its checksums, but its receipt (the .json metadata file next to it) can't be read. You can restore the snapshot without the receipt. Details: %s."
                    ::formatted);
  }
}
