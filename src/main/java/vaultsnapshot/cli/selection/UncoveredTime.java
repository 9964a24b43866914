package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;

/**
 * The gap between the time that the user asked for and the earlier snapshot that this time
 * selected. The snapshot lacks the changes in that gap. Such gaps are common, because users know
 * when something happened, but not when snapshots were taken.
 *
 * @param snapshotTime when the selected snapshot was taken
 * @param next the first snapshot after the requested time, if one exists yet
 */
public record UncoveredTime(Instant snapshotTime, Instant asked, Optional<Next> next) {
  /**
   * The first snapshot after the requested time.
   *
   * @param key the snapshot's S3 key
   */
  public record Next(String key, Instant time) {}

  /**
   * Returns the gap between the time in {@code argument} and the selected snapshot. Returns nothing
   * if the argument identifies exactly this snapshot: by its name, by the time in its name or in
   * the output of {@code list}, or by a date.
   */
  public static Optional<UncoveredTime> of(String argument, SelectedSnapshot selected)
      throws IOException, InterruptedException {
    Optional<Instant> asked = TimeConverter.timeOfDay(argument);
    if (asked.isEmpty() || !(selected instanceof SnapshotInBucket stored)) {
      return Optional.empty();
    }
    SnapshotName name = stored.name().orElseThrow();
    Instant takenAt = stored.takenAt().orElseThrow();
    if (!asked.get().isAfter(takenAt) || asked.get().equals(name.scheduledAt())) {
      return Optional.empty();
    }
    return Optional.of(
        new UncoveredTime(
            takenAt, asked.get(), findNext(stored.store().catalog(), name, asked.get())));
  }

  private static Optional<Next> findNext(
      SnapshotCatalog catalog, SnapshotName selected, Instant asked)
      throws IOException, InterruptedException {
    for (ListedSnapshot listed : catalog.list().reversed()) {
      SnapshotName name = listed.name();
      // Skip pre-restore backups, as selecting a snapshot by time does.
      if (!name.beforeRestore() && !name.scheduledAt().isBefore(selected.scheduledAt())) {
        Optional<Instant> takenAt =
            catalog.find(name).map(object -> ObjectMetadata.takenAt(name, object));
        if (takenAt.filter(asked::isBefore).isPresent()) {
          return Optional.of(new Next(name.key(), takenAt.get()));
        }
      }
    }
    return Optional.empty();
  }
}
