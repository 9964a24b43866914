package vaultsnapshot.recovery.history;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.history.SnapshotFolder.ListingEntry;

/**
 * Chooses the snapshots that a selected one is checked against, to detect that it may be from
 * another cluster. Tier folders such as {@code daily/} must neither stop nor slow down a run that
 * needs nothing from them. Sends no request.
 */
public final class TierFolders {
  private final List<ListingEntry> listing;
  private final Timeline timeline;
  private final FileClassifier classifier;
  private final Optional<TierClusterMismatch> mismatch;

  TierFolders(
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
   * Returns the timeline in which to look for a file's neighbors. For a file outside the tier
   * folders, it leaves those out, so its positions differ from the whole history's.
   */
  public Timeline neighborTimelineOf(HistoryFile file) {
    List<ListingEntry> outside =
        listing.stream().filter(each -> !SubfolderFilter.isInTierFolder(each.name())).toList();
    return file.isInTierFolder() || outside.size() == listing.size()
        ? timeline
        : new Timeline(outside, classifier, (_, _) -> {});
  }

  /**
   * For a snapshot in a tier folder, returns the one that would be selected if there were no tier
   * folders. It considers only the files that have been read so far, which always include {@link
   * TierClusterMismatch}'s sample.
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
