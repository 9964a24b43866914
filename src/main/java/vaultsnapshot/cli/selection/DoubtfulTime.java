package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.event.EventReader;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;

/**
 * Detects an old snapshot that was copied to a newer name, by comparing its Raft index with the
 * previous snapshot's. Anyone who can write to the bucket can choose an object's name and metadata,
 * but not the Raft index in the archive, which the sealed checksums cover.
 */
public final class DoubtfulTime {
  /**
   * The most snapshots to examine when looking for the previous one, whose Raft index is compared
   * with the selected snapshot's. Each costs at most one S3 request.
   */
  private static final int MAX_CHECKED = 50;

  private record Previous(String key, Instant takenAt, long raftIndex) {}

  private DoubtfulTime() {}

  /**
   * Warns if the cluster's previous snapshot has a higher Raft index than the selected snapshot.
   * Reads only S3 metadata, and skips the check if S3 returns an error.
   *
   * @param raftIndex the Raft index in the selected snapshot's archive
   */
  public static void warn(CommandContext context, SelectedSnapshot selected, long raftIndex)
      throws InterruptedException {
    if (selected instanceof ExternalSnapshot inFolder) {
      warn(context, inFolder);
    }
    if (!(selected instanceof SnapshotInBucket stored) || !stored.isOurs()) {
      return;
    }
    SnapshotName name = stored.name().orElseThrow();
    Instant time = ObjectMetadata.takenAt(stored.version()).orElse(name.scheduledAt());
    Optional<Previous> previous;
    try {
      previous = findPrevious(stored.store().catalog(), time, stored.clusterId());
    } catch (BucketException failure) {
      // Skip the check: the user may have only s3:GetObject on this snapshot, which is all that
      // reading it requires.
      return;
    }
    if (previous.isPresent() && previous.get().raftIndex() > raftIndex) {
      context.warn(
          "Warning: The data in %s may be older than the snapshot's time. Its Raft index is %d, but the previous snapshot, %s, already had %d. Either the cluster was rebuilt in between, or someone copied an old snapshot to this name."
              .formatted(name.key(), raftIndex, previous.get().key(), previous.get().raftIndex()));
    }
  }

  private static void warn(CommandContext context, ExternalSnapshot selected)
      throws InterruptedException {
    try {
      OptionalInt position = selected.folder().positionOf(selected.location());
      if (position.isPresent()) {
        RaftIndexOrder.from(selected.folder(), position.getAsInt()).warn(context);
      }
    } catch (IOException unlisted) {
      // Skip the check, because reading a snapshot by name requires no listing.
    }
  }

  /**
   * Finds the cluster's last snapshot that was taken before {@code time}. Goes by the {@code
   * taken-at} metadata instead of the name, because an event that Lambda delivers late gives newer
   * data an older name.
   *
   * @param clusterId the cluster ID to look for; empty to accept any cluster, as for a snapshot
   *     that was copied without its metadata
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

  /**
   * Returns true if the S3 listing alone proves that the snapshot was taken before {@code time},
   * which saves the request for its metadata.
   */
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
