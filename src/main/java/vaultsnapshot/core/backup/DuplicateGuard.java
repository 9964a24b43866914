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
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.discovery.ActiveNode;

/**
 * Makes backups idempotent. EventBridge and Lambda can deliver an event more than once, so its
 * snapshot may already be stored. The backup then returns that snapshot's receipt.
 */
record DuplicateGuard(BackupContext context, BackupState state) {
  /** Holds an earlier attempt's receipt, or another run's snapshot with this name, or neither. */
  record EarlierResults(Optional<Receipt> receipt, Optional<BucketObject> sameNameSnapshot) {}

  /** Holds the snapshot whose receipt is this run's result, or else what occupies its name. */
  private record Lookup(
      Optional<SnapshotName> ownSnapshot, Optional<BucketObject> sameNameSnapshot) {}

  /** Looks for an earlier attempt's snapshot, and rebuilds a lost receipt, without Vault. */
  EarlierResults findOrRebuildEarlierResults() throws IOException, InterruptedException {
    Lookup found = state.stageTimer().time(BackupStage.LOOKUP, this::lookUp);
    if (found.ownSnapshot().isEmpty()) {
      return new EarlierResults(/* receipt= */ Optional.empty(), found.sameNameSnapshot());
    }
    Receipt receipt = findOrRebuildReceipt(found.ownSnapshot().get());
    return new EarlierResults(Optional.of(receipt), /* sameNameSnapshot= */ Optional.empty());
  }

  private Lookup lookUp() throws IOException, InterruptedException {
    // An event over a day old was sent by hand, so a new snapshot is named after the current time.
    // But it may have been resent to rebuild a receipt, which has the event's original time.
    SnapshotName originalName = context.nameAtStaleEventTime().orElse(context.snapshotName());
    if (isReceiptLost(originalName)) {
      return new Lookup(Optional.of(originalName), /* sameNameSnapshot= */ Optional.empty());
    }

    Optional<BucketObject> sameNameSnapshot = context.catalog().head(context.snapshotName());
    // Lambda retries a failed event with the same request ID. A snapshot with this ID therefore
    // comes from an earlier attempt at this backup, and its cluster needs no check.
    if (sameNameSnapshot.flatMap(BucketObject::runId).equals(Optional.of(context.requestId()))) {
      return new Lookup(
          Optional.of(context.snapshotName()), /* sameNameSnapshot= */ Optional.empty());
    }
    return new Lookup(/* ownSnapshot= */ Optional.empty(), sameNameSnapshot);
  }

  /** Stores the snapshot, unless another run already has, or does meanwhile. */
  Receipt storeOnce(
      Optional<BucketObject> sameNameSnapshot, VaultClient vault, IoSupplier<Receipt> storeSnapshot)
      throws IOException, InterruptedException {
    if (sameNameSnapshot.isPresent()) {
      return reuseSnapshotOfSameCluster(sameNameSnapshot.get(), vault);
    }
    try {
      return storeSnapshot.get();
    } catch (AlreadyCommittedException conflict) {
      return reuseSnapshotOfSameCluster(conflict.existing(), vault);
    }
  }

  /**
   * Returns whether a snapshot lacks its receipt, although no backup can still be writing it. The
   * backup audit tells users to resend such an event. The run then writes only the receipt and
   * doesn't contact Vault, so this works even if the cluster has been rebuilt since.
   */
  private boolean isReceiptLost(SnapshotName name) throws IOException, InterruptedException {
    return Duration.between(name.timestamp(), context.now()).compareTo(Backup.MAX_EVENT_TIME) > 0
        && context.catalog().head(name).isPresent()
        && context.catalog().bucket().readText(name.receiptKey()).isEmpty();
  }

  /** Returns the receipt of another run's snapshot. Fails if it comes from another cluster. */
  private Receipt reuseSnapshotOfSameCluster(BucketObject object, VaultClient vault)
      throws IOException, InterruptedException {
    ActiveNode node =
        state.stageTimer().time(BackupStage.ACTIVE_NODE, () -> context.findActiveNode(vault));
    if (!object.clusterId().equals(Optional.of(node.clusterId()))) {
      state.recordOutcome(BackupState.StorageOutcome.EXISTING_UNUSABLE);
      throw new ExplainedException(
          "This cluster wasn't backed up, because another cluster's snapshot already has the same S3 key. Give each cluster in the bucket its own CLUSTER_NAME (the stack parameter ClusterName). %s comes from %s, not from this cluster at %s (ID %s)"
              .formatted(
                  context.s3Settings().s3Url(object.key()),
                  ObjectMetadata.describeCluster(object),
                  node.address(),
                  node.clusterId()));
    }
    return findOrRebuildReceipt(context.snapshotName());
  }

  private Receipt findOrRebuildReceipt(SnapshotName name) throws IOException, InterruptedException {
    state.recordOutcome(BackupState.StorageOutcome.ALREADY_STORED);
    ReceiptWriter writer = new ReceiptWriter(context, state, name);
    return state.stageTimer().time(BackupStage.RECEIPT, writer::findOrRebuild);
  }
}
