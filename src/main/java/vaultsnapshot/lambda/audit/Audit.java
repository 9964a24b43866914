package vaultsnapshot.lambda.audit;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.backup.Backup;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ReplicationStatus;
import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.catalog.SharedPrefixCheck;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.lambda.audit.AuditRecord.AuditedSnapshot;
import vaultsnapshot.lambda.audit.AuditRecord.Loss;
import vaultsnapshot.lambda.audit.ReadBackCheck.TrackedSnapshot;
import vaultsnapshot.lambda.check.BucketCheck;
import vaultsnapshot.lambda.check.SetupReport;

/**
 * The backup audit, which checks that no snapshot is missing or damaged, and that the bucket's
 * settings protect the snapshots. Its only write is a record of its findings, which it stores in S3
 * for the next audit.
 */
public final class Audit {
  /**
   * The lifecycle rule aborts incomplete uploads after one day, but S3 can take weeks to apply it.
   * {@link BucketCheck} reports a missing rule.
   */
  private static final Duration MAX_UPLOAD_AGE = Duration.ofDays(30);

  /** The audit stops reading snapshots this long before its deadline. */
  private static final Duration TIME_TO_STORE_RECORD = Duration.ofSeconds(10);

  private static final String REPLICATION_SUBJECT = "replica";

  private final Log log;
  private final InstantSource clock;
  private final SnapshotCatalog catalog;
  private final StorageSettings settings;
  private final Optional<String> replicaArn;

  private final ProblemList problems;
  private Optional<AuditRecord> previousRecord = Optional.empty();
  private Optional<ReplicationStatus> replication = Optional.empty();

  /**
   * Creates an audit, to be run once, which ends by the catalog's deadline. {@code replicaArn} is
   * the bucket to which S3 should replicate the snapshots, if any.
   */
  public Audit(SnapshotCatalog catalog, Optional<String> replicaArn, Log log, InstantSource clock) {
    this.replicaArn = replicaArn;
    this.catalog = catalog;
    this.log = log;
    this.clock = clock;
    this.settings = catalog.bucket().settings();
    this.problems = new ProblemList(log);
  }

  /**
   * Returns the age of the newest scheduled snapshot. Manual snapshots are ignored, because they
   * don't show that the schedule works.
   */
  public SnapshotAge readAge() throws IOException, InterruptedException {
    List<ListedSnapshot> snapshots = catalog.readListing().scheduledOrElseManual();
    if (snapshots.isEmpty()) {
      return new SnapshotAge(settings.cluster(), /* newest= */ Optional.empty(), now());
    }
    SnapshotName name = snapshots.getFirst().name();
    SnapshotAge.Newest newest = new SnapshotAge.Newest(name.key(), catalog.readTakenAt(name));
    return new SnapshotAge(settings.cluster(), Optional.of(newest), now());
  }

  /** Runs all checks. Throws if the bucket can't be listed. */
  public AuditReport run() throws IOException, InterruptedException {
    return run(true);
  }

  /**
   * Runs all checks, but stores no record for the next audit. This is for local test runs, whose
   * record would mark problems as known, so that the next real audit would send no alert.
   */
  public AuditReport runWithoutRecord() throws IOException, InterruptedException {
    return run(false);
  }

  private AuditReport run(boolean storesRecord) throws IOException, InterruptedException {
    SnapshotListing listing = catalog.readListing();
    AuditRecords records = new AuditRecords(catalog, listing);
    AuditRecords.EarlierAudits earlierAudits = records.read(now(), problems);
    previousRecord = earlierAudits.previousRecord();
    previousRecord.ifPresent(problems::markAsKnown);

    ReadBackCheck readBack =
        new ReadBackCheck(
            catalog.withDeadline(catalog.bucket().deadline().minus(TIME_TO_STORE_RECORD)),
            log,
            clock);
    AuditRecord record = runChecks(listing, earlierAudits, readBack);

    if (storesRecord && earlierAudits.mayStoreRecord()) {
      problems.tryCheck(records.prefix(), () -> records.store(record));
    }
    return new AuditReport(
        settings.cluster(),
        listing.snapshots().size(),
        problems.all(),
        problems.newCount(),
        readBack.keysRead(),
        readBack.postponedCount());
  }

  /** Adds each check's findings to {@link #problems}, and returns the record for the next audit. */
  private AuditRecord runChecks(
      SnapshotListing listing, AuditRecords.EarlierAudits earlierAudits, ReadBackCheck readBack)
      throws InterruptedException {
    checkListing(listing);
    checkBucket();
    problems.tryCheck(REPLICATION_SUBJECT, () -> checkReplication(listing));
    List<Loss> losses = checkRetention(listing, earlierAudits);
    List<TrackedSnapshot> snapshots = checkTags(listing);
    SpareKeyCheck spareKeyCheck = checkSpareKeys();
    List<AuditedSnapshot> auditedSnapshots = verifySnapshots(snapshots, readBack);
    // These two checks use what the verification has read from the newest snapshot.
    Optional<SealFingerprint> seal = checkSeal(listing, readBack, spareKeyCheck);
    List<String> unknownContent = checkUnknownContent(listing, readBack);

    return new AuditRecord(
        now(),
        auditedSnapshots,
        losses,
        problems.texts(),
        problems.codedProblems(),
        spareKeyCheck.recordEntries(),
        seal,
        unknownContent,
        replication,
        Optional.of(Version.NUMBER),
        settings.retentionDays().map(RetentionDays::text),
        readBack.postponedReads());
  }

  private void checkListing(SnapshotListing listing) throws InterruptedException {
    List<ListedSnapshot> snapshots = listing.snapshots();
    if (snapshots.isEmpty()) {
      problems.add(
          ProblemCode.NO_SNAPSHOT,
          catalog.keyPrefix(),
          "The bucket contains no snapshot of this cluster. Run 'vault-snapshot check' and fix the problems that it reports.");
    }
    SnapshotExpiry expiry =
        new SnapshotExpiry(catalog, listing, settings.retentionDays().orElseThrow());
    List<TrackedSnapshot> trackedSnapshots = pairWithRecord(snapshots, previousRecord);
    for (TrackedSnapshot snapshot : trackedSnapshots) {
      checkReceipt(snapshot, expiry);
    }
    for (ListedSnapshot listed : listing.misdatedSnapshots()) {
      problems.add(
          ProblemCode.SNAPSHOT_MISDATED,
          listed.name().key(),
          "This snapshot is dated in the future: the time in its name is later than its upload at %s. Commands and alarms ignore this snapshot, and it never expires. Delete it, and check the clock of the machine that uploaded it."
              .formatted(listed.storedAt()));
    }
    snapshots.stream()
        .filter(ListedSnapshot::isArchived)
        .map(ListedSnapshot::storageClass)
        .distinct()
        .forEach(storageClass ->
            problems.add(
                ProblemCode.SNAPSHOT_ARCHIVED,
                catalog.keyPrefix(),
                List.of(storageClass),
                "Some snapshots are in the storage class %s. A restore must wait hours for them, and the backup audit can't verify them. Remove the lifecycle rule that moves them."
                    .formatted(storageClass)));
    Consumer<String> reportSharedPrefix =
        problem -> problems.add(ProblemCode.SHARED_PREFIX, catalog.keyPrefix(), problem);
    RecentKmsKeyCheck kmsKeyCheck = new RecentKmsKeyCheck(catalog, trackedSnapshots, problems);
    problems.tryCheck(
        catalog.keyPrefix(),
        () ->
            new SharedPrefixCheck(catalog).findProblem(kmsKeyCheck).ifPresent(reportSharedPrefix));
    problems.tryCheck("incomplete uploads", this::checkUploads);
  }

  private void checkReceipt(TrackedSnapshot snapshot, SnapshotExpiry expiry)
      throws InterruptedException {
    ListedSnapshot listed = snapshot.listed();
    SnapshotName name = listed.name();
    if (!listed.hasReceipt()
        && name.scheduledAt().plus(Backup.MAX_RUN_TIME).isBefore(now())
        && !isExpiring(snapshot, expiry)) {
      problems.add(
          ProblemCode.RECEIPT_MISSING,
          name.key(),
          "An interrupted backup stored this snapshot but no receipt (.json metadata file). You can restore the snapshot without it. To create the receipt and clear this warning, invoke the snapshot function with {\"time\":\"%s\"%s}"
              .formatted(
                  name.scheduledAt(),
                  name.label().map(",\"detail\":{\"label\":\"%s\"}"::formatted).orElse("")));
    }
  }

  /**
   * Returns whether a snapshot is tagged to expire, and has expired according to this audit or the
   * previous one. An expired snapshot can take the place of a deleted weekly or monthly one before
   * S3 removes it.
   */
  private static boolean isExpiring(TrackedSnapshot snapshot, SnapshotExpiry expiry)
      throws InterruptedException {
    SnapshotName name = snapshot.listed().name();
    boolean wasRecordedAsExpiring =
        snapshot.audited().tag().equals(Optional.of(RetentionTier.HOURLY.tagValue()));
    return (wasRecordedAsExpiring || expiry.mayBeTaggedToExpire(name))
        && expiry.isTaggedToExpire(name);
  }

  private void checkUploads() throws IOException, InterruptedException {
    for (MultipartUpload upload : catalog.bucket().uploads().listUnfinished()) {
      if (Duration.between(upload.initiated(), now()).compareTo(MAX_UPLOAD_AGE) > 0) {
        problems.add(
            ProblemCode.INCOMPLETE_UPLOAD,
            upload.key(),
            List.of(upload.uploadId()),
            "An upload that began at %s was never completed, and you pay for its parts. To delete them, run: aws s3api abort-multipart-upload --bucket %s --key %s --upload-id %s"
                .formatted(
                    upload.initiated(),
                    settings.bucket(),
                    Printable.shellWord(upload.key()),
                    Printable.shellWord(upload.uploadId())));
      }
    }
  }

  private void checkBucket() throws InterruptedException {
    for (BucketCheck.BucketFinding finding : new BucketCheck(catalog.bucket()).collectFindings()) {
      SetupReport.Check check = finding.check();
      if (check.result() != SetupReport.Result.PASSED) {
        problems.add(ProblemCode.BUCKET_SETTING, check.name(), finding.facts(), check.finding());
      }
    }
  }

  private void checkReplication(SnapshotListing listing) throws IOException, InterruptedException {
    if (replicaArn.isEmpty()) {
      return;
    }
    // S3 doesn't say when replication was turned on, so use the time of the first audit that saw
    // this replica.
    Instant expectedSince =
        previousRecord
            .flatMap(AuditRecord::copy)
            .filter(known -> known.replica().equals(replicaArn.get()))
            .map(ReplicationStatus::expectedSince)
            .orElse(now());
    // Set the replication status before asking S3, so that the audit's record keeps the start time
    // even if the request fails.
    replication =
        Optional.of(
            new ReplicationStatus(
                replicaArn.get(), expectedSince, ReplicationStatus.State.WAITING));
    replication =
        Optional.of(
            ReplicationStatus.check(catalog, listing, replicaArn.get(), expectedSince, now()));
    List<String> facts = List.of(replicaArn.get(), RecordJson.jsonName(replication.get().state()));
    replication
        .get()
        .problem()
        .ifPresent(
            problem -> problems.add(ProblemCode.REPLICATION, REPLICATION_SUBJECT, facts, problem));
  }

  private List<Loss> checkRetention(
      SnapshotListing listing, AuditRecords.EarlierAudits earlierAudits)
      throws InterruptedException {
    RetentionDays days = settings.retentionDays().orElseThrow();
    LossCheck lossCheck = new LossCheck(catalog, listing, days, earlierAudits, now(), problems);
    List<Loss> losses = new ArrayList<>();
    problems.tryCheck(catalog.keyPrefix(), () -> losses.addAll(lossCheck.run()));

    RetentionCheck retentionCheck = new RetentionCheck(catalog, listing, days, problems);
    retentionCheck.checkNewest();
    retentionCheck.checkDecrease();
    return losses;
  }

  private List<TrackedSnapshot> checkTags(SnapshotListing listing) throws InterruptedException {
    return new TagCheck(catalog, listing, now(), problems, log)
        .run(pairWithRecord(listing.snapshots(), previousRecord));
  }

  private SpareKeyCheck checkSpareKeys() throws InterruptedException {
    SpareKeyCheck spareKeyCheck =
        new SpareKeyCheck(
            catalog.bucket(),
            previousRecord.map(AuditRecord::spareKeys).orElse(List.of()),
            problems);
    spareKeyCheck.checkObjects(now());
    return spareKeyCheck;
  }

  private List<AuditedSnapshot> verifySnapshots(
      List<TrackedSnapshot> snapshots, ReadBackCheck readBack) throws InterruptedException {
    List<AuditedSnapshot> auditedSnapshots =
        readBack.run(snapshots, previousRecord.flatMap(AuditRecord::postponed));
    auditedSnapshots.forEach(this::reportDefectIfAny);
    if (readBack.keysRead().isEmpty() && readBack.postponedCount() > 0) {
      problems.add(
          ProblemCode.CHECK_FAILED,
          "verification",
          "The audit verified no snapshot, because its other checks used all its time. S3 may have been slow. Start another audit, or run: vault-snapshot verify");
    }
    return auditedSnapshots;
  }

  /** Checks that a spare key fits the newest seal that any audit has read, and returns it. */
  private Optional<SealFingerprint> checkSeal(
      SnapshotListing listing, ReadBackCheck readBack, SpareKeyCheck spareKeyCheck) {
    Optional<SealFingerprint> seal =
        newestSnapshotName(listing)
            .flatMap(readBack::seal)
            .or(() -> previousRecord.flatMap(AuditRecord::seal));
    seal.ifPresent(spareKeyCheck::checkMatchesNewestSnapshot);
    return seal;
  }

  private static Optional<SnapshotName> newestSnapshotName(SnapshotListing listing) {
    return listing.snapshots().stream().map(ListedSnapshot::name).findFirst();
  }

  /** Pairs each snapshot with its entry in the previous audit's record. */
  static List<TrackedSnapshot> pairWithRecord(
      List<ListedSnapshot> snapshots, Optional<AuditRecord> previousRecord) {
    Map<String, AuditedSnapshot> known = new HashMap<>();
    previousRecord.ifPresent(
        record -> record.snapshots().forEach(snapshot -> known.put(snapshot.key(), snapshot)));
    return snapshots.stream()
        .map(listed ->
            new TrackedSnapshot(
                listed,
                AuditedSnapshot.of(listed, Optional.ofNullable(known.get(listed.name().key())))))
        .toList();
  }

  /** Every audit reports a defect again, until the snapshot is gone or passes a later read. */
  private void reportDefectIfAny(AuditedSnapshot snapshot) {
    if (snapshot.defect().orElse("").startsWith(ReadBackCheck.TOO_LARGE_PREFIX)) {
      problems.add(
          ProblemCode.SNAPSHOT_TOO_LARGE, catalog.keyPrefix(), ReadBackCheck.TOO_LARGE_MESSAGE);
    } else {
      List<String> facts = List.of(snapshot.storedAt().toString());
      snapshot
          .defect()
          .ifPresent(
              defect -> problems.add(ReadBackCheck.codeOf(defect), snapshot.key(), facts, defect));
    }
  }

  /**
   * Reports and returns the newest snapshot's unrecognized content. The subject is the cluster's S3
   * prefix, because with the snapshot's key, the problem would count as new every day.
   */
  private List<String> checkUnknownContent(SnapshotListing listing, ReadBackCheck readBack) {
    List<String> unknownContent =
        newestSnapshotName(listing)
            .flatMap(readBack::unknownContent)
            .or(() -> previousRecord.map(AuditRecord::unknownContent))
            .orElse(List.of());
    if (!unknownContent.isEmpty()) {
      problems.add(
          ProblemCode.UNKNOWN_CONTENT,
          catalog.keyPrefix(),
          unknownContent,
          "The newest snapshot has content that this release of vault-snapshot doesn't recognize: %s. Backups continue, but the CLI may be unable to open them. Upgrade the stack and the CLI (docs/reference/versions.md)."
              .formatted(String.join(", ", unknownContent)));
    }
    return unknownContent;
  }

  private Instant now() {
    return clock.instant();
  }
}
