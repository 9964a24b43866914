package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.history.SnapshotFolder.ListingEntry;

/**
 * Notices that a job has begun to compress or encrypt the backups in a tier folder. Such a
 * <i>packed</i> file usually causes only a warning there, because it may be an archive of older
 * snapshots, or another program's backup. But if it follows the tier's plain snapshots, skipping it
 * would pass off an outdated snapshot as the newest.
 */
record PackedBackups(List<ListingEntry> listing, Timeline timeline, FileClassifier classifier) {

  /** What is stored this soon after a snapshot may accompany it, as config.tar.gz does. */
  private static final Duration MAX_JOB_TIME = Duration.ofHours(1);

  /**
   * Returns the packed files that continue their tier's snapshots, and that no snapshot follows.
   */
  Set<HistoryFile> findNewerThanAllSnapshots() throws IOException, InterruptedException {
    Optional<HistoryFile> newest =
        timeline.findIncludingDuplicates(HistoryFile::isSelectableByTime);
    if (newest.isEmpty()) {
      return Set.of();
    }
    Map<String, List<HistoryFile>> packedByTier =
        timeline.filesReadSoFar().stream()
            .filter(file -> file.isInTierFolder() && file.mayBeCompressedOrEncrypted())
            .filter(file -> file.storedAt().isAfter(newest.get().takenAt()))
            .collect(Collectors.groupingBy(file -> tierOf(file.name())));

    Set<HistoryFile> backups = new HashSet<>();
    for (Map.Entry<String, List<HistoryFile>> tier : packedByTier.entrySet()) {
      Optional<HistoryFile> snapshot = findLastSnapshotIn(tier.getKey());
      if (snapshot.isPresent()) {
        tier.getValue().stream()
            .filter(file -> follows(file, snapshot.get()))
            .forEach(backups::add);
      }
    }
    return backups;
  }

  private static boolean follows(HistoryFile packed, HistoryFile snapshot) {
    return packed.storedAt().isAfter(snapshot.storedAt().plus(MAX_JOB_TIME))
        || NumberedSeries.withAnyExtension(snapshot).isSurelyLater(packed);
  }

  /** Reads one more file for each ending of a name, so that a packed tier isn't read in full. */
  private Optional<HistoryFile> findLastSnapshotIn(String tier)
      throws IOException, InterruptedException {
    Map<String, ListingEntry> lastByEnding = new HashMap<>();
    listing.stream()
        .filter(file -> tierOf(file.name()).equals(tier))
        .forEach(file -> lastByEnding.putIfAbsent(file.name().replaceFirst("(?s).*\\d", ""), file));
    return Stream.concat(
            timeline.filesReadSoFar().stream(),
            classifier.readCandidates(List.copyOf(lastByEnding.values())).stream())
        .filter(file -> file.isSelectableByTime() && tierOf(file.name()).equals(tier))
        .min(HistoryFile.NEWEST_FIRST);
  }

  /** Folders whose names have the same letters are one tier, as daily/2027/ and daily/2028/ are. */
  private static String tierOf(String name) {
    return name.substring(0, name.lastIndexOf('/') + 1).replaceAll("\\P{L}", "");
  }
}
