package vaultsnapshot.core.backup;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.RetentionTagger;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.vault.VaultClient;

/** Takes one backup: downloads a snapshot from Vault, verifies it, and stores it in S3. */
public final class Backup {
  /**
   * The time after which no backup of an event is still running: longer than three Lambda attempts
   * of 30 minutes each. If a snapshot older than this has no receipt, no running backup will write
   * one.
   */
  public static final Duration MAX_RUN_TIME = Duration.ofHours(2);

  private static final Duration PREVIOUS_SNAPSHOT_TIMEOUT = Duration.ofSeconds(60);

  private final RunDependencies dependencies;
  private final Log log;
  private final BackupWarnings warnings;

  public Backup(RunDependencies dependencies) {
    this.dependencies = dependencies;
    this.log = dependencies.log();
    this.warnings = new BackupWarnings(log);
  }

  /**
   * Backs up the cluster once, within the deadlines that {@link RunContext} describes.
   *
   * <p>If a scheduled event is delivered again, returns the first run's receipt. Fails if a
   * snapshot with the event's name exists but comes from another cluster, because then this cluster
   * has no backup.
   */
  public Receipt run(BackupRequest request, Instant deadline, Instant cleanUpDeadline)
      throws BackupException, InterruptedException {
    RunContext run = new RunContext(dependencies, request, deadline, cleanUpDeadline);
    RunState state = new RunState(run);
    try {
      RepeatedEvent.Lookup lookup = new RepeatedEvent(run, state).resumeEarlierAttempt();
      if (lookup.receipt().isEmpty()) {
        return backUp(run, state, lookup.otherSnapshot());
      }
      tagOldSnapshots(run, state.stageTimer());
      return lookup.receipt().get();
    } catch (IOException | RuntimeException failure) {
      throw state.toException(failure);
    } catch (InterruptedException interruption) {
      throw state.toInterruptedException(interruption);
    }
  }

  private Receipt backUp(RunContext run, RunState state, Optional<BucketObject> existing)
      throws IOException, InterruptedException {
    StageTimer stageTimer = state.stageTimer();
    Optional<BucketObject> previousSnapshot =
        stageTimer.callStage(BackupStage.PREVIOUS_SNAPSHOT, () -> findPreviousSnapshot(run));
    ClusterSecret secret = readCredentials(run, stageTimer);
    try (VaultClient vault = dependencies.connect(secret, run.deadline())) {
      Transfer transfer = new Transfer(run, state, vault, secret.login(), previousSnapshot);
      Task<Receipt> store = () -> writeReceipt(run, state, transfer.run());
      Receipt receipt = new RepeatedEvent(run, state).storeOnce(existing, vault, store);
      tagOldSnapshots(run, stageTimer);
      return receipt;
    }
  }

  private ClusterSecret readCredentials(RunContext run, StageTimer stageTimer)
      throws IOException, InterruptedException {
    ClusterSecret secret =
        stageTimer.callStage(
            BackupStage.CREDENTIALS, () -> dependencies.secretSource().read(run.deadline()));
    secret.unknownKeysWarning().ifPresent(log::warn);
    secret.ignoredSettings().caWarnings().forEach(log::warn);
    return secret;
  }

  private Receipt writeReceipt(RunContext run, RunState state, CommittedSnapshot snapshot)
      throws IOException, InterruptedException {
    ReceiptWriter receiptWriter = new ReceiptWriter(run, state, run.snapshotName());
    Receipt receipt =
        state.stageTimer().callStage(BackupStage.RECEIPT, () -> receiptWriter.write(snapshot));
    state.recordOutcome(RunState.StorageOutcome.WITH_RECEIPT);
    warnings.warnOfReceiptAnomalies(receipt);
    return receipt;
  }

  /** Finds the newest snapshot, to detect a rebuilt or different cluster. A failure only warns. */
  private Optional<BucketObject> findPreviousSnapshot(RunContext run) throws InterruptedException {
    Instant timeout = run.now().plus(PREVIOUS_SNAPSHOT_TIMEOUT);
    Instant deadline = timeout.isBefore(run.deadline()) ? timeout : run.deadline();
    SnapshotCatalog catalog = run.catalog().withDeadline(deadline);
    try {
      List<ListedSnapshot> snapshots = catalog.list();
      return snapshots.isEmpty() ? Optional.empty() : catalog.find(snapshots.getFirst().name());
    } catch (IOException | RuntimeException failure) {
      warnings.warnPreviousSnapshotUnreadable(failure);
      return Optional.empty();
    }
  }

  /** Tags old snapshots for expiration. The backup succeeds even if this fails. */
  private void tagOldSnapshots(RunContext run, StageTimer stageTimer) throws InterruptedException {
    if (dependencies.settings().isSamLocal()) {
      log.info("A local run lets no snapshots expire.");
      return;
    }
    if (run.storage().retentionDays().isEmpty()) {
      warnings.logRetentionUnknown();
    }
    try {
      int taggedCount =
          stageTimer.callStage(
              BackupStage.RETENTION, () -> new RetentionTagger(run.catalog()).tagExpired());
      if (taggedCount > 0) {
        log.info("Old snapshots tagged, so that they expire", field("count", taggedCount));
      }
    } catch (BucketException failure) {
      if (dependencies.isInCli() && failure.status() == 403) {
        warnings.warnTaggingDeniedToUser(failure);
      } else {
        warnings.warnTaggingFailed(failure);
      }
    } catch (IOException | RuntimeException failure) {
      warnings.warnTaggingFailed(failure);
    }
  }
}
