package vaultsnapshot.cli.backups;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.cli.context.ProgressLine;
import vaultsnapshot.cli.selection.BucketConnection;
import vaultsnapshot.cli.selection.SnapshotInBucket;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.core.archive.Threading;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotExpiry;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.catalog.StoredSnapshotCheck;
import vaultsnapshot.core.catalog.VerificationResult;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.listing.MetadataReader;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/** Verifies the snapshots that this program stored, against their receipts and S3's checksums. */
final class StoredSnapshotVerifier {
  private static final String DELETED_MESSAGE =
      "The snapshot was deleted, but its receipt (.json metadata file) still exists. To undelete the snapshot, follow docs/operate/retention.md. If you deleted the snapshot on purpose, delete the receipt too";

  private static final String VANISHED_MESSAGE =
      "The snapshot was deleted while this command ran, although it wasn't due to expire. To undelete it, follow "
          + SnapshotInBucket.UNDELETE_DOCS_LINK;

  /**
   * Up to this size, round trips take much of a snapshot's time, so several are read at once. A
   * larger snapshot fills the link by itself, and is read when its turn comes.
   */
  private static final long MAX_SMALL_BYTES = 4L << 20;

  private final CommandContext context;
  private final BucketConnection connection;
  private final VerifyOutput output;
  private final IoSupplier<SnapshotListing> listing;
  private final IoSupplier<Optional<RetentionDays>> retentionDays;

  StoredSnapshotVerifier(CommandContext context, BucketConnection connection, VerifyOutput output) {
    this.context = context;
    this.connection = connection;
    this.output = output;
    this.listing = IoSupplier.memoize(() -> connection.newCatalog().readListing());
    this.retentionDays =
        IoSupplier.memoize(() ->
            IoSupplier.emptyOnPermanentFailure(() ->
                    new MetadataReader(connection.newCatalog())
                        .readNewestRetentionDays(listing.get()))
                .flatMap(found -> found));
  }

  /** Verifies the snapshot that an argument selects. Fails if it can't be read. */
  void verifyOne(String argument) throws IOException, InterruptedException {
    SnapshotName name = SnapshotSelector.resolveName(context, connection, argument);
    Optional<Instant> cutoff = SnapshotSelector.parseAsOfTime(argument);
    if (cutoff.isPresent()) {
      // A deleted snapshot between this one and the typed time would have been selected instead.
      reportDeleted(other ->
          !other.timestamp().isBefore(name.timestamp())
              && !other.timestamp().isAfter(cutoff.get())
              && !other.isPreRestoreBackup());
    }
    Optional<BucketObject> object = connection.newCatalog().headWithChecksum(name);
    if (object.isEmpty()) {
      throw SnapshotInBucket.missingError(connection, name.key());
    }
    verify(name, object.get()).run();
  }

  /** Verifies all snapshots since a time. A problem with one doesn't stop the others. */
  void verifySince(Instant time) throws IOException, InterruptedException {
    List<ListedSnapshot> selected =
        new MetadataReader(connection.newCatalog())
            .selectTakenSince(time, listing.get().snapshots());
    if (selected.isEmpty()) {
      throw new ExplainedException(connection.noSnapshotMessage(context));
    }
    reportDeleted(name -> !name.timestamp().isBefore(time));
    ParallelCalls.<ListedSnapshot, IoRunnable>forEachInOrder(
        ParallelCalls.DEFAULT_THREADS,
        selected,
        listed ->
            listed.sizeBytes() <= MAX_SMALL_BYTES
                ? verifyListed(listed)
                : () -> verifyListed(listed).run(),
        IoRunnable::run);
  }

  /** Verifies a snapshot, on any thread. Returns the action that reports the result. */
  private IoRunnable verifyListed(ListedSnapshot listed) throws IOException, InterruptedException {
    try {
      Optional<BucketObject> object = connection.newCatalog().headWithChecksum(listed.name());
      return object.isPresent() ? verify(listed.name(), object.get()) : () -> reportMissing(listed);
    } catch (BucketException failure) {
      // A 404 can also come in the middle of a download that resumes.
      return failure.status() == 404
          ? () -> reportMissing(listed)
          : () -> reportDenialOrRethrow(listed.name(), listed.sizeBytes(), failure);
    }
  }

  /** Reports the deleted snapshots that the arguments would have selected if they still existed. */
  private void reportDeleted(Predicate<SnapshotName> selected)
      throws IOException, InterruptedException {
    for (SnapshotName name : listing.get().orphanedReceipts()) {
      try {
        if (selected.test(name)
            && ReceiptState.read(connection.newCatalog(), name) == ReceiptState.UNTAGGED) {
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

  private void reportMissing(ListedSnapshot listed) throws IOException, InterruptedException {
    SnapshotName name = listed.name();
    try {
      if (connection.newCatalog().isStillListed(name)) {
        output.addUnreadable(
            failedResult(name, listed.sizeBytes(), SnapshotCatalog.LISTED_BUT_404_MESSAGE));
      } else if (wasExpectedToExpire(name)) {
        context.printStderr(
            "Skipped %s, which was due to expire, and is now gone.".formatted(name.key()));
      } else {
        output.addUnreadable(failedResult(name, listed.sizeBytes(), VANISHED_MESSAGE));
      }
    } catch (BucketException failure) {
      reportDenialOrRethrow(name, listed.sizeBytes(), failure);
    }
  }

  private boolean wasExpectedToExpire(SnapshotName name) throws IOException, InterruptedException {
    return switch (ReceiptState.read(connection.newCatalog(), name)) {
      case TAGGED_TO_EXPIRE -> true;
      case UNTAGGED -> false;
      case GONE -> readSnapshotExpiry().mayHaveBeenTagged(name);
    };
  }

  /** Returns the action that reports the result. */
  private IoRunnable verify(SnapshotName name, BucketObject object)
      throws IOException, InterruptedException {
    // Small snapshots are read side by side, so they can't share the terminal's progress line.
    boolean isSmall = object.sizeBytes() <= MAX_SMALL_BYTES;
    try (ProgressLine progress = new ProgressLine(context)) {
      VerificationResult result =
          new StoredSnapshotCheck(
                  connection.newCatalog().withDeadline(Deadlines.forTransfer()),
                  isSmall ? Threading.SINGLE : Threading.PARALLEL,
                  isSmall ? _ -> {} : progress.forStage(name.formatTime(), object.sizeBytes()))
              .check(name, object, () -> isTaggedToExpire(name));
      return () -> output.addResult(result, Optional.of(ObjectMetadata.takenAt(name, object)));
    }
  }

  /**
   * Returns whether S3 may have expired the receipt first. The listing rules out most snapshots
   * before the tag is read. Returns false if the AWS credentials may only read one object.
   */
  private boolean isTaggedToExpire(SnapshotName name) throws IOException, InterruptedException {
    Optional<SnapshotExpiry> expiry = IoSupplier.emptyOnPermanentFailure(this::readSnapshotExpiry);
    return expiry.isPresent()
        && expiry.get().mayHaveBeenTagged(name)
        && expiry.get().isTaggedToExpire(name);
  }

  /** Isn't cached, because downloads can take hours, and a catalog has a deadline. */
  private SnapshotExpiry readSnapshotExpiry() throws IOException, InterruptedException {
    return new SnapshotExpiry(
        connection.newCatalog(), listing.get(), retentionDays.get().orElse(RetentionDays.FOREVER));
  }

  private static VerificationResult failedResult(
      SnapshotName name, long sizeBytes, String problem) {
    return new VerificationResult(name.key(), sizeBytes, Optional.empty(), List.of(problem));
  }
}
