package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.catalog.Retention.Stay;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.DeletedObject;

/**
 * Finds snapshots that were deleted before their days were over, and can still be brought back. It
 * ignores their tags, because a wrong tag is one way to delete a snapshot, also in the replica.
 */
public record EarlyDeletions(SnapshotCatalog catalog) {
  /** The template's default. It applies if no snapshot is left that has the settings. */
  private static final RetentionDays USUAL_DAYS = new RetentionDays(2, 14, 60, 400);

  /** Returns their keys, the oldest first. */
  public List<String> find() throws IOException, InterruptedException {
    Map<SnapshotName, Instant> deletedAt = new HashMap<>();
    List<ListedSnapshot> all = new ArrayList<>();
    for (DeletedObject object : catalog.bucket().listDeleted()) {
      Optional<SnapshotName> name =
          SnapshotName.parse(catalog.bucket().settings().cluster(), object.key());
      if (name.isPresent()) {
        deletedAt.put(name.get(), object.deletedAt());
        all.add(new ListedSnapshot(name.get(), object.storedAt(), 0, "", true));
      }
    }
    if (deletedAt.isEmpty()) {
      return List.of();
    }
    SnapshotListing folder = catalog.listFolder();
    all.addAll(folder.snapshots());
    List<String> early = new ArrayList<>();
    for (Stay stay : Retention.of(all, days(folder))) {
      Instant deleted = deletedAt.get(stay.name());
      if (deleted != null && deleted.isBefore(stay.end())) {
        early.add(stay.name().key());
      }
    }
    return early.stream().sorted().toList();
  }

  private RetentionDays days(SnapshotListing folder) throws IOException, InterruptedException {
    if (folder.snapshots().isEmpty()) {
      return USUAL_DAYS;
    }
    return catalog
        .find(folder.scheduled().getFirst().name())
        .flatMap(ObjectMetadata::retentionDays)
        .orElse(USUAL_DAYS);
  }
}
