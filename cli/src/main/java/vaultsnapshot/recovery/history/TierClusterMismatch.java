package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import vaultsnapshot.recovery.history.SnapshotFolder.ListingEntry;

/**
 * Evidence that a history's tier folders (such as {@code daily/}) hold another cluster's snapshots
 * than the rest of the history. One cluster's Raft index never decreases, so it is evidence if
 * including the tier folders' snapshots adds drops of the index.
 *
 * <p>Reading a Raft index costs a request, so only a sample of each folder is compared. The sample
 * spans the folder's whole period, because the answer must not depend on the time that a command
 * asks for.
 *
 * @param sample the compared snapshots from inside and outside the tier folders, newest first
 */
public record TierClusterMismatch(List<HistoryFile> sample) {
  /** How many of a group's newest files are sampled. As many of its older files are sampled too. */
  private static final int SAMPLE_SIZE = 12;

  /** How far a backup job's last snapshot may lag behind the newest, if the job still runs. */
  private static final Duration MAX_LAG_OF_RUNNING_JOB = Duration.ofDays(1);

  static Optional<TierClusterMismatch> find(ListedFiles listed, FileClassifier classifier)
      throws IOException, InterruptedException {
    Map<Boolean, List<ListingEntry>> filesByIsInTierFolder =
        listed.files().stream()
            .filter(file -> !FileClassifier.isSmallAndNotNamedLikeSnapshot(file))
            .collect(Collectors.groupingBy(file -> SubfolderFilter.isInTierFolder(file.name())));
    boolean hasFilesInsideAndOutside = filesByIsInTierFolder.size() == 2;
    if (!hasFilesInsideAndOutside) {
      return Optional.empty();
    }
    List<ListingEntry> filesToRead = new ArrayList<>();
    filesByIsInTierFolder.values().stream()
        .flatMap(List::stream)
        .collect(Collectors.groupingBy(SampleGroup::of))
        .values()
        .forEach(group -> filesToRead.addAll(sampleOf(group)));
    List<HistoryFile> sample =
        classifier.readCandidates(filesToRead).stream()
            .filter(HistoryFile::isSelectableByTime)
            .sorted(HistoryFile.NEWEST_FIRST)
            .toList();
    List<HistoryFile> outside = sample.stream().filter(file -> !file.isInTierFolder()).toList();
    boolean tierFoldersAddDrops = !outside.isEmpty() && countDrops(sample) > countDrops(outside);
    return tierFoldersAddDrops ? Optional.of(new TierClusterMismatch(sample)) : Optional.empty();
  }

  /** True if a job still stores snapshots outside the tiers. An old snapshot there isn't enough. */
  boolean shouldSkipTierFolders() {
    HistoryFile newest = sample.getFirst();
    return sample.stream()
        .filter(file -> !file.isInTierFolder())
        .anyMatch(file -> !file.takenAt().plus(MAX_LAG_OF_RUNNING_JOB).isBefore(newest.takenAt()));
  }

  /** Returns the newest drop of the Raft index in the sample. A mismatch always has one. */
  public RaftIndexDrop newestDrop() {
    return RaftIndexDrop.findAll(sample).getFirst();
  }

  /**
   * The key by which files are grouped for sampling. Files that aren't named like snapshots form
   * their own group, so that they can't crowd the snapshots out of the sample.
   *
   * @param undatedFolder the letters in the folder's path, which leaves out its dates and times
   */
  private record SampleGroup(String undatedFolder, boolean isNamedLikeSnapshot) {
    static SampleGroup of(ListingEntry file) {
      String folder = file.name().substring(0, file.name().lastIndexOf('/') + 1);
      return new SampleGroup(
          folder.replaceAll("\\P{L}", ""), BucketOverview.isNamedLikeSnapshot(file.name()));
    }
  }

  /** Returns a group's newest files, and older ones at even steps up to the oldest. */
  private static List<ListingEntry> sampleOf(List<ListingEntry> newestFirst) {
    int olderCount = newestFirst.size() - SAMPLE_SIZE;
    if (olderCount <= SAMPLE_SIZE) {
      return newestFirst;
    }
    IntStream newestPositions = IntStream.range(0, SAMPLE_SIZE);
    IntStream olderPositions =
        IntStream.rangeClosed(1, SAMPLE_SIZE)
            .map(step -> SAMPLE_SIZE - 1 + step * olderCount / SAMPLE_SIZE);
    return IntStream.concat(newestPositions, olderPositions).mapToObj(newestFirst::get).toList();
  }

  private static int countDrops(List<HistoryFile> newestFirst) {
    return RaftIndexDrop.findAll(newestFirst).size();
  }
}
