package vaultsnapshot.recovery.history;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.history.SnapshotFolder.ListingEntry;

/**
 * Compares a history's tier folders with the rest of it, because they may hold another cluster's
 * snapshots. Sends no request, so that they can't stop or slow a run that doesn't need them.
 */
public final class TierComparison {
  private final List<ListingEntry> listing;
  private final Timeline timeline;
  private final FileClassifier classifier;
  private final Optional<TierClusterMismatch> mismatch;

  TierComparison(
      List<ListingEntry> listing,
      Timeline timeline,
      FileClassifier classifier,
      Optional<TierClusterMismatch> mismatch) {
    this.listing = listing;
    this.timeline = timeline;
    this.classifier = classifier;
    this.mismatch = mismatch;
  }

  /** For a file in a tier folder, returns any evidence that it may be from another cluster. */
  public Optional<TierClusterMismatch> clusterMismatchFor(HistoryFile file) {
    return file.isInTierFolder() ? mismatch : Optional.empty();
  }

  /**
   * Returns the timeline in which to look for a file's neighbors. A file outside the tier folders
   * gets a timeline without them, whose positions differ from the whole history's.
   */
  public Timeline timelineToCompareWith(HistoryFile file) {
    List<ListingEntry> outside =
        listing.stream().filter(each -> !SubfolderFilter.isInTierFolder(each.name())).toList();
    return file.isInTierFolder() || outside.size() == listing.size()
        ? timeline
        : new Timeline(outside, classifier, /* progress= */ (_, _) -> {});
  }

  /**
   * For a snapshot in a tier folder, returns the one that would be selected without tier folders.
   * Considers only the files read so far. Listing a history already reads a sample of each folder.
   */
  Optional<HistoryFile> findChoiceOutsideTiers(HistoryFile chosen) {
    if (!chosen.isInTierFolder()) {
      return Optional.empty();
    }
    return classifier
        .filesClassifiedSoFar()
        .filter(file ->
            file.isSelectableByTime()
                && !file.isInTierFolder()
                && !file.takenAt().isAfter(chosen.takenAt()))
        .min(HistoryFile.NEWEST_FIRST);
  }
}
