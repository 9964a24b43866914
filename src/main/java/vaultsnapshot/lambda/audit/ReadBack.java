package vaultsnapshot.lambda.audit;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.Cores;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.SealEntries;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.catalog.VerificationReport;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.audit.AuditRecord.AuditedSnapshot;

/**
 * Downloads stored snapshots and verifies them, least recently verified first. If an audit runs out
 * of time, the next audit therefore continues with the rest.
 */
final class ReadBack {
  /**
   * The start of the defect message for a snapshot that is too large to read within one audit. The
   * defect is recognized by this text, also in the audit records of earlier versions.
   */
  static final String TOO_LARGE = "The backup audit can't verify snapshots of this size";

  static final String TOO_SLOW =
      TOO_LARGE
          + " before the function's timeout. If the stack parameter TimeoutMinutes is 15, set it to 30. Or verify them with the CLI instead: vault-snapshot verify";

  /** The start of a defect message. Don't reword it, because stored audit records contain it. */
  private static final String NOT_REPLICATED = "S3 failed to copy the snapshot";

  private static final Duration INTERVAL = Duration.ofDays(30);

  /**
   * The maximum number of due snapshots that one audit verifies. A snapshot is due if it has a
   * defect, or hasn't been read for 30 days. With the default settings, daily audits get through
   * all snapshots older than 30 days within a week.
   */
  private static final int MAX_COUNT = 3;

  private final Log log;
  private final InstantSource clock;
  private final SnapshotCatalog catalog;
  private final StoredSnapshotCheck reader;
  private final List<String> keys = new ArrayList<>();
  private final Map<SnapshotName, SealEntries> seals = new HashMap<>();
  private final Map<SnapshotName, List<String>> unknownContent = new HashMap<>();
  private double slowestMillisPerByte;
  private int postponed;

  /** A snapshot in the bucket, and what earlier audits found out about it. */
  record Candidate(ListedSnapshot listed, AuditedSnapshot audited) {
    private Instant lastReading() {
      return audited.verifiedAt().orElse(audited.storedAt());
    }

    private boolean isDue(Instant now) {
      return audited.defect().isPresent() || !lastReading().plus(INTERVAL).isAfter(now);
    }
  }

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
    if (defect.startsWith(LastAudit.UNREADABLE)) {
      return ProblemCode.SNAPSHOT_UNREADABLE;
    }
    return defect.startsWith(NOT_REPLICATED)
        ? ProblemCode.SNAPSHOT_NOT_REPLICATED
        : ProblemCode.RECEIPT_UNREADABLE;
  }

  /** Returns the S3 keys of the snapshots that were read. */
  List<String> keys() {
    return keys;
  }

  /**
   * Returns the KMS key and the key hashes of a snapshot's seal, if this audit has read the
   * snapshot and found it intact.
   */
  Optional<SealEntries> seal(SnapshotName name) {
    return Optional.ofNullable(seals.get(name));
  }

  /**
   * Returns the content of a snapshot that this version doesn't recognize, if this audit has read
   * the snapshot and found it intact.
   */
  Optional<List<String>> unknownContent(SnapshotName name) {
    return Optional.ofNullable(unknownContent.get(name));
  }

  /** Returns how many snapshots were left to the next audit, because time ran out. */
  int postponed() {
    return postponed;
  }

  /**
   * Verifies a few snapshots that are due for it, and then the newest snapshot.
   *
   * @param snapshots all snapshots, newest first
   * @return an entry for the audit's record for each snapshot, whether it was read or not
   */
  List<AuditedSnapshot> run(List<Candidate> snapshots) throws InterruptedException {
    Instant now = clock.instant();
    List<Candidate> readable =
        snapshots.stream().filter(candidate -> !candidate.listed().isArchived()).toList();
    Stream<Candidate> due =
        readable.stream()
            .filter(candidate -> candidate.isDue(now))
            .sorted(Comparator.comparing(Candidate::lastReading))
            .limit(MAX_COUNT);
    Map<Candidate, AuditedSnapshot> results = new HashMap<>();
    for (Candidate candidate : Stream.concat(due, readable.stream().limit(1)).distinct().toList()) {
      Optional<AuditedSnapshot> result = hasTimeFor(candidate) ? read(candidate) : Optional.empty();
      result.ifPresentOrElse(found -> results.put(candidate, found), () -> postponed++);
    }
    return snapshots.stream()
        .map(candidate -> results.getOrDefault(candidate, candidate.audited()))
        .toList();
  }

  private boolean hasTimeFor(Candidate candidate) {
    long expectedMillis = (long) (2 * slowestMillisPerByte * candidate.listed().sizeBytes());
    return clock.instant().plusMillis(expectedMillis).isBefore(catalog.bucket().deadline());
  }

  /**
   * Verifies one snapshot. Returns empty if time ran out after other snapshots had used some of it,
   * so that the next audit tries again. If time runs out for the first snapshot, it is reported as
   * too large.
   */
  private Optional<AuditedSnapshot> read(Candidate candidate) throws InterruptedException {
    Instant start = clock.instant();
    Optional<String> defect;
    try {
      defect = findDefect(candidate);
    } catch (IOException | RuntimeException failure) {
      if (clock.instant().isBefore(catalog.bucket().deadline())) {
        log.ifBug("Reading a snapshot failed unexpectedly", failure);
        // Keep reporting damage that an earlier audit found, because a failed read doesn't disprove
        // it.
        defect =
            candidate
                .audited()
                .defect()
                .filter(LastAudit::isLasting)
                .or(() -> Optional.of(LastAudit.UNREADABLE + ": " + Failures.message(failure)));
      } else if (keys.isEmpty()) {
        defect = Optional.of(TOO_SLOW);
      } else {
        return Optional.empty();
      }
    }
    keys.add(candidate.listed().name().key());
    double millis = (double) Duration.between(start, clock.instant()).toMillis();
    long bytes = Math.max(1, candidate.listed().sizeBytes());
    slowestMillisPerByte = Math.max(slowestMillisPerByte, millis / bytes);
    AuditedSnapshot before = candidate.audited();
    return Optional.of(
        new AuditedSnapshot(
            before.key(), before.storedAt(), Optional.of(clock.instant()), before.tag(), defect));
  }

  private Optional<String> findDefect(Candidate candidate)
      throws IOException, InterruptedException {
    SnapshotName name = candidate.listed().name();
    Optional<BucketObject> version = catalog.find(name);
    if (version.isEmpty()) {
      // Report no new defect: the snapshot expired during the audit, or the 404 came from a
      // gateway. Keep any damage that was found earlier.
      return candidate.audited().defect().filter(LastAudit::isLasting);
    }
    SealEntries.Collector seal = new SealEntries.Collector();
    StoredSnapshotCheck.Defects found = reader.findDefects(name, version.get(), seal);
    VerificationReport.SnapshotResult finding = found.snapshot();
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
                  version.get().bucket(),
                  name.key()));
    }
    seals.put(name, seal.result());
    unknownContent.put(name, finding.content().orElseThrow().unknownContent());
    return version.get().replicationStatus().equals(Optional.of("FAILED"))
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
