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
import vaultsnapshot.core.catalog.SharedPrefixCheck;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.lambda.audit.AuditRecord.AuditEntry;
import vaultsnapshot.lambda.audit.AuditRecord.Loss;
import vaultsnapshot.lambda.audit.ReadBackCheck.Contents;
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
  private final Optional<String> replicaArn; // Of the replica bucket, if any.
  private final ProblemList problems;

  /** An instance is for one run, which the catalog's deadline limits. */
  public Audit(SnapshotCatalog catalog, Optional<String> replicaArn, Log log, InstantSource clock) {
    this.replicaArn = replicaArn;
    this.catalog = catalog;
    this.log = log;
    this.clock = clock;
    this.settings = catalog.bucket().settings();
    this.problems = new ProblemList(log);
  }

  /** Manual snapshots don't show that the schedule works, so they are only a fallback. */
  public SnapshotAge readAge() throws IOException, InterruptedException {
    List<ListedSnapshot> snapshots = catalog.readListing().scheduledOrAllIfNone();
    if (snapshots.isEmpty()) {
      return new SnapshotAge(settings.cluster(), /* newest= */ Optional.empty(), now());
    }
    SnapshotName name = snapshots.getFirst().name();
    SnapshotAge.Newest newest = new SnapshotAge.Newest(name.key(), catalog.readTakenAt(name));
    return new SnapshotAge(settings.cluster(), Optional.of(newest), now());
  }

  /**
   * Runs all checks. Throws if the bucket can't be listed.
   *
   * @param storesRecord whether to store the audit's record. A local test run's record would mark
   *     problems as known, so that the next real audit would send no alert.
   */
  public AuditReport run(boolean storesRecord) throws IOException, InterruptedException {
    SnapshotListing listing = catalog.readListing();
    AuditRecordStore records = new AuditRecordStore(catalog, listing);
    AuditRecordStore.EarlierAudits earlierAudits = records.read(now(), problems);
    Optional<AuditRecord> previous = earlierAudits.previousRecord();
    previous.ifPresent(problems::loadKnown);

    List<TrackedSnapshot> snapshots = pairWithRecord(listing.snapshots(), previous);
    checkListing(listing, snapshots);
    checkPrefixAndKmsKeys(snapshots);
    problems.runOrReport("incomplete uploads", this::checkUploads);
    checkBucket();
    Optional<ReplicationStatus> replication = checkReplication(listing, previous);
    List<Loss> losses = checkRetention(listing, earlierAudits);
    snapshots = new TagCheck(catalog, listing, now(), problems, log).run(snapshots);
    SpareKeyCheck spareKeyCheck =
        new SpareKeyCheck(catalog.bucket(), replicaArn, previous, problems);
    spareKeyCheck.checkStoredSpareKeys(now());
    ReadBackCheck.Result readBack = readBack(snapshots, previous);

    // If this audit couldn't read the newest snapshot, use what an earlier one has read.
    Optional<Contents> contents = readBack.newestContents();
    Optional<SealFingerprint> seal =
        contents.map(Contents::seal).or(() -> previous.flatMap(AuditRecord::seal));
    seal.ifPresent(spareKeyCheck::checkMatchesNewestSnapshot);
    List<String> earlierContent = previous.map(AuditRecord::unknownContent).orElse(List.of());
    List<String> unknownContent = contents.map(Contents::unknownContent).orElse(earlierContent);
    reportUnknownContent(unknownContent);

    AuditRecord record =
        new AuditRecord(
            now(),
            readBack.entries(),
            losses,
            problems.texts(),
            problems.codedProblems(),
            spareKeyCheck.entries(),
            seal,
            unknownContent,
            replication,
            Optional.of(Version.NUMBER),
            settings.retentionDays().map(RetentionDays::text),
            readBack.postponed());
    if (storesRecord && earlierAudits.mayStoreRecord()) {
      problems.runOrReport(records.prefix(), () -> records.store(record));
    }
    return new AuditReport(
        settings.cluster(),
        listing.snapshots().size(),
        problems.all(),
        problems.newCount(),
        readBack.keysRead(),
        readBack.postponedCount());
  }

  private void checkListing(SnapshotListing listing, List<TrackedSnapshot> snapshots)
      throws InterruptedException {
    if (snapshots.isEmpty()) {
      problems.add(
          ProblemCode.NO_SNAPSHOT,
          catalog.keyPrefix(),
          "The bucket contains no snapshot of this cluster. Run 'vault-snapshot check' and fix the problems that it reports.");
    }
    SnapshotExpiry expiry =
        new SnapshotExpiry(catalog, listing, settings.retentionDays().orElseThrow());
    for (TrackedSnapshot snapshot : snapshots) {
      checkReceipt(snapshot, expiry);
    }
    for (ListedSnapshot listed : listing.futureDated()) {
      problems.add(
          ProblemCode.SNAPSHOT_MISDATED,
          listed.name().key(),
          "This snapshot is dated in the future: the time in its name is later than its upload at %s. Commands and alarms ignore this snapshot, and it never expires. Delete it, and check the clock of the machine that uploaded it."
              .formatted(listed.storedAt()));
    }
    listing.snapshots().stream()
        .filter(ListedSnapshot::isArchived)
        .map(ListedSnapshot::storageClass)
        .distinct()
        .forEach(storageClass ->
            problems.add(
                ProblemCode.SNAPSHOT_ARCHIVED,
                catalog.keyPrefix(),
                /* facts= */ List.of(storageClass),
                "Some snapshots are in the storage class %s. A restore must wait hours for them, and the backup audit can't verify them. Remove the lifecycle rule that moves them."
                    .formatted(storageClass)));
  }

  /** The lookup tests recent snapshots' KMS keys while it reads metadata for the prefix check. */
  private void checkPrefixAndKmsKeys(List<TrackedSnapshot> snapshots) throws InterruptedException {
    String prefix = catalog.keyPrefix();
    SharedPrefixCheck check = new SharedPrefixCheck(catalog);
    KmsProbingLookup kmsProbingLookup = new KmsProbingLookup(catalog, snapshots, problems);
    Consumer<String> report = problem -> problems.add(ProblemCode.SHARED_PREFIX, prefix, problem);
    problems.runOrReport(prefix, () -> check.findProblem(kmsProbingLookup).ifPresent(report));
  }

  private void checkReceipt(TrackedSnapshot snapshot, SnapshotExpiry expiry)
      throws InterruptedException {
    ListedSnapshot listed = snapshot.listed();
    SnapshotName name = listed.name();
    if (!listed.hasReceipt()
        && name.timestamp().plus(Backup.MAX_EVENT_TIME).isBefore(now())
        && !isExpiring(snapshot, expiry)) {
      Optional<String> label = name.label().map(text -> ",\"detail\":{\"label\":\"" + text + "\"}");
      problems.add(
          ProblemCode.RECEIPT_MISSING,
          name.key(),
          "An interrupted backup stored this snapshot but no receipt (.json metadata file). You can restore the snapshot without it. To create the receipt and clear this warning, invoke the snapshot function with {\"time\":\"%s\"%s}"
              .formatted(name.timestamp(), label.orElse("")));
    }
  }

  /**
   * Returns whether the snapshot has its expiry tag, which is only read if the snapshot looks
   * expired now or did in the last audit. An already tagged one can stop looking expired if it
   * takes the tier of a deleted weekly or monthly snapshot.
   */
  private static boolean isExpiring(TrackedSnapshot snapshot, SnapshotExpiry expiry)
      throws InterruptedException {
    SnapshotName name = snapshot.listed().name();
    boolean mayHaveExpired = snapshot.entry().isExpiring() || expiry.mayHaveBeenTagged(name);
    return mayHaveExpired && expiry.isTaggedToExpire(name);
  }

  private void checkUploads() throws IOException, InterruptedException {
    for (MultipartUpload upload : catalog.bucket().multipart().listUnfinished()) {
      if (Duration.between(upload.initiated(), now()).compareTo(MAX_UPLOAD_AGE) > 0) {
        problems.add(
            ProblemCode.INCOMPLETE_UPLOAD,
            upload.key(),
            /* facts= */ List.of(upload.uploadId()),
            "An upload that began at %s was never completed, and you pay for its parts. To delete them, run: aws s3api abort-multipart-upload --bucket %s --key %s --upload-id %s"
                .formatted(
                    upload.initiated(),
                    settings.bucket(),
                    TerminalText.shellQuote(upload.key()),
                    TerminalText.shellQuote(upload.uploadId())));
      }
    }
  }

  private void checkBucket() throws InterruptedException {
    for (BucketCheck.BucketFinding finding : new BucketCheck(catalog.bucket()).collectFindings()) {
      SetupReport.Check check = finding.check();
      if (check.result() != SetupReport.Result.PASSED) {
        problems.add(
            ProblemCode.BUCKET_SETTING, check.name(), finding.identifyingFacts(), check.finding());
      }
    }
  }

  private Optional<ReplicationStatus> checkReplication(
      SnapshotListing listing, Optional<AuditRecord> previous) throws InterruptedException {
    if (replicaArn.isEmpty()) {
      return Optional.empty();
    }
    String arn = replicaArn.get();
    // S3 doesn't say when replication was turned on, so use the first audit that saw this replica.
    // The record stores the replication status as "copy".
    Optional<ReplicationStatus> known =
        previous.flatMap(AuditRecord::copy).filter(status -> status.replica().equals(arn));
    Instant since = known.map(ReplicationStatus::expectedSince).orElse(now());
    try {
      ReplicationStatus status = ReplicationStatus.check(catalog, listing, arn, since, now());
      List<String> facts = List.of(arn, JsonMapper.kebabCase(status.state()));
      status
          .problem()
          .ifPresent(
              text -> problems.add(ProblemCode.REPLICATION, REPLICATION_SUBJECT, facts, text));
      return Optional.of(status);
    } catch (IOException | RuntimeException failure) {
      problems.addFailedCheck(REPLICATION_SUBJECT, failure);
      // The audit's record must keep the start time.
      return Optional.of(new ReplicationStatus(arn, since, ReplicationStatus.State.WAITING));
    }
  }

  private List<Loss> checkRetention(
      SnapshotListing listing, AuditRecordStore.EarlierAudits earlierAudits)
      throws InterruptedException {
    RetentionDays days = settings.retentionDays().orElseThrow();
    LossCheck lossCheck = new LossCheck(catalog, listing, days, earlierAudits, now(), problems);
    List<Loss> losses = new ArrayList<>();
    problems.runOrReport(catalog.keyPrefix(), () -> losses.addAll(lossCheck.run()));

    RetentionCheck retentionCheck = new RetentionCheck(catalog, listing, days, problems);
    retentionCheck.checkNewestTags();
    retentionCheck.checkDecreases();
    return losses;
  }

  private ReadBackCheck.Result readBack(
      List<TrackedSnapshot> snapshots, Optional<AuditRecord> previous) throws InterruptedException {
    Instant deadline = catalog.bucket().deadline().minus(TIME_TO_STORE_RECORD);
    ReadBackCheck check = new ReadBackCheck(catalog.withDeadline(deadline), log, clock);
    ReadBackCheck.Result readBack = check.run(snapshots, previous.flatMap(AuditRecord::postponed));

    for (AuditEntry entry : readBack.entries()) {
      entry.defect().ifPresent(defect -> reportDefect(entry, defect));
    }
    if (readBack.keysRead().isEmpty() && readBack.postponedCount() > 0) {
      problems.add(
          ProblemCode.CHECK_FAILED,
          "verification",
          "The audit verified no snapshot, because its other checks used all its time. S3 may have been slow. Start another audit, or run: vault-snapshot verify");
    }
    return readBack;
  }

  static List<TrackedSnapshot> pairWithRecord(
      List<ListedSnapshot> snapshots, Optional<AuditRecord> previousRecord) {
    Map<String, AuditEntry> known = new HashMap<>();
    previousRecord.ifPresent(
        record -> record.snapshots().forEach(snapshot -> known.put(snapshot.key(), snapshot)));
    List<TrackedSnapshot> pairs = new ArrayList<>();
    for (ListedSnapshot listed : snapshots) {
      Optional<AuditEntry> entry = Optional.ofNullable(known.get(listed.name().key()));
      pairs.add(new TrackedSnapshot(listed, AuditEntry.of(listed, entry)));
    }
    return pairs;
  }

  /** Every audit reports a defect again, until the snapshot is gone or passes a later read. */
  private void reportDefect(AuditEntry entry, String defect) {
    ProblemCode code = ReadBackCheck.codeOf(defect);
    if (code == ProblemCode.SNAPSHOT_TOO_LARGE) {
      problems.add(code, catalog.keyPrefix(), ReadBackCheck.TOO_LARGE_MESSAGE);
    } else {
      problems.add(code, entry.key(), List.of(entry.storedAt().toString()), defect);
    }
  }

  /** The subject is the prefix, because a snapshot's key would make the problem new every day. */
  private void reportUnknownContent(List<String> unknownContent) {
    if (!unknownContent.isEmpty()) {
      problems.add(
          ProblemCode.UNKNOWN_CONTENT,
          catalog.keyPrefix(),
          unknownContent,
          "The newest snapshot has content that this release of vault-snapshot doesn't recognize: %s. Backups continue, but the CLI may be unable to open them. Upgrade the stack and the CLI (docs/reference/versions.md)."
              .formatted(String.join(", ", unknownContent)));
    }
  }

  private Instant now() {
    return clock.instant();
  }
}
