package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import vaultsnapshot.core.catalog.Retention.Stay;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.tasks.Task;

/**
 * The snapshots whose retention period has expired. Most get a tag that lets S3 delete them at the
 * next midnight, but some are kept longer.
 */
public record DueSnapshots(SnapshotCatalog catalog, SnapshotListing folder, RetentionDays days) {
  /** S3 can take two extra days to apply a lifecycle rule. */
  public static final Duration MAX_DELAY = Duration.ofDays(3);

  /**
   * Returns the retention periods to apply. A shorter period applies only if the function already
   * had it a day ago, which leaves time to correct a mistake.
   *
   * @return empty if the settings of today or a day ago are unknown
   */
  public static Optional<RetentionDays> days(
      SnapshotCatalog catalog, SnapshotListing folder, Instant now)
      throws IOException, InterruptedException {
    Optional<RetentionDays> today = catalog.bucket().settings().retentionDays();
    Instant dayAgo = now.minus(Duration.ofDays(1));
    // CLI snapshots record no retention settings, so fall back to scheduled ones. Those aren't
    // tried first, because the schedule may have stopped long ago.
    for (List<ListedSnapshot> kind : List.of(folder.snapshots(), folder.scheduled())) {
      Optional<ListedSnapshot> old =
          kind.stream().filter(each -> !each.storedAt().isAfter(dayAgo)).findFirst();
      if (today.isPresent() && old.isPresent()) {
        Optional<RetentionDays> then =
            catalog.find(old.get().name()).flatMap(ObjectMetadata::retentionDays);
        if (then.isPresent()) {
          return then.map(today.get()::orLonger);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the snapshots whose retention period has expired by this time, most recently expired
   * first.
   */
  public List<Stay> at(Instant time) {
    return Retention.of(folder.snapshots(), days).stream()
        .filter(stay -> !stay.end().isAfter(time))
        .sorted(Comparator.comparing(Stay::end).reversed())
        .toList();
  }

  /**
   * Returns when a backup may tag a snapshot for expiration. An existing tag or an adjacent cluster
   * change can extend the retention period. Costs up to three S3 requests. If a snapshot can't be
   * read, the longest period applies, because a failed read must never shorten retention.
   */
  public Instant end(Stay stay, Optional<String> tag) throws IOException, InterruptedException {
    return knownEnd(stay, tag).orElse(stay.atLeastLongest(days).end());
  }

  /** Like {@link #end}, but returns nothing if it depends on a snapshot that can't be read. */
  public Optional<Instant> knownEnd(Stay stay, Optional<String> tag)
      throws IOException, InterruptedException {
    Instant storedAt = stay.snapshot().storedAt();
    Stay kept =
        tag.map(value -> stay.atLeast(RetentionTag.end(value, storedAt, days))).orElse(stay);
    Instant longest = kept.atLeastLongest(days).end();
    return longest.isAfter(kept.end())
        ? isAtClusterChange(stay.snapshot()).map(atChange -> atChange ? longest : kept.end())
        : Optional.of(kept.end());
  }

  /**
   * Returns whether a snapshot is the last one before a change of the cluster, or the first one
   * after it. Returns nothing if the snapshot or a neighbor is gone or can't be read.
   */
  private Optional<Boolean> isAtClusterChange(ListedSnapshot snapshot)
      throws IOException, InterruptedException {
    List<ListedSnapshot> newestFirst = folder.snapshots();
    int index = newestFirst.indexOf(snapshot);
    List<BucketObject> oldestFirst = new ArrayList<>();
    for (int i = Math.min(index + 1, newestFirst.size() - 1); i >= index - 1; i--) {
      SnapshotName name = newestFirst.get(i).name();
      // S3 refuses if the KMS key is disabled, for example.
      Optional<BucketObject> stored =
          Task.unlessRefused(() -> catalog.find(name)).flatMap(found -> found);
      if (stored.isEmpty()) {
        return Optional.empty();
      }
      oldestFirst.add(stored.get());
    }
    // Ignore the older neighbor's cluster-change metadata, which refers to the snapshot before that
    // neighbor.
    return Optional.of(
        oldestFirst.reversed().stream().limit(2).anyMatch(ObjectMetadata::afterChange)
            || IntStream.range(1, oldestFirst.size())
                .anyMatch(
                    i -> ObjectMetadata.showChange(oldestFirst.get(i - 1), oldestFirst.get(i))));
  }
}
