package vaultsnapshot.recovery.history;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.history.SnapshotFolder.ListingEntry;

/**
 * Chooses the snapshots that a selected one is checked against, to detect that it may be from
 * another cluster. Tier folders such as {@code daily/} must neither stop nor slow down a run that
 * needs nothing from them. Sends no request.
 */
public final class TierFolderRules {
  private final List<ListingEntry> listing;
  private final Timeline timeline;
  private final FileClassifier classifier;
  private final Optional<TierFolderConflict> conflict;

  TierFolderRules(
      List<ListingEntry> listing,
      Timeline timeline,
      FileClassifier classifier,
      Optional<TierFolderConflict> conflict) {
    this.listing = listing;
    this.timeline = timeline;
    this.classifier = classifier;
    this.conflict = conflict;
  }

  /** For a file in a tier folder, returns any evidence that it may be from another cluster. */
  public Optional<TierFolderConflict> conflictAffecting(HistoryFile file) {
    return file.isInTierFolder() ? conflict : Optional.empty();
  }

  /**
   * Returns the timeline in which to look for a file's neighbors. For a file outside the tier
   * folders, it leaves those out, so its positions differ from the whole history's.
   */
  public Timeline comparisonTimelineFor(HistoryFile file) {
    List<ListingEntry> filesOutsideTierFolders =
        listing.stream().filter(each -> !SubfolderFilter.isInTierFolder(each.name())).toList();
    return file.isInTierFolder() || filesOutsideTierFolders.size() == listing.size()
        ? timeline
        : new Timeline(filesOutsideTierFolders, classifier, (_, _) -> {});
  }

  /**
   * For a snapshot in a tier folder, returns the one that would be selected if there were no tier
   * folders. It considers only the files that have been read so far, which always include {@link
   * TierFolderConflict}'s sample.
   */
  Optional<HistoryFile> findRunnerUpOutsideTiers(HistoryFile chosenSnapshot) {
    if (!chosenSnapshot.isInTierFolder()) {
      return Optional.empty();
    }
    return classifier
        .filesClassifiedSoFar()
        .filter(file ->
            file.isSelectableByTime()
                && !file.isInTierFolder()
                && !file.time().isAfter(chosenSnapshot.time()))
        .min(HistoryFile.NEWEST_FIRST);
  }
}
