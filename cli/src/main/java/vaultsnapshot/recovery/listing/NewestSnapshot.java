package vaultsnapshot.recovery.listing;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.text.Amounts;

/**
 * Finds the snapshot with the newest data up to a given time.
 *
 * @param notes receives a message if the snapshots have several cluster IDs. After a rebuild, users
 *     may want the old cluster's data. Also receives one about the snapshots that can't be read
 */
public record NewestSnapshot(SnapshotCatalog catalog, Consumer<String> notes) {
  /** The most snapshots whose metadata a search reads. Each costs one S3 request. */
  private static final int MAX_CHECKED = 100;

  /**
   * How long after the time in a snapshot's name its download can begin, if the event arrived on
   * time. The delay is normally a few seconds, and longer after a Raft election.
   */
  private static final Duration MAX_DOWNLOAD_START_DELAY = Duration.ofMinutes(5);

  /**
   * Returns the newest snapshot taken by the given time, if any. Passing the exact time in a
   * snapshot's name selects that snapshot, unless Lambda delivered its event late.
   *
   * @throws BucketException if S3 refuses a snapshot that may be the newest
   */
  public Optional<SnapshotName> find(Instant until) throws IOException, InterruptedException {
    List<ListedSnapshot> candidates =
        catalog.list().stream()
            .filter(listed -> !listed.name().scheduledAt().isAfter(until))
            .filter(listed -> !listed.name().isPreRestoreBackup())
            .limit(MAX_CHECKED)
            .toList();
    Map<ListedSnapshot, BucketException> refused = new LinkedHashMap<>();
    List<SnapshotName> notFound = new ArrayList<>();
    Optional<SnapshotName> newest = Optional.empty();
    Instant newestTime = Instant.MIN;
    Map<String, String> newestByCluster = new LinkedHashMap<>();
    for (ListedSnapshot listed : candidates) {
      SnapshotName name = listed.name();
      Optional<BucketObject> stored;
      try {
        stored = catalog.find(name);
      } catch (BucketException failure) {
        // Fail early for the newest name, because the credentials may not read any snapshot.
        if (!failure.isPermanentDenial() || listed.equals(candidates.getFirst())) {
          throw failure;
        }
        refused.put(listed, failure);
        continue;
      }
      if (stored.isEmpty()) {
        notFound.add(name);
        continue;
      }
      Instant takenAt = ObjectMetadata.takenAt(name, stored.get());
      boolean named =
          name.scheduledAt().equals(until)
              && takenAt.isBefore(until.plus(MAX_DOWNLOAD_START_DELAY));
      if (takenAt.isAfter(until) && !named) {
        continue;
      }
      if (takenAt.isAfter(newestTime)) {
        newest = Optional.of(name);
        newestTime = takenAt;
      }
      String line = "\n  " + name.key() + " from " + ObjectMetadata.describeCluster(stored.get());
      stored.get().clusterId().ifPresent(id -> newestByCluster.putIfAbsent(id, line));
    }
    skipUnlessPossiblyNewer(refused, newestTime);
    if (newest.isEmpty() && !notFound.isEmpty() && catalog.isListed(notFound.getFirst())) {
      throw new ExplainedException(notFound.getFirst().key() + ": " + SnapshotCatalog.NOT_SERVED);
    }
    newest.ifPresent(choice -> warnIfNewer(notFound, choice));
    if (newestByCluster.size() > 1) {
      notes.accept(
          "This S3 prefix has snapshots from %s different cluster IDs, which is normal after a rebuild. Using the newest snapshot, %s. To use another cluster's data, specify its snapshot. The newest snapshot of each cluster:%s"
              .formatted(
                  newestByCluster.size(),
                  newest.orElseThrow().key(),
                  String.join("", newestByCluster.values())));
    }
    return newest;
  }

  private void skipUnlessPossiblyNewer(
      Map<ListedSnapshot, BucketException> refused, Instant choiceTime) throws BucketException {
    for (Map.Entry<ListedSnapshot, BucketException> each : refused.entrySet()) {
      if (!each.getKey().wasTakenBefore(choiceTime)) {
        throw each.getValue();
      }
    }
    if (!refused.isEmpty()) {
      notes.accept(
          "Skipped %s that can't be read. %s"
              .formatted(
                  Amounts.count(refused.size(), "older snapshot"),
                  Failures.messageAsSentence(refused.values().iterator().next())));
    }
  }

  private void warnIfNewer(List<SnapshotName> notFound, SnapshotName choice) {
    List<String> newer =
        notFound.stream()
            .filter(name -> SnapshotName.OLDEST_FIRST.compare(name, choice) > 0)
            .map(SnapshotName::key)
            .toList();
    if (!newer.isEmpty()) {
      notes.accept(
          "Warning: Using %s, although S3 listed a newer snapshot, because the request for it got a 404: %s. It has just been deleted, or a gateway is failing. To check, run 'vault-snapshot list'."
              .formatted(choice.key(), InputProblems.joinFirstTen(newer, ", ")));
    }
  }
}
