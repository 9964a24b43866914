package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.s3.BucketObject;

/**
 * The status of S3 replication to the replica bucket.
 *
 * @param replica the ARN of the replica bucket
 * @param expectedSince a time at which replication was known to be enabled. S3 doesn't replicate
 *     snapshots that were stored before replication was enabled
 */
public record ReplicationStatus(String replica, Instant expectedSince, State state) {
  /** S3 copies most objects within 15 minutes, but large objects can take hours. */
  private static final Duration MAX_DELAY = Duration.ofHours(6);

  public enum State {
    /** S3 has replicated the snapshot that was checked. */
    OK,
    /** No snapshot has been copied yet, and none is late. */
    WAITING,
    /** No replication rule applies to the snapshot, so S3 reports no status. */
    STOPPED,
    /** A snapshot is still PENDING after the allowed delay. The replica may be unavailable. */
    STUCK,
    /** S3 has given up replicating a snapshot. */
    FAILED
  }

  /** Checks the replication status of the newest snapshot that has had enough time to be copied. */
  public static ReplicationStatus check(
      SnapshotCatalog catalog,
      SnapshotListing listing,
      String replica,
      Instant expectedSince,
      Instant now)
      throws IOException, InterruptedException {
    return new ReplicationStatus(
        replica, expectedSince, findState(catalog, listing, expectedSince, now));
  }

  private static State findState(
      SnapshotCatalog catalog, SnapshotListing listing, Instant expectedSince, Instant now)
      throws IOException, InterruptedException {
    Optional<ListedSnapshot> oldEnough =
        listing.snapshots().stream()
            .filter(snapshot -> !snapshot.storedAt().plus(MAX_DELAY).isAfter(now))
            .findFirst();
    if (oldEnough.isPresent()) {
      State state = readStateWithPendingAsStuck(catalog, oldEnough.get());
      if (state != State.STOPPED || !oldEnough.get().storedAt().isBefore(expectedSince)) {
        return state;
      }
    }

    // No snapshot is late, so only a final status of the newest one counts.
    if (listing.snapshots().isEmpty()) {
      return State.WAITING;
    }
    State newestState = readStateWithPendingAsStuck(catalog, listing.snapshots().getFirst());
    return newestState == State.OK || newestState == State.FAILED ? newestState : State.WAITING;
  }

  private static State readStateWithPendingAsStuck(SnapshotCatalog catalog, ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    return catalog
        .head(snapshot.name())
        .map(ReplicationStatus::stateWithPendingAsStuck)
        .orElse(State.STOPPED);
  }

  /** Returns the state of one object, such as a spare key. */
  public static State stateOf(BucketObject object, Instant now) {
    State state = stateWithPendingAsStuck(object);
    boolean isLate = !object.storedAt().orElse(now).plus(MAX_DELAY).isAfter(now);
    return state == State.STUCK && !isLate ? State.WAITING : state;
  }

  private static State stateWithPendingAsStuck(BucketObject object) {
    return switch (object.replicationStatus().orElse("")) {
      // S3's API reference has both spellings.
      case "COMPLETED", "COMPLETE" -> State.OK;
      case "PENDING" -> State.STUCK;
      case "FAILED" -> State.FAILED;
      default -> State.STOPPED;
    };
  }

  /** Returns what is wrong and how to fix it. The text stays the same while the problem lasts. */
  public Optional<String> problem() {
    String batchAdvice =
        " Then copy the missing snapshots with S3 Batch Replication (docs/setup/replica.md).";
    return switch (state) {
      case OK, WAITING -> Optional.empty();
      case STOPPED ->
          Optional.of(
              "S3 no longer copies snapshots to %s. Enable the bucket's replication rule, or create it again."
                      .formatted(replica)
                  + batchAdvice);
      case STUCK ->
          Optional.of(
              "A snapshot has waited more than %d hours to be replicated to %s. Check that the replica bucket exists, and that its Region is available."
                  .formatted(MAX_DELAY.toHours(), replica));
      case FAILED ->
          Optional.of(
              "S3 fails to copy snapshots to %s. Check the replica bucket's policy, versioning and KMS key."
                      .formatted(replica)
                  + batchAdvice);
    };
  }
}
