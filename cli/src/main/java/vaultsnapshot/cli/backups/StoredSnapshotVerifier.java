package vaultsnapshot.cli.backups;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.cli.context.ProgressLine;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.selection.SnapshotInBucket;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.core.archive.Cores;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.catalog.SnapshotResult;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.listing.MetadataReader;

/** Verifies the snapshots that this program stored, against their receipts and S3's checksums. */
final class StoredSnapshotVerifier {
  private static final String DELETED_MESSAGE =
      "The snapshot was deleted, but its receipt (.json metadata file) still exists. To undelete the snapshot, follow docs/operate/retention.md. If you deleted the snapshot on purpose, delete the receipt too";

  private static final String VANISHED_MESSAGE =
      "The snapshot was deleted while this command ran, although it wasn't due to expire. To undelete it, follow "
          + SnapshotInBucket.UNDELETE_MANUAL_SECTION;

  private final CommandContext context;
  private final CatalogConnection connection;
  private final VerifyOutput output;
  private final Task<SnapshotListing> listing;
  private final Task<Optional<RetentionDays>> retentionDays;

  StoredSnapshotVerifier(
      CommandContext context, CatalogConnection connection, VerifyOutput output) {
    this.context = context;
    this.connection = connection;
    this.output = output;
    this.listing = Task.memoize(() -> connection.catalog().readListing());
    this.retentionDays =
        Task.memoize(() ->
            Task.runOrEmptyOnPermanentFailure(() ->
                    new MetadataReader(connection.catalog()).readNewestRetentionDays(listing.run()))
                .flatMap(found -> found));
  }

  /** Verifies the snapshot that an argument selects. Fails if it can't be read. */
  void verifyOne(String argument) throws IOException, InterruptedException {
    SnapshotName name = SnapshotSelector.resolveName(context, connection, argument);
    Optional<Instant> cutoff = SnapshotSelector.parseCutoff(argument);
    if (cutoff.isPresent()) {
      // A deleted snapshot between this one and the typed time would have been selected instead.
      reportDeleted(other ->
          !other.scheduledAt().isBefore(name.scheduledAt())
              && !other.scheduledAt().isAfter(cutoff.get())
              && !other.isPreRestoreBackup());
    }
    Optional<BucketObject> objectVersion = connection.catalog().findWithChecksum(name);
    if (objectVersion.isEmpty()) {
      throw SnapshotInBucket.missingError(connection, name.key());
    }
    verify(name, objectVersion.get());
  }

  /** Verifies all snapshots since a time. A problem with one doesn't stop the others. */
  void verifySince(Instant time) throws IOException, InterruptedException {
    List<ListedSnapshot> selected =
        new MetadataReader(connection.catalog()).selectTakenSince(time, listing.run().snapshots());
    if (selected.isEmpty()) {
      throw new ExplainedException(connection.noSnapshotMessage(context));
    }
    reportDeleted(name -> !name.scheduledAt().isBefore(time));
    for (ListedSnapshot listedSnapshot : selected) {
      try {
        if (!verifyIfFound(listedSnapshot.name())) {
          reportMissing(listedSnapshot);
        }
      } catch (BucketException failure) {
        reportDenialOrRethrow(listedSnapshot.name(), listedSnapshot.sizeBytes(), failure);
      }
    }
  }

  /** Reports the deleted snapshots that the arguments would have selected if they still existed. */
  private void reportDeleted(Predicate<SnapshotName> selected)
      throws IOException, InterruptedException {
    for (SnapshotName name : listing.run().orphanedReceipts()) {
      try {
        if (selected.test(name)
            && ReceiptState.read(connection.catalog(), name) == ReceiptState.UNTAGGED) {
          output.addDeleted(failedResult(name, 0, DELETED_MESSAGE));
        }
      } catch (BucketException failure) {
        reportDenialOrRethrow(name, 0, failure);
      }
    }
  }

  private void reportDenialOrRethrow(SnapshotName name, long sizeBytes, BucketException failure)
      throws BucketException {
    if (!failure.isPermanentDenial()) {
      throw failure;
    }
    output.addUnreadable(failedResult(name, sizeBytes, Failures.message(failure)));
  }

  /** Returns false after a 404, which can also come in the middle of a download that resumes. */
  private boolean verifyIfFound(SnapshotName name) throws IOException, InterruptedException {
    try {
      Optional<BucketObject> objectVersion = connection.catalog().findWithChecksum(name);
      if (objectVersion.isPresent()) {
        verify(name, objectVersion.get());
      }
      return objectVersion.isPresent();
    } catch (BucketException failure) {
      if (failure.status() != 404) {
        throw failure;
      }
      return false;
    }
  }

  private void reportMissing(ListedSnapshot listedSnapshot)
      throws IOException, InterruptedException {
    SnapshotName name = listedSnapshot.name();
    if (connection.catalog().isListed(name)) {
      output.addUnreadable(
          failedResult(name, listedSnapshot.sizeBytes(), SnapshotCatalog.LISTED_BUT_404_MESSAGE));
    } else if (hasExpired(name)) {
      context.inform("Skipped %s, which was due to expire, and is now gone.".formatted(name.key()));
    } else {
      output.addUnreadable(failedResult(name, listedSnapshot.sizeBytes(), VANISHED_MESSAGE));
    }
  }

  private boolean hasExpired(SnapshotName name) throws IOException, InterruptedException {
    return switch (ReceiptState.read(connection.catalog(), name)) {
      case TAGGED_TO_EXPIRE -> true;
      case UNTAGGED -> false;
      case GONE -> readSnapshotExpiry().mayBeTaggedToExpire(name);
    };
  }

  private void verify(SnapshotName name, BucketObject objectVersion)
      throws IOException, InterruptedException {
    SnapshotResult result;
    try (ProgressLine progress = new ProgressLine(context)) {
      result =
          new StoredSnapshotCheck(
                  connection.catalog().withDeadline(Deadlines.forTransfer()),
                  Cores.SEVERAL,
                  progress.forStage(name.formatTime(), objectVersion.sizeBytes()))
              .check(name, objectVersion, () -> isExpiring(name));
    }
    output.addChecked(result, Optional.of(ObjectMetadata.takenAt(name, objectVersion)));
  }

  /**
   * Returns whether a snapshot has expired and is tagged for deletion. It is false if the AWS
   * credentials may only read one object.
   */
  private boolean isExpiring(SnapshotName name) throws IOException, InterruptedException {
    Optional<SnapshotExpiry> expiry = Task.runOrEmptyOnPermanentFailure(this::readSnapshotExpiry);
    return expiry.isPresent()
        && expiry.get().mayBeTaggedToExpire(name)
        && expiry.get().isTaggedToExpire(name);
  }

  /** Each use needs a catalog with a fresh deadline, because the downloads can take hours. */
  private SnapshotExpiry readSnapshotExpiry() throws IOException, InterruptedException {
    return new SnapshotExpiry(
        connection.catalog(), listing.run(), retentionDays.run().orElse(RetentionDays.FOREVER));
  }

  private static SnapshotResult failedResult(SnapshotName name, long sizeBytes, String problem) {
    return new SnapshotResult(name.key(), sizeBytes, Optional.empty(), List.of(problem));
  }
}
