package vaultsnapshot.core.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.vault.VaultClient;

/** Takes one backup: downloads a snapshot from Vault, verifies it, and stores it in S3. */
public final class Backup {
  /**
   * The time after which no backup of an event is still running: longer than three Lambda attempts
   * of 30 minutes each. A receipt that is still missing after this time is lost.
   */
  public static final Duration MAX_EVENT_TIME = Duration.ofHours(2);

  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(60);

  private final BackupServices services;
  private final Log log;
  private final BackupWarnings warnings;

  public Backup(BackupServices services) {
    this.services = services;
    this.log = services.log();
    this.warnings = new BackupWarnings(log);
  }

  /**
   * Backs up the cluster once, within the deadlines that {@link BackupContext} describes.
   *
   * <p>If a scheduled event is delivered again, returns the first run's receipt. Fails if a
   * snapshot with the event's name exists but comes from another cluster, because then this cluster
   * has no backup.
   */
  public BackupResult run(BackupRequest request, Instant deadline, Instant cleanUpDeadline)
      throws BackupException, InterruptedException {
    BackupContext context = new BackupContext(services, request, deadline, cleanUpDeadline);
    BackupState state = new BackupState(context);
    try {
      DuplicateGuard.EarlierResults earlier =
          new DuplicateGuard(context, state).findOrRebuildEarlierResults();
      Receipt receipt =
          earlier.receipt().isPresent()
              ? earlier.receipt().get()
              : backUp(context, state, earlier.sameNameSnapshot());
      // An earlier attempt at this event may have failed before it applied the retention.
      RetentionStage retention = new RetentionStage(context);
      return new BackupResult(
          receipt, state.stageTimer().time(BackupStage.RETENTION, () -> retention.run(receipt)));
    } catch (IOException | RuntimeException failure) {
      throw state.toException(failure);
    } catch (InterruptedException interruption) {
      throw state.toInterruptedException(interruption);
    }
  }

  private Receipt backUp(
      BackupContext context, BackupState state, Optional<BucketObject> sameNameSnapshot)
      throws IOException, InterruptedException {
    StageTimer timer = state.stageTimer();
    Optional<BucketObject> previousSnapshot =
        timer.time(BackupStage.PREVIOUS_SNAPSHOT, () -> findPreviousSnapshot(context));
    ClusterSecret secret = readCredentials(context, timer);
    try (VaultClient vault = services.connect(secret, context.deadline())) {
      Transfer transfer = new Transfer(context, state, vault, secret.login(), previousSnapshot);
      IoSupplier<Receipt> store = () -> writeReceipt(context, state, transfer.run());
      return new DuplicateGuard(context, state).storeOnce(sameNameSnapshot, vault, store);
    }
  }

  private ClusterSecret readCredentials(BackupContext context, StageTimer timer)
      throws IOException, InterruptedException {
    ClusterSecret secret =
        timer.time(BackupStage.CREDENTIALS, () -> services.secretSource().read(context.deadline()));
    secret.unknownKeysWarning().ifPresent(log::warn);
    secret.ignoredSettings().caWarnings().forEach(log::warn);
    return secret;
  }

  private Receipt writeReceipt(BackupContext context, BackupState state, CommittedSnapshot snapshot)
      throws IOException, InterruptedException {
    ReceiptWriter writer = new ReceiptWriter(context, state, context.snapshotName());
    Receipt receipt = state.stageTimer().time(BackupStage.RECEIPT, () -> writer.write(snapshot));
    state.recordOutcome(BackupState.StorageOutcome.WITH_RECEIPT);
    warnings.warnOfReceiptAnomalies(receipt);
    return receipt;
  }

  /** Finds the newest snapshot, to detect a rebuilt or different cluster. A failure only warns. */
  private Optional<BucketObject> findPreviousSnapshot(BackupContext context)
      throws InterruptedException {
    Instant timeout = context.now().plus(LOOKUP_TIMEOUT);
    Instant deadline = timeout.isBefore(context.deadline()) ? timeout : context.deadline();
    SnapshotCatalog catalog = context.catalog().withDeadline(deadline);
    try {
      List<ListedSnapshot> snapshots = catalog.listNewestFirst();
      return snapshots.isEmpty() ? Optional.empty() : catalog.head(snapshots.getFirst().name());
    } catch (IOException | RuntimeException failure) {
      warnings.warnPreviousSnapshotUnreadable(failure);
      return Optional.empty();
    }
  }
}
