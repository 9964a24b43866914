package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import vaultsnapshot.core.catalog.BucketOverview;
import vaultsnapshot.recovery.history.SnapshotFolder.Listed;

/**
 * Checks whether a history's secondary folders may be another cluster's than its primary files. One
 * cluster's Raft index never drops.
 *
 * <p>Each index costs a request, so this samples each folder. The sample spans the folder's whole
 * period, because the answer must not depend on the time that a command asks for.
 */
final class SecondaryFolderCheck {
  /** How many of a folder's newest files are compared, and how many of the others. */
  private static final int SAMPLES = 12;

  private SecondaryFolderCheck() {}

  /** Returns whether the Raft index drops more often with the secondary folders than without. */
  static boolean addsIndexDrops(FolderContents contents, FileProbes probes)
      throws IOException, InterruptedException {
    Map<Boolean, List<Listed>> bySecondary =
        contents.files().stream()
            .filter(file -> !FileProbes.isTooSmall(file))
            .collect(Collectors.groupingBy(file -> Subfolders.isSecondary(file.name())));
    if (bySecondary.size() < 2) {
      return false;
    }
    List<Listed> sample = new ArrayList<>();
    bySecondary.values().stream()
        .flatMap(List::stream)
        .collect(Collectors.groupingBy(Series::of))
        .values()
        .forEach(series -> sample.addAll(sampleOf(series)));
    List<HistoryFile> all =
        probes.read(sample).stream()
            .filter(HistoryFile::isSelectable)
            .sorted(HistoryFile.NEWEST_FIRST)
            .toList();
    List<HistoryFile> primary = all.stream().filter(file -> !file.isSecondary()).toList();
    return !primary.isEmpty() && countDrops(all) > countDrops(primary);
  }

  /**
   * Files that are sampled together. Other names are kept apart, so that they can't crowd out the
   * snapshots.
   *
   * @param folderLetters the folder's path without its dates and times
   */
  private record Series(String folderLetters, boolean hasSnapshotNames) {
    static Series of(Listed file) {
      String folder = file.name().substring(0, file.name().lastIndexOf('/') + 1);
      return new Series(
          folder.replaceAll("\\P{L}", ""), BucketOverview.looksLikeSnapshot(file.name()));
    }
  }

  private static List<Listed> sampleOf(List<Listed> newestFirst) {
    int older = newestFirst.size() - SAMPLES;
    if (older <= SAMPLES) {
      return newestFirst;
    }
    return IntStream.concat(
            IntStream.range(0, SAMPLES),
            IntStream.rangeClosed(1, SAMPLES).map(step -> SAMPLES - 1 + step * older / SAMPLES))
        .mapToObj(newestFirst::get)
        .toList();
  }

  private static long countDrops(List<HistoryFile> newestFirst) {
    return IntStream.range(1, newestFirst.size())
        .filter(i -> newestFirst.get(i - 1).raftIndex() < newestFirst.get(i).raftIndex())
        .count();
  }
}
