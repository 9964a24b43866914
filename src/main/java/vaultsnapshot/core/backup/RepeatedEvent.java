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

  /** The object that {@link #findEarlierAttempt} found under this run's S3 key. */
  private Optional<BucketObject> stored = Optional.empty();

  RepeatedEvent(RunContext run, RunState state) {
    this.run = run;
    this.state = state;
  }

  /** Returns the receipt of an earlier attempt at this backup, without contacting Vault. */
  Optional<Receipt> findEarlierAttempt() throws IOException, InterruptedException {
    SnapshotName named = run.nameAtOldEventTime().orElse(run.name());
    if (state.stages().callStage(BackupStage.LOOKUP, () -> needsOnlyAReceipt(named))) {
      return Optional.of(useExisting(named));
    }
    stored = state.stages().callStage(BackupStage.LOOKUP, () -> run.catalog().find(run.name()));
    // Lambda retries a failed event with the same request ID. A snapshot with this ID therefore
    // comes from an earlier attempt at this backup, and its cluster needs no check.
    return stored.flatMap(BucketObject::runId).equals(Optional.of(run.requestId()))
        ? Optional.of(useExisting(run.name()))
        : Optional.empty();
  }

  /**
   * Returns the receipt from {@code store}, unless another run has stored the snapshot before or
   * meanwhile. Call {@link #findEarlierAttempt} first.
   */
  Receipt storeOnce(VaultClient vault, Task<Receipt> store)
      throws IOException, InterruptedException {
    if (stored.isPresent()) {
      return useExistingOfThisCluster(stored.get(), vault);
    }
    try {
      return store.run();
    } catch (AlreadyCommittedException conflict) {
      return useExistingOfThisCluster(conflict.existing(), vault);
    }
  }

  /**
   * Returns whether an old event's snapshot exists without a receipt. The backup audit tells users
   * to resend such an event. The run then writes only the receipt and doesn't contact Vault, so
   * this works even if the cluster has been rebuilt since.
   */
  private boolean needsOnlyAReceipt(SnapshotName named) throws IOException, InterruptedException {
    return Duration.between(named.scheduledAt(), run.now()).compareTo(Backup.MAX_RUN_TIME) > 0
        && run.catalog().find(named).isPresent()
        && run.catalog().bucket().readText(named.receiptKey()).isEmpty();
  }

  /**
   * Returns the receipt of a snapshot that another run has stored under this run's S3 key. Fails if
   * that snapshot comes from another cluster.
   */
  private Receipt useExistingOfThisCluster(BucketObject existing, VaultClient vault)
      throws IOException, InterruptedException {
    ActiveNode node =
        state.stages().callStage(BackupStage.ACTIVE_NODE, () -> run.findActiveNode(vault));
    if (!existing.clusterId().equals(Optional.of(node.clusterId()))) {
      state.record(RunState.Stored.UNUSABLE);
      throw new ExplainedException(
          "This cluster wasn't backed up, because another cluster's snapshot already has the same S3 key. Give each cluster in the bucket its own CLUSTER_NAME (the stack parameter ClusterName). %s comes from %s, not from this cluster at %s (ID %s)"
              .formatted(
                  run.storage().location(existing.key()),
                  ObjectMetadata.describeCluster(existing),
                  node.address(),
                  node.clusterId()));
    }
    return useExisting(run.name());
  }

  private Receipt useExisting(SnapshotName name) throws IOException, InterruptedException {
    state.record(RunState.Stored.EXISTING);
    ReceiptWriter receipts = new ReceiptWriter(run, state, name);
    return state.stages().callStage(BackupStage.RECEIPT, receipts::findOrRebuild);
  }
}
