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
import vaultsnapshot.recovery.tasks.ParallelCalls;

/**
 * Finds the snapshot with the newest data up to a given time.
 *
 * @param noteSink is told of snapshots that can't be read, and of different cluster IDs, because
 *     after a rebuild, users may want the old cluster's data
 */
public record NewestSnapshotFinder(SnapshotCatalog catalog, Consumer<String> noteSink) {
  /** The most snapshots whose metadata a search reads. Each costs one S3 request. */
  private static final int MAX_CANDIDATES = 100;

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
  public Optional<SnapshotName> find(Instant cutoff) throws IOException, InterruptedException {
    List<ListedSnapshot> candidates =
        catalog.listNewestFirst().stream()
            .filter(listed -> !listed.name().timestamp().isAfter(cutoff))
            .filter(listed -> !listed.name().isPreRestoreBackup())
            .limit(MAX_CANDIDATES)
            .toList();
    Map<ListedSnapshot, BucketException> refusals = new LinkedHashMap<>();
    List<SnapshotName> notFound = new ArrayList<>();
    Optional<SnapshotName> newest = Optional.empty();
    Instant newestTime = Instant.MIN;
    Map<String, String> summaryByCluster = new LinkedHashMap<>();
    List<Lookup> lookups =
        ParallelCalls.map(
            ParallelCalls.DEFAULT_THREADS,
            candidates,
            listed -> lookUp(listed, /* isNewestName= */ listed.equals(candidates.getFirst())));
    for (Lookup lookup : lookups) {
      SnapshotName name = lookup.listed().name();
      Optional<BucketObject> object = lookup.object();
      if (lookup.refusal().isPresent()) {
        refusals.put(lookup.listed(), lookup.refusal().get());
        continue;
      }
      if (object.isEmpty()) {
        notFound.add(name);
        continue;
      }
      Instant takenAt = ObjectMetadata.takenAt(name, object.get());
      boolean isSelectedByExactTime =
          name.timestamp().equals(cutoff)
              && takenAt.isBefore(cutoff.plus(MAX_DOWNLOAD_START_DELAY));
      if (takenAt.isAfter(cutoff) && !isSelectedByExactTime) {
        continue;
      }
      if (takenAt.isAfter(newestTime)) {
        newest = Optional.of(name);
        newestTime = takenAt;
      }
      String summary =
          "\n  " + name.key() + " from " + ObjectMetadata.describeCluster(object.get());
      object.get().clusterId().ifPresent(id -> summaryByCluster.putIfAbsent(id, summary));
    }
    skipOlderRefusedOrThrow(refusals, newestTime);
    // A gateway can send a 404 too, so only a new listing shows that the snapshot is gone.
    if (newest.isEmpty() && !notFound.isEmpty() && catalog.isStillListed(notFound.getFirst())) {
      throw new ExplainedException(
          notFound.getFirst().key() + ": " + SnapshotCatalog.LISTED_BUT_404_MESSAGE);
    }
    newest.ifPresent(choice -> warnIfNewerNotFound(notFound, choice));
    if (summaryByCluster.size() > 1) {
      noteSink.accept(
          "This S3 prefix has snapshots from %s different cluster IDs, which is normal after a rebuild. Using the newest snapshot, %s. To use another cluster's data, specify its snapshot. The newest snapshot of each cluster:%s"
              .formatted(
                  summaryByCluster.size(),
                  newest.orElseThrow().key(),
                  String.join("", summaryByCluster.values())));
    }
    return newest;
  }

  /** A snapshot's metadata, or why S3 refuses it. After a 404, it has neither. */
  private record Lookup(
      ListedSnapshot listed, Optional<BucketObject> object, Optional<BucketException> refusal) {}

  private Lookup lookUp(ListedSnapshot listed, boolean isNewestName)
      throws BucketException, InterruptedException {
    try {
      return new Lookup(listed, catalog.head(listed.name()), Optional.empty());
    } catch (BucketException failure) {
      // Fail early for the newest name, because the credentials may not read any snapshot.
      if (!failure.isPermanentDenial() || isNewestName) {
        throw failure;
      }
      return new Lookup(listed, Optional.empty(), Optional.of(failure));
    }
  }

  private void skipOlderRefusedOrThrow(
      Map<ListedSnapshot, BucketException> refusals, Instant choiceTime) throws BucketException {
    for (Map.Entry<ListedSnapshot, BucketException> each : refusals.entrySet()) {
      if (!each.getKey().wasCertainlyTakenBefore(choiceTime)) {
        throw each.getValue();
      }
    }
    if (!refusals.isEmpty()) {
      noteSink.accept(
          "Skipped %s that can't be read. %s"
              .formatted(
                  Amounts.pluralize(refusals.size(), "older snapshot"),
                  Failures.messageAsSentence(refusals.values().iterator().next())));
    }
  }

  private void warnIfNewerNotFound(List<SnapshotName> notFound, SnapshotName choice) {
    List<String> newerKeys =
        notFound.stream()
            .filter(name -> SnapshotName.OLDEST_FIRST.compare(name, choice) > 0)
            .map(SnapshotName::key)
            .toList();
    if (!newerKeys.isEmpty()) {
      noteSink.accept(
          "Warning: Using %s, although S3 listed a newer snapshot, because the request for it got a 404: %s. It has just been deleted, or a gateway is failing. To check, run 'vault-snapshot list'."
              .formatted(choice.key(), InputProblems.joinFirstTen(newerKeys, ", ")));
    }
  }
}
