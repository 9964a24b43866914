package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.recovery.history.HistoryFile;
import vaultsnapshot.recovery.snapshot.SnapshotOrigin;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * Chooses the snapshots in a history whose seal keys another snapshot's key is compared with, as
 * {@code EarlierKeys} does for this program's backups.
 */
record SealWitnesses(ExternalHistory history) {
  private static final List<Duration> DISTANCES = List.of(Duration.ZERO, Duration.ofDays(1));

  List<HistoryFile> of(String location) throws IOException, InterruptedException {
    OptionalInt position = history.positionOf(location);
    if (position.isEmpty()) {
      return List.of();
    }
    HistoryFile checked = history.timeline().get(position.getAsInt()).orElseThrow();
    return history.address().isInS3()
        ? storedEarlier(checked, position.getAsInt())
        : neighbors(position.getAsInt());
  }

  /** Goes by S3's times, because a forger can choose the time in an archive. */
  private List<HistoryFile> storedEarlier(HistoryFile checked, int start)
      throws IOException, InterruptedException {
    Set<HistoryFile> witnesses = new LinkedHashSet<>();
    for (Duration distance : DISTANCES) {
      Instant limit = checked.storedAt().minus(distance);
      Optional<HistoryFile> witness = lastStored(checked, limit);
      // The timeline reads files in the order of S3's times, so the first that qualifies is the
      // last one stored.
      for (int position = start + 1;
          witness.isEmpty() && history.timeline().get(position).isPresent();
          position++) {
        witness = lastStored(checked, limit);
      }
      witness.ifPresent(witnesses::add);
    }
    return List.copyOf(witnesses);
  }

  private Optional<HistoryFile> lastStored(HistoryFile checked, Instant limit) {
    // A snapshot's own copy can't confirm its key.
    List<HistoryFile> earlier =
        history.timeline().known().stream()
            .filter(file -> file.problem().isEmpty() && !file.storedAt().isAfter(limit))
            .filter(file -> !file.equals(checked) && !file.isCopyOf(checked))
            .toList();
    return earlier.stream()
        .max(Comparator.comparing(HistoryFile::storedAt).thenComparing(HistoryFile::time))
        .flatMap(last ->
            earlier.stream()
                .filter(file -> file.equals(last) || file.isCopyOf(last))
                .min(HistoryFile.NEWEST_FIRST));
  }

  private List<HistoryFile> neighbors(int position) throws IOException, InterruptedException {
    List<HistoryFile> neighbors = new ArrayList<>();
    for (int step : List.of(1, -1)) {
      for (int other = position + step;
          other >= 0 && history.timeline().get(other).isPresent();
          other += step) {
        HistoryFile file = history.timeline().get(other).orElseThrow();
        if (file.isSelectable()) {
          neighbors.add(file);
          break;
        }
      }
    }
    return neighbors;
  }

  Seal readSeal(HistoryFile witness) throws IOException, InterruptedException {
    try (InputStream archive =
        history.select(history.entryOf(witness)).openArchive(Deadlines.lookUp())) {
      return SnapshotOrigin.readBeginning(archive).seal();
    }
  }
}
