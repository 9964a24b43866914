package vaultsnapshot.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import vaultsnapshot.archive.DamagedArchiveException;
import vaultsnapshot.archive.VerifiedSnapshot;
import vaultsnapshot.catalog.Receipt;
import vaultsnapshot.catalog.ReceiptStatus;
import vaultsnapshot.catalog.SnapshotCatalog;
import vaultsnapshot.errors.ExplainedException;
import vaultsnapshot.s3.BucketException;
import vaultsnapshot.s3.BucketObject;

/** Writes the receipts of snapshots, and rebuilds lost ones. */
final class ReceiptWriter {
  /** Another run may have stored the snapshot just now, and may still be writing its receipt. */
  private static final Duration WAIT_FOR_OTHER_RUN = Duration.ofSeconds(1);

  private static final int MAX_WAITS = 3;

  private final Run run;

  ReceiptWriter(Run run) {
    this.run = run;
  }

  /** Writes the receipt of the snapshot that this run stored. */
  Receipt write(CommittedSnapshot snapshot) throws IOException, InterruptedException {
    Receipt receipt =
        new ReceiptBuilder(run.tokenRevoked(), run.attempts(), run.durations())
            .build(run.name(), snapshot.stored(), snapshot.content());
    put(receipt, run.catalog().until(run.cleanUpDeadline()));
    return receipt;
  }

  /** Returns the receipt that an earlier run wrote. If there is none, rebuilds and writes it. */
  Receipt findOrRebuild() throws IOException, InterruptedException {
    for (int waits = 0; ; waits++) {
      Optional<Receipt> receipt = read(run.catalog());
      if (receipt.isPresent()) {
        return receipt.get().with(ReceiptStatus.ALREADY_STORED);
      }
      if (waits == MAX_WAITS) {
        return rebuild();
      }
      run.dependencies().pause().pause(WAIT_FOR_OTHER_RUN);
    }
  }

  private Optional<Receipt> read(SnapshotCatalog catalog) throws IOException, InterruptedException {
    Optional<String> json = catalog.readReceipt(run.name());
    return json.isPresent()
        ? Optional.of(Receipt.fromJson(run.name().receiptKey(), json.get()))
        : Optional.empty();
  }

  /**
   * Accepts an existing receipt if it describes the same snapshot, because an answer can be lost.
   */
  private void put(Receipt receipt, SnapshotCatalog catalog)
      throws IOException, InterruptedException {
    try {
      catalog.putReceipt(run.name(), receipt.toJson());
    } catch (BucketException failure) {
      try {
        String sha256 = receipt.object().sha256();
        if (read(catalog).filter(found -> found.object().sha256().equals(sha256)).isPresent()) {
          return;
        }
      } catch (IOException unreadable) {
        failure.addSuppressed(unreadable);
      }
      throw failure;
    }
  }

  private ExplainedException deleted() {
    run.record(Run.Result.UNUSABLE);
    return new ExplainedException(
        "Something else deleted %s during this run. An earlier run had stored it. To take a new backup, invoke the function again."
            .formatted(run.name().key()));
  }

  private Receipt rebuild() throws IOException, InterruptedException {
    SnapshotCatalog catalog = run.catalog();
    BucketObject version = catalog.find(run.name()).orElseThrow(() -> deleted());
    LongConsumer progress =
        run.dependencies().progress().forStage("read-back", version.sizeBytes());
    VerifiedSnapshot snapshot;
    try {
      snapshot = run.time("read-back", () -> catalog.verify(version, progress));
    } catch (DamagedArchiveException damaged) {
      run.record(Run.Result.UNUSABLE);
      throw new ExplainedException(
          "%s: %s. An earlier run had stored this snapshot, and something else changed it. Delete the damaged snapshot, and invoke the function again"
              .formatted(run.name().key(), damaged.getMessage()),
          damaged);
    }
    Receipt receipt =
        ReceiptBuilder.forRebuild(run.durations()).build(run.name(), version, snapshot);
    put(receipt, catalog);
    return receipt.with(ReceiptStatus.ALREADY_STORED);
  }
}
