package vaultsnapshot.core.backup;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.RetentionTagger;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.s3.AlreadyCommittedException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.discovery.ActiveNode;

/** Takes one backup: downloads a snapshot from Vault, verifies it, and stores it in S3. */
public final class Backup {
  /**
   * The time after which no backup of an event is still running: longer than three Lambda attempts
   * of 30 minutes each. If a snapshot older than this has no receipt, no running backup will write
   * one.
   */
  public static final Duration MAX_RUN_TIME = Duration.ofHours(2);

  private static final Duration MAX_COMPARISON_TIME = Duration.ofSeconds(60);

  private final RunDependencies dependencies;
  private final Log log;
  private final BackupWarnings warnings;

  public Backup(RunDependencies dependencies) {
    this.dependencies = dependencies;
    this.log = dependencies.log();
    this.warnings = new BackupWarnings(log);
  }

  /**
   * Backs up the cluster once.
   *
   * <p>If a scheduled event is delivered again, returns the first run's receipt. Fails if a
   * snapshot with the event's name exists but comes from another cluster, because then this cluster
   * has no backup.
   *
   * @param deadline when the backup gives up, leaving time to clean up
   * @param cleanUpDeadline when the cleanup must be done: aborting the upload, revoking the Vault
   *     token and reporting the result
   * @throws BackupException if the snapshot or its receipt wasn't stored; the message says why and
   *     what to do
   */
  public Receipt run(BackupRequest request, Instant deadline, Instant cleanUpDeadline)
      throws BackupException, InterruptedException {
    Run run = new Run(dependencies, request, deadline, cleanUpDeadline);
    RunState progress = new RunState(run);
    try {
      SnapshotName named = run.oldEvent().orElse(run.name());
      boolean needsOnlyAReceipt =
          progress.stages().time(BackupStage.LOOKUP, () -> needsOnlyAReceipt(named, run));
      return needsOnlyAReceipt ? useExisting(named, run, progress) : backUp(run, progress);
    } catch (IOException | RuntimeException failure) {
      throw progress.failure(failure);
    } catch (InterruptedException interruption) {
      throw progress.interruption(interruption);
    }
  }

  /**
   * Returns whether an old event's snapshot exists without a receipt. The backup audit tells users
   * to resend such an event. The run then writes only the receipt and doesn't contact Vault, so
   * this works even if the cluster has been rebuilt since.
   */
  private static boolean needsOnlyAReceipt(SnapshotName named, Run run)
      throws IOException, InterruptedException {
    return Duration.between(named.scheduledAt(), run.now()).compareTo(MAX_RUN_TIME) > 0
        && run.catalog().find(named).isPresent()
        && run.catalog().bucket().text(named.receiptKey()).isEmpty();
  }

  private Receipt backUp(Run run, RunState progress) throws IOException, InterruptedException {
    StageTimer stages = progress.stages();
    Optional<BucketObject> existing =
        stages.time(BackupStage.LOOKUP, () -> run.catalog().find(run.name()));
    // Lambda retries a failed event with the same request ID. A snapshot with this ID therefore
    // comes from an earlier attempt at this backup, and its cluster needs no check.
    if (existing.flatMap(BucketObject::runId).equals(Optional.of(run.requestId()))) {
      return useExisting(run.name(), run, progress);
    }
    // Find the previous snapshot, because a comparison with it shows whether the cluster was
    // rebuilt.
    Optional<BucketObject> previous =
        stages.time(BackupStage.PREVIOUS_SNAPSHOT, () -> findPreviousSnapshot(run));
    ClusterSecret secret =
        stages.time(BackupStage.CREDENTIALS, () -> dependencies.secrets().read(run.deadline()));
    secret.warning().ifPresent(dependencies.log()::warn);
    secret.unused().caWarnings().forEach(log::warn);
    try (VaultClient vault = dependencies.connect(secret, run.deadline())) {
      if (existing.isPresent()) {
        return useExistingOfThisCluster(run, progress, existing.get(), vault);
      }
      CommittedSnapshot snapshot;
      try {
        snapshot = new Transfer(run, progress, vault, secret.login(), previous).run();
      } catch (AlreadyCommittedException conflict) {
        return useExistingOfThisCluster(run, progress, conflict.existing(), vault);
      }
      ReceiptWriter receipts = new ReceiptWriter(run, progress, run.name());
      Receipt receipt = stages.time(BackupStage.RECEIPT, () -> receipts.write(snapshot));
      progress.record(RunState.Stored.WITH_RECEIPT);
      warnings.aboutChanges(receipt);
      tagOldSnapshots(run, stages);
      return receipt;
    }
  }

  /**
   * Returns the receipt of a snapshot that another run has stored under this run's S3 key. Fails if
   * that snapshot comes from another cluster.
   */
  private Receipt useExistingOfThisCluster(
      Run run, RunState progress, BucketObject existing, VaultClient vault)
      throws IOException, InterruptedException {
    ActiveNode node =
        progress.stages().time(BackupStage.ACTIVE_NODE, () -> run.findActiveNode(vault));
    if (!existing.clusterId().equals(Optional.of(node.clusterId()))) {
      progress.record(RunState.Stored.UNUSABLE);
      throw new ExplainedException(
          "This cluster wasn't backed up, because another cluster's snapshot already has the same S3 key. Give each cluster in the bucket its own CLUSTER_NAME (the stack parameter ClusterName). %s comes from %s, not from this cluster at %s (ID %s)"
              .formatted(
                  run.storage().location(existing.key()),
                  ObjectMetadata.describeCluster(existing),
                  node.address(),
                  node.clusterId()));
    }
    return useExisting(run.name(), run, progress);
  }

  private Receipt useExisting(SnapshotName name, Run run, RunState progress)
      throws IOException, InterruptedException {
    progress.record(RunState.Stored.EXISTING);
    ReceiptWriter receipts = new ReceiptWriter(run, progress, name);
    Receipt receipt = progress.stages().time(BackupStage.RECEIPT, receipts::findOrRebuild);
    tagOldSnapshots(run, progress.stages());
    return receipt;
  }

  /**
   * Finds the newest stored snapshot, which is needed to detect a rebuilt or different cluster. The
   * backup succeeds even if this lookup fails.
   */
  private Optional<BucketObject> findPreviousSnapshot(Run run) throws InterruptedException {
    Instant limit = run.now().plus(MAX_COMPARISON_TIME);
    SnapshotCatalog catalog =
        run.catalog().until(limit.isBefore(run.deadline()) ? limit : run.deadline());
    try {
      List<ListedSnapshot> snapshots = catalog.list();
      return snapshots.isEmpty() ? Optional.empty() : catalog.find(snapshots.getFirst().name());
    } catch (IOException | RuntimeException failure) {
      warnings.previousSnapshotUnreadable(failure);
      return Optional.empty();
    }
  }

  /** Tags old snapshots for expiration. The backup succeeds even if this fails. */
  private void tagOldSnapshots(Run run, StageTimer stages) throws InterruptedException {
    if (dependencies.settings().samLocal()) {
      log.info("A local run lets no snapshots expire.");
      return;
    }
    if (run.storage().retentionDays().isEmpty()) {
      warnings.retentionUnknown();
    }
    try {
      int tagged =
          stages.time(BackupStage.RETENTION, () -> new RetentionTagger(run.catalog()).tagDue());
      if (tagged > 0) {
        log.info("Old snapshots tagged, so that they expire", field("count", tagged));
      }
    } catch (IOException | RuntimeException failure) {
      warnings.taggingFailed(failure);
    }
  }
}
