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
final class ReadBack {
  /**
   * The start of the defect message for a snapshot that is too large to read within one audit. The
   * defect is recognized by this text, also in the audit records of earlier versions.
   */
  static final String TOO_LARGE = "The backup audit can't verify snapshots of this size";

  static final String TOO_LARGE_MESSAGE =
      TOO_LARGE
          + " before the function's timeout. If the stack parameter TimeoutMinutes is 15, set it to 30. Or verify them with the CLI instead: vault-snapshot verify";

  /** The start of a defect message. Don't reword it, because stored audit records contain it. */
  private static final String NOT_REPLICATED = "S3 failed to copy the snapshot";

  /** The start of a defect message, for an object that only its metadata shows to be archived. */
  private static final String ARCHIVED =
      "The audit can't verify this snapshot until you retrieve it";

  private final Log log;
  private final InstantSource clock;
  private final SnapshotCatalog catalog;
  private final StoredSnapshotCheck reader;
  private final List<String> keysRead = new ArrayList<>();
  private final Map<SnapshotName, SealFingerprint> seals = new HashMap<>();
  private final Map<SnapshotName, List<String>> unknownContent = new HashMap<>();
  private final List<String> olderPostponed = new ArrayList<>();
  private boolean newestPostponed;

  /** A snapshot in the bucket, and what earlier audits found out about it. */
  record TrackedSnapshot(ListedSnapshot listed, AuditedSnapshot audited) {}

  /**
   * Creates the verifier for one audit.
   *
   * @param catalog the cluster's snapshots in S3. Reading stops at this catalog's deadline
   */
  ReadBack(SnapshotCatalog catalog, Log log, InstantSource clock) {
    this.log = log;
    this.clock = clock;
    this.catalog = catalog;
    this.reader = new StoredSnapshotCheck(catalog, Cores.ONE, bytes -> {});
  }

  /** Returns the kind of a defect, which an earlier audit or release may have recorded. */
  static ProblemCode codeOf(String defect) {
    if (defect.startsWith(LastAudit.DAMAGED)) {
      return ProblemCode.SNAPSHOT_DAMAGED;
    }
    if (defect.startsWith(StoredSnapshotCheck.MOVED)) {
      return ProblemCode.SNAPSHOT_MOVED;
    }
    if (defect.startsWith(ARCHIVED)) {
      return ProblemCode.SNAPSHOT_ARCHIVED;
    }
    if (defect.startsWith(LastAudit.UNREADABLE)) {
      return ProblemCode.SNAPSHOT_UNREADABLE;
    }
    return defect.startsWith(NOT_REPLICATED)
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
  Optional<Postponed> postponed() {
    return postponedCount() == 0
        ? Optional.empty()
        : Optional.of(new Postponed(newestPostponed, olderPostponed));
  }

  int postponedCount() {
    return olderPostponed.size() + (newestPostponed ? 1 : 0);
  }

  /**
   * Verifies the snapshots that {@link ReadOrder} chooses.
   *
   * @param snapshots all snapshots, newest first
   * @param waiting what the last audit had no time for
   * @return an entry for the audit's record for each snapshot, whether it was read or not
   */
  List<AuditedSnapshot> run(List<TrackedSnapshot> snapshots, Optional<Postponed> waiting)
      throws InterruptedException {
    List<TrackedSnapshot> readable =
        snapshots.stream().filter(tracked -> !tracked.listed().isArchived()).toList();
    Map<TrackedSnapshot, AuditedSnapshot> results = new HashMap<>();
    if (!readable.isEmpty()) {
      TrackedSnapshot oldest = readable.getLast();
      testKmsKey(oldest).ifPresent(entry -> results.put(oldest, entry));
      TrackedSnapshot newest = readable.getFirst();
      List<TrackedSnapshot> older = readable.subList(1, readable.size());
      for (TrackedSnapshot tracked : ReadOrder.of(newest, older, waiting, clock.instant())) {
        Optional<AuditedSnapshot> result = hasTime() ? read(tracked) : Optional.empty();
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
          .map(entry -> entry.afterRead(clock.instant(), Optional.of(unreadable(failure))));
    }
  }

  private static String unreadable(Exception failure) {
    return LastAudit.UNREADABLE + ": " + Failures.message(failure);
  }

  private boolean hasTime() {
    return clock.instant().isBefore(catalog.bucket().deadline());
  }

  private void postpone(String key, boolean isNewest) {
    log.warn("The audit had no time left to verify this snapshot", field("key", key));
    if (isNewest) {
      newestPostponed = true;
    } else {
      olderPostponed.add(key);
    }
  }

  /**
   * Verifies one snapshot. Returns empty if time ran out after other snapshots had used some of it,
   * so that the next audit tries again. If time runs out for the first snapshot, it is reported as
   * too large. A failed read disproves nothing that an earlier audit found.
   */
  private Optional<AuditedSnapshot> read(TrackedSnapshot tracked) throws InterruptedException {
    AuditedSnapshot before = tracked.audited();
    Optional<String> lasting = before.defect().filter(LastAudit::isPermanentDefect);
    SnapshotName name = tracked.listed().name();
    Optional<String> defect;
    try {
      BucketObject version =
          catalog
              .findWithChecksum(name)
              .orElseThrow(() -> new ExplainedException(SnapshotCatalog.NOT_SERVED));
      Optional<String> archived =
          version
              .whyNotReadable(catalog.bucket().settings())
              .map(
                  (ARCHIVED
                          + ". Also exclude the snapshots from the bucket's Intelligent-Tiering archive configuration. ")
                      ::concat);
      if (archived.isPresent()) {
        return Optional.of(before.afterRead(clock.instant(), lasting.or(() -> archived)));
      }
      defect = findDefect(name, version);
    } catch (IOException | RuntimeException failure) {
      if (hasTime()) {
        if (isGone(tracked)) {
          // It has expired during the audit. If it was deleted, the next audit reports that.
          return Optional.of(before);
        }
        log.errorIfBug("Reading a snapshot failed unexpectedly", failure);
        defect = lasting.or(() -> Optional.of(unreadable(failure)));
      } else if (keysRead.isEmpty()) {
        defect = before.defect().or(() -> Optional.of(TOO_LARGE_MESSAGE));
      } else {
        return Optional.empty();
      }
    }
    keysRead.add(before.key());
    return Optional.of(before.afterRead(clock.instant(), defect));
  }

  private boolean isGone(TrackedSnapshot tracked) throws InterruptedException {
    try {
      return !catalog.isListed(tracked.listed().name());
    } catch (IOException unknown) {
      return false;
    }
  }

  private Optional<String> findDefect(SnapshotName name, BucketObject version)
      throws IOException, InterruptedException {
    SealFingerprint.Collector seal = new SealFingerprint.Collector();
    StoredSnapshotCheck.RestoreCheckResult found = reader.checkForRestore(name, version, seal);
    SnapshotResult finding = found.snapshot();
    List<String> defects = finding.problems();
    if (StoredSnapshotCheck.isOnlyMoved(finding)) {
      return Optional.of(defects.getFirst() + ". Check that before you restore it.");
    }
    if (!defects.isEmpty()) {
      return Optional.of(
          "%s or has been replaced: %s. Don't restore it. Take a new snapshot, and look for an earlier S3 version of this one: aws s3api list-object-versions --bucket %s --prefix %s"
              .formatted(
                  LastAudit.DAMAGED,
                  String.join("; ", defects).replace(DamagedArchiveException.PREFIX, ""),
                  version.bucket(),
                  name.key()));
    }
    seals.put(name, seal.result());
    unknownContent.put(name, finding.content().orElseThrow().unknownContent());
    return version.replicationStatus().equals(Optional.of("FAILED"))
        ? Optional.of(
            NOT_REPLICATED
                + " to the replica bucket and won't try again. Check the replica bucket's policy, versioning and KMS key, then copy the object with S3 Batch Replication (docs/setup/replica.md).")
        : found
            .receiptError()
            .map(
                "The snapshot passed its checksums, but its receipt (the .json metadata file next to it) can't be read. You can restore the snapshot without the receipt. Details: %s."
                    ::formatted);
  }
}
