package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * The gap between the time that the user asked for and the earlier snapshot that this time
 * selected. The snapshot lacks the changes in that gap. Such gaps are common, because users know
 * when something happened, but not when snapshots were taken.
 *
 * @param nextSnapshot the first snapshot after the requested time, if one exists yet
 */
public record SnapshotGap(
    Instant snapshotTime, Instant requestedTime, Optional<NextSnapshot> nextSnapshot) {
  /** {@code name} is the argument that selects the snapshot. */
  public record NextSnapshot(String name, Instant time) {}

  /**
   * Returns the gap between the time in {@code argument} and the selected snapshot. Returns nothing
   * if the argument identifies exactly this snapshot: by its name, by the time in its name or in
   * the output of {@code list}, or by a date.
   */
  public static Optional<SnapshotGap> of(String argument, SelectedSnapshot selected)
      throws IOException, InterruptedException {
    Optional<Instant> requested = TimeConverter.parseDateTime(argument);
    if (requested.isEmpty() || selected.history().isEmpty()) {
      return Optional.empty();
    }
    boolean isLater = requested.get().isAfter(selected.takenAt().orElseThrow());
    return isLater ? Optional.of(upTo(requested.get(), selected)) : Optional.empty();
  }

  /**
   * Returns the gap up to a time, for a snapshot that this time selected from its history. If that
   * backup ran after the time in its name, it can be its own next snapshot.
   */
  public static SnapshotGap upTo(Instant requested, SelectedSnapshot selected)
      throws IOException, InterruptedException {
    SnapshotHistory history = selected.history().orElseThrow();
    Instant listedTime =
        history
            .timeOf(selected.location())
            .orElseThrow(() ->
                new ExplainedException(
                    selected.location()
                        + " was deleted while this command ran. Run the command again."));
    return new SnapshotGap(
        selected.takenAt().orElseThrow(), requested, findNext(history, listedTime, requested));
  }

  private static Optional<NextSnapshot> findNext(
      SnapshotHistory history, Instant listedTime, Instant requestedTime)
      throws IOException, InterruptedException {
    for (SnapshotHistory.Entry entry : history.entriesSince(listedTime).reversed()) {
      // Skip pre-restore backups, as selecting a snapshot by time does.
      if (!entry.isPreRestoreBackup()) {
        Optional<Instant> takenAt = history.takenAt(entry);
        if (takenAt.isPresent() && takenAt.get().isAfter(requestedTime)) {
          return Optional.of(new NextSnapshot(entry.name(), takenAt.get()));
        }
      }
    }
    return Optional.empty();
  }
}
