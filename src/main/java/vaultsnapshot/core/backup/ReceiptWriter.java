package vaultsnapshot.core.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.ReceiptStatus;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.vault.login.SessionEndResult;

/** Writes the receipts of snapshots, and rebuilds lost ones. */
record ReceiptWriter(BackupContext context, BackupState state, SnapshotName name) {
  private static final Duration RECEIPT_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_WAITS = 3;

  /** Writes the receipt of the snapshot that this run stored. */
  Receipt write(CommittedSnapshot snapshot) throws IOException, InterruptedException {
    Receipt receipt =
        Receipt.of(
            name,
            snapshot.bucketObject(),
            snapshot.verified(),
            state.attempts(),
            state.sessionEndResult().flatMap(ReceiptWriter::tokenRevoked),
            state.stageTimer().durations());
    put(receipt, context.catalog().withDeadline(context.cleanUpDeadline()));
    return receipt;
  }

  /** Returns the receipt's field, which is absent if there was no token to revoke. */
  private static Optional<Boolean> tokenRevoked(SessionEndResult result) {
    return switch (result) {
      case SessionEndResult.Revoked _ -> Optional.of(true);
      case SessionEndResult.RevocationFailed _ -> Optional.of(false);
      case SessionEndResult.NoNeedToRevoke _, SessionEndResult.RenewalFailed _ -> Optional.empty();
    };
  }

  /** Returns the receipt that an earlier run wrote. If there is none, rebuilds and writes it. */
  Receipt findOrRebuild() throws IOException, InterruptedException {
    for (int waitCount = 0; ; waitCount++) {
      Optional<Receipt> receipt = context.catalog().readReceipt(name);
      if (receipt.isPresent()) {
        return receipt.get().withStatus(ReceiptStatus.ALREADY_STORED);
      }
      if (waitCount == MAX_WAITS) {
        return rebuild();
      }
      // Another run may have stored the snapshot just now, and may still be writing its receipt.
      context.services().sleeper().sleep(RECEIPT_POLL_INTERVAL);
    }
  }

  /** Ignores a failure if S3 has this snapshot's receipt, because S3's response can be lost. */
  private void put(Receipt receipt, SnapshotCatalog catalog)
      throws IOException, InterruptedException {
    try {
      catalog.putReceipt(name, receipt.toJson());
    } catch (BucketException failure) {
      try {
        Optional<String> storedSha256 =
            catalog.readReceipt(name).map(stored -> stored.object().sha256());
        if (storedSha256.equals(Optional.of(receipt.object().sha256()))) {
          return;
        }
      } catch (IOException unreadable) {
        failure.addSuppressed(unreadable);
      }
      throw failure;
    }
  }

  private ExplainedException deletedSnapshotError() {
    state.recordOutcome(BackupState.StorageOutcome.EXISTING_UNUSABLE);
    return new ExplainedException(
        "This event repeats an earlier backup, whose snapshot %s has just been deleted from S3. To take a new backup, run 'vault-snapshot backup'."
            .formatted(name.key()));
  }

  private Receipt rebuild() throws IOException, InterruptedException {
    SnapshotCatalog catalog = context.catalog();
    BucketObject object = catalog.head(name).orElseThrow(() -> deletedSnapshotError());
    ProgressListener listener = context.services().progressListener();
    LongConsumer onBytes = listener.forStage(BackupStage.READ_BACK.label(), object.sizeBytes());
    StageTimer timer = state.stageTimer();
    VerifiedSnapshot snapshot;
    try {
      snapshot = timer.time(BackupStage.READ_BACK, () -> catalog.verify(object, onBytes));
    } catch (DamagedArchiveException damaged) {
      state.recordOutcome(BackupState.StorageOutcome.EXISTING_UNUSABLE);
      throw new ExplainedException(
          "An earlier attempt at this backup left an unusable snapshot in S3. %s: %s. Delete that snapshot, then invoke the function with {} to take a new one. Later backups aren't affected"
              .formatted(name.key(), damaged.getMessage()),
          damaged);
    }
    Receipt receipt =
        Receipt.of(
            name,
            object,
            snapshot,
            /* attempts= */ 1,
            /* tokenRevoked= */ Optional.empty(),
            timer.durations());
    put(receipt, catalog);
    return receipt.withStatus(ReceiptStatus.ALREADY_STORED);
  }
}
