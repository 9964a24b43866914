package vaultsnapshot.catalog;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import vaultsnapshot.catalog.Retention.Stay;
import vaultsnapshot.config.RetentionDays;
import vaultsnapshot.s3.BucketObject;

/** Finds out until when the snapshots of a page stay, with the settings of the newest backup. */
final class KeptUntil {
  /** Any days show which snapshots are the newest ones. */
  private static final RetentionDays UNKNOWN = new RetentionDays(1, 1, 1, 1);

  private final Optional<RetentionDays> days;
  private final Map<SnapshotName, Stay> stays;
  private boolean changeFollows;

  /**
   * @param tier its tier or its tag; empty for the newest snapshots
   * @param end empty if it doesn't expire
   */
  record Reason(Optional<String> tier, Optional<Instant> end) {}

  /**
   * @param snapshots all snapshots of the cluster, newest first
   * @param newer the last snapshot of the previous page
   */
  KeptUntil(SnapshotCatalog catalog, List<ListedSnapshot> snapshots, Optional<ListedSnapshot> newer)
      throws IOException, InterruptedException {
    Optional<ListedSnapshot> newest =
        snapshots.stream().filter(listed -> !listed.name().manual()).findFirst();
    days =
        newest.isPresent()
            ? catalog.find(newest.get().name()).flatMap(ObjectMetadata::retentionDays)
            : Optional.empty();
    stays =
        Retention.of(snapshots, days.orElse(UNKNOWN)).stream()
            .collect(Collectors.toMap(Stay::name, Function.identity()));
    changeFollows =
        newer.isPresent()
            && catalog.find(newer.get().name()).filter(ObjectMetadata::afterChange).isPresent();
  }

  /** Finds the reason for the next older snapshot. */
  Reason find(ListedSnapshot listed, BucketObject stored, Optional<String> tag) {
    boolean atChange = changeFollows || ObjectMetadata.afterChange(stored);
    changeFollows = ObjectMetadata.afterChange(stored);
    Optional<Stay> superseded =
        Optional.ofNullable(stays.get(listed.name())).filter(stay -> stay.tier().isPresent());
    if (days.isEmpty() || superseded.isEmpty()) {
      return new Reason(tag.or(() -> superseded.map(_ -> "kept")), Optional.empty());
    }
    Stay stay = atChange ? superseded.get().atLeastLongest(days.get()) : superseded.get();
    Instant end =
        tag.map(value -> RetentionTag.end(value, listed.storedAt(), days.get())).orElse(stay.end());
    return new Reason(
        tag.or(() -> stay.tier().map(Tier::tagValue)),
        Optional.of(end).filter(Instant.MAX::isAfter));
  }
}
