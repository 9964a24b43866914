package vaultsnapshot.core.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.AlreadyCommittedException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.discovery.ActiveNode;

/**
 * Makes backups idempotent. EventBridge and Lambda can deliver an event more than once, so its
 * snapshot may already be stored. The backup then returns that snapshot's receipt.
 */
final class RepeatedEvent {
  private final RunContext run;
  private final RunState state;

  /** The object that {@link #findEarlierReceipt} found under this run's S3 key. */
  private Optional<BucketObject> existingObject = Optional.empty();

  RepeatedEvent(RunContext run, RunState state) {
    this.run = run;
    this.state = state;
  }

  /** Returns the receipt of an earlier attempt at this backup, without contacting Vault. */
  Optional<Receipt> findEarlierReceipt() throws IOException, InterruptedException {
    SnapshotName nameAtEventTime = run.nameAtOldEventTime().orElse(run.snapshotName());
    if (state
        .stageTimer()
        .callStage(BackupStage.LOOKUP, () -> isOldAndLacksReceipt(nameAtEventTime))) {
      return Optional.of(findOrRebuildReceipt(nameAtEventTime));
    }
    existingObject =
        state
            .stageTimer()
            .callStage(BackupStage.LOOKUP, () -> run.catalog().find(run.snapshotName()));
    // Lambda retries a failed event with the same request ID. A snapshot with this ID therefore
    // comes from an earlier attempt at this backup, and its cluster needs no check.
    return existingObject.flatMap(BucketObject::runId).equals(Optional.of(run.requestId()))
        ? Optional.of(findOrRebuildReceipt(run.snapshotName()))
        : Optional.empty();
  }

  /**
   * Returns the receipt from {@code storeSnapshot}, unless another run has stored the snapshot
   * before or meanwhile. Call {@link #findEarlierReceipt} first.
   */
  Receipt storeOnce(VaultClient vault, Task<Receipt> storeSnapshot)
      throws IOException, InterruptedException {
    if (existingObject.isPresent()) {
      return reuseSnapshotOfSameCluster(existingObject.get(), vault);
    }
    try {
      return storeSnapshot.run();
    } catch (AlreadyCommittedException conflict) {
      return reuseSnapshotOfSameCluster(conflict.existing(), vault);
    }
  }

  /**
   * Returns whether an old event's snapshot exists without a receipt. The backup audit tells users
   * to resend such an event. The run then writes only the receipt and doesn't contact Vault, so
   * this works even if the cluster has been rebuilt since.
   */
  private boolean isOldAndLacksReceipt(SnapshotName nameAtEventTime)
      throws IOException, InterruptedException {
    return Duration.between(nameAtEventTime.scheduledAt(), run.now()).compareTo(Backup.MAX_RUN_TIME)
            > 0
        && run.catalog().find(nameAtEventTime).isPresent()
        && run.catalog().bucket().readText(nameAtEventTime.receiptKey()).isEmpty();
  }

  /**
   * Returns the receipt of a snapshot that another run has stored under this run's S3 key. Fails if
   * that snapshot comes from another cluster.
   */
  private Receipt reuseSnapshotOfSameCluster(BucketObject snapshotObject, VaultClient vault)
      throws IOException, InterruptedException {
    ActiveNode node =
        state.stageTimer().callStage(BackupStage.ACTIVE_NODE, () -> run.findActiveNode(vault));
    if (!snapshotObject.clusterId().equals(Optional.of(node.clusterId()))) {
      state.recordOutcome(RunState.StorageOutcome.UNUSABLE);
      throw new ExplainedException(
          "This cluster wasn't backed up, because another cluster's snapshot already has the same S3 key. Give each cluster in the bucket its own CLUSTER_NAME (the stack parameter ClusterName). %s comes from %s, not from this cluster at %s (ID %s)"
              .formatted(
                  run.storage().s3Url(snapshotObject.key()),
                  ObjectMetadata.describeCluster(snapshotObject),
                  node.address(),
                  node.clusterId()));
    }
    return findOrRebuildReceipt(run.snapshotName());
  }

  private Receipt findOrRebuildReceipt(SnapshotName name) throws IOException, InterruptedException {
    state.recordOutcome(RunState.StorageOutcome.ALREADY_STORED);
    ReceiptWriter receiptWriter = new ReceiptWriter(run, state, name);
    return state.stageTimer().callStage(BackupStage.RECEIPT, receiptWriter::findOrRebuild);
  }
}
