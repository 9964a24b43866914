package vaultsnapshot.recovery.listing;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.Threading;
import vaultsnapshot.core.catalog.LastAudit;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.catalog.RetentionTag;
import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Reads an entry of a {@link SnapshotPage}: read its facts, then pass them to {@link #readEntry}.
 *
 * @param lastAudit the last backup audit's result, if it could be read
 * @param textIfNoExpiry the retention to show if no expiry can be calculated
 */
record PageEntryReader(
    SnapshotCatalog catalog,
    SnapshotExpiry expiry,
    Optional<LastAudit> lastAudit,
    String textIfNoExpiry) {
  /** The retention to show if S3 refuses to reveal it. */
  static final String UNKNOWN_RETENTION = "?";

  /**
   * What S3 has told about a snapshot and its receipt.
   *
   * @param problems the reasons why the snapshot doesn't count as verified
   * @param failure why S3 hasn't told everything
   */
  record StoredFacts(
      Optional<BucketObject> storedObject,
      Optional<Receipt> receipt,
      List<String> problems,
      Optional<ExplainedException> failure) {
    static StoredFacts failed(Optional<BucketObject> storedObject, ExplainedException failure) {
      return new StoredFacts(
          storedObject, Optional.empty(), List.of(failureSummary(failure)), Optional.of(failure));
    }

    Optional<Long> raftIndex() {
      if (receipt.isPresent()) {
        return Optional.of(receipt.get().content().raftIndex());
      }
      return storedObject.flatMap(
          object -> ObjectMetadata.longValue(object, ObjectMetadata.APPLIED_INDEX));
    }
  }

  private record ShownRetention(Optional<String> text, Optional<Instant> keptUntil) {}

  static String failureSummary(ExplainedException failure) {
    if (!(failure instanceof BucketException refusal) || refusal.status() == 404) {
      // Besides S3's errors, only the one that this class creates for a 404 gets here.
      return "listed, but not found";
    }
    if (refusal.hasUnusableKmsKey()) {
      return "KMS key unusable";
    }
    return refusal.status() == 403 ? "access denied" : "refused by S3";
  }

  Optional<StoredFacts> readFactsUnlessDeleted(ListedSnapshot listed)
      throws IOException, InterruptedException {
    SnapshotName name = listed.name();
    try {
      Optional<BucketObject> storedObject = catalog.headWithChecksum(name);
      if (storedObject.isPresent()) {
        return Optional.of(checkStored(listed, storedObject.get()));
      }
      if (!catalog.isStillListed(name)) {
        return Optional.empty();
      }
      ExplainedException notFound =
          new ExplainedException(name.key() + ": " + SnapshotCatalog.LISTED_BUT_404_MESSAGE);
      return Optional.of(StoredFacts.failed(Optional.empty(), notFound));
    } catch (BucketException failure) {
      if (!failure.isPermanentDenial()) {
        throw failure;
      }
      // The checksum needs the KMS key, but the other metadata doesn't.
      Optional<BucketObject> metadata =
          IoSupplier.emptyOnPermanentFailure(() -> catalog.head(name)).orElse(Optional.empty());
      return Optional.of(StoredFacts.failed(metadata, failure));
    }
  }

  private StoredFacts checkStored(ListedSnapshot listed, BucketObject storedObject)
      throws IOException, InterruptedException {
    List<String> problems = new ArrayList<>();
    if (!storedObject.isReadable()) {
      problems.add("archived in " + storedObject.storageClass());
    }
    Optional<Receipt> receipt = Optional.empty();
    if (!hasReceiptExpiredFirst(listed)) {
      StoredSnapshotCheck check =
          new StoredSnapshotCheck(catalog, Threading.SINGLE, /* onBytes= */ _ -> {});
      receipt = check.checkReceipt(listed.name(), storedObject, problems);
    }
    return new StoredFacts(Optional.of(storedObject), receipt, problems, Optional.empty());
  }

  /** S3 deletes an expired snapshot and its receipt separately, so either can go first. */
  private boolean hasReceiptExpiredFirst(ListedSnapshot listed) throws InterruptedException {
    return !listed.hasReceipt()
        && expiry.mayHaveBeenTagged(listed.name()) // Can save the request for the tag.
        && expiry.isTaggedToExpire(listed.name());
  }

  SnapshotPage.Entry readEntry(ListedSnapshot listed, StoredFacts facts)
      throws IOException, InterruptedException {
    SnapshotName name = listed.name();
    ShownRetention retention = readRetention(expiry.periodOf(name));

    Optional<BucketObject> storedObject = facts.storedObject();
    Instant takenAt =
        storedObject.map(object -> ObjectMetadata.takenAt(name, object)).orElse(name.timestamp());
    long sizeBytes = storedObject.map(BucketObject::sizeBytes).orElse(listed.sizeBytes());
    Optional<String> clusterId = storedObject.flatMap(BucketObject::clusterId);
    Optional<String> defect = lastAudit.flatMap(audit -> audit.findDefectOf(listed));
    Optional<String> unverifiedReason = defect.or(() -> facts.problems().stream().findFirst());

    return new SnapshotPage.Entry(
        name.key(),
        takenAt,
        name.isManual(),
        sizeBytes,
        listed.storageClass(),
        retention.text(),
        retention.keptUntil(),
        facts.raftIndex(),
        clusterId,
        unverifiedReason);
  }

  private ShownRetention readRetention(RetentionPeriod period)
      throws IOException, InterruptedException {
    Optional<Optional<String>> tagUnlessRefused =
        IoSupplier.emptyOnPermanentFailure(() -> catalog.readRetentionTag(period.snapshotName()));
    if (tagUnlessRefused.isEmpty()) {
      // Some S3-compatible stores have no tags, and read-only credentials often can't read them.
      return new ShownRetention(Optional.of(UNKNOWN_RETENTION), Optional.empty());
    }

    Optional<String> tag = tagUnlessRefused.get();
    Instant storedAt = period.snapshot().storedAt();
    // If the snapshot is already tagged to expire, the tag's lifecycle rule sets the time. If not,
    // it is when a backup may tag it, or after a failed read, the longest tier's end.
    Instant expiryTime =
        period.isExpiryTag(tag)
            ? RetentionTag.keptUntil(period.expiryTag(), storedAt, expiry.days())
            : expiry.readEffectiveEndOrLatest(period, tag);
    boolean expires =
        Duration.between(storedAt, expiryTime).toDays() < RetentionDays.FOREVER.longestDays();
    if (expires) {
      Optional<String> tier = period.tier().map(RetentionTier::tagValue);
      return new ShownRetention(tag.or(() -> tier), Optional.of(expiryTime));
    }
    // The newest snapshots have no tier, and show none.
    Optional<String> text = period.tier().map(_ -> textIfNoExpiry);
    return new ShownRetention(tag.or(() -> text), Optional.empty());
  }
}
