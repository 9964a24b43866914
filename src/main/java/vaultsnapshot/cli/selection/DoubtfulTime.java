package vaultsnapshot.cli.selection;

import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.EventReader;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;

/**
 * Notices an old snapshot under a newer name. Whoever writes to the bucket chooses an object's name
 * and metadata, but the sealed checksums cover the Raft index in the archive.
 */
public final class DoubtfulTime {
  /** Each snapshot needs one request to S3. */
  private static final int MAX_CHECKED = 50;

  private record Previous(String key, Instant takenAt, long raftIndex) {}

  private DoubtfulTime() {}

  /**
   * Warns if the cluster's previous snapshot has later data. Reads only metadata, and never fails.
   *
   * @param raftIndex the one in the archive
   */
  public static void warn(CommandContext context, SelectedSnapshot selected, long raftIndex)
      throws InterruptedException {
    if (!(selected instanceof SnapshotInBucket stored) || !stored.isOurs()) {
      return;
    }
    SnapshotName name = stored.name().orElseThrow();
    Instant time = ObjectMetadata.takenAt(stored.version()).orElse(name.scheduledAt());
    Optional<Previous> previous;
    try {
      previous = findPrevious(stored.store().catalog(), time, stored.clusterId());
    } catch (BucketException failure) {
      // Reading one snapshot requires only s3:GetObject on its key.
      return;
    }
    if (previous.isPresent() && previous.get().raftIndex() > raftIndex) {
      context.warn(
          "Warning: The data in %s may be older than the snapshot's time. Its Raft index is %d, but the previous snapshot, %s, already had %d. Either the cluster was rebuilt in between, or someone copied an old snapshot to this name."
              .formatted(name.key(), raftIndex, previous.get().key(), previous.get().raftIndex()));
    }
  }

  /**
   * Goes by {@code taken-at}, because a late event gives newer data an older name.
   *
   * @param clusterId a copy without metadata has none, and then belongs to any cluster
   */
  private static Optional<Previous> findPrevious(
      SnapshotCatalog catalog, Instant time, Optional<String> clusterId)
      throws BucketException, InterruptedException {
    Optional<Previous> previous = Optional.empty();
    Instant latest = Instant.MIN;
    for (ListedSnapshot listed :
        catalog.list().stream()
            .filter(each -> each.name().scheduledAt().isBefore(time))
            .limit(MAX_CHECKED)
            .toList()) {
      if (wasTakenBefore(listed, latest)) {
        continue;
      }
      Optional<Previous> candidate =
          catalog
              .find(listed.name())
              .filter(object -> clusterId.isEmpty() || clusterId.equals(object.clusterId()))
              .flatMap(DoubtfulTime::read)
              .filter(found -> found.takenAt().isBefore(time));
      if (candidate.isPresent() && candidate.get().takenAt().isAfter(latest)) {
        previous = candidate;
        latest = candidate.get().takenAt();
      }
    }
    return previous;
  }

  /** Returns true if the listing alone shows it, which saves a request. */
  private static boolean wasTakenBefore(ListedSnapshot listed, Instant time) {
    return listed.storedAt().plus(EventReader.FUTURE_TOLERANCE).isBefore(time)
        || listed.name().scheduledAt().plus(EventReader.MAX_DELAY).isBefore(time);
  }

  private static Optional<Previous> read(BucketObject object) {
    return ObjectMetadata.takenAt(object)
        .flatMap(time ->
            ObjectMetadata.number(object, ObjectMetadata.APPLIED_INDEX)
                .map(index -> new Previous(object.key(), time, index)));
  }
}
