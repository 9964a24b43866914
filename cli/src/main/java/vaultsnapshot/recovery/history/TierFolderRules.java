package vaultsnapshot.recovery.history;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.history.SnapshotFolder.ListingEntry;

/**
 * Decides what a snapshot is compared with, so that tier folders such as {@code daily/} neither
 * stop nor slow down a run that needs nothing from them. Sends no request.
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

  /** Returns the history's tier conflict, if it has one and the file is in a tier folder. */
  public Optional<TierFolderConflict> conflictAffecting(HistoryFile file) {
    return file.isInTierFolder() ? conflict : Optional.empty();
  }

  /**
   * Returns a file and the snapshots to compare it with: the whole history for a file in a tier
   * folder, and otherwise only the files outside those folders, which have their own positions.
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
   * folders: the newest outside them that isn't newer. It knows only the files that any query has
   * read so far, which always include {@link TierFolderConflict}'s sample.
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
