package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evidence that a history holds two clusters' snapshots, so that the newest one says nothing about
 * the other cluster's backups. Unlike a drop of the Raft index, it also shows if one job has
 * stopped.
 */
public record SecondCluster(HistoryFile newest, HistoryFile ofOtherCluster) {
  /** Limits the requests. A stopped job is overlooked once the other has stored this many files. */
  private static final int MAX_FILES_TO_COMPARE = 1_000;

  public static Optional<SecondCluster> find(StoredHistory history)
      throws IOException, InterruptedException {
    Optional<HistoryFile> newest =
        history.timeline().findIncludingDuplicates(HistoryFile::isSelectableByTime);
    if (newest.isEmpty()) {
      return Optional.empty();
    }

    Optional<HistoryFile> other =
        NodeAddressMismatch.find(history.tierComparison(), newest.get())
            .map(NodeAddressMismatch::earlierSnapshot);
    if (other.isEmpty()) {
      other = findInParallelSeries(history, newest.get());
    }
    return other.map(file -> new SecondCluster(newest.get(), file));
  }

  /**
   * Looks for a series that overlaps the newest snapshot's in time, but shares no node with it. A
   * cluster whose nodes were replaced has new ones only after the old ones.
   */
  private static Optional<HistoryFile> findInParallelSeries(
      StoredHistory history, HistoryFile newest) throws IOException, InterruptedException {
    String ownName = seriesOf(newest.name());
    if (history.fileNames().stream().allMatch(name -> seriesOf(name).equals(ownName))) {
      return Optional.empty();
    }

    Map<String, List<HistoryFile>> newestFirstBySeries =
        history
            .timeline()
            .listIncludingDuplicates(newest::equals, Instant.MIN, MAX_FILES_TO_COMPARE)
            .stream()
            .filter(file -> file.isSelectableByTime() && !file.nodeAddresses().isEmpty())
            .collect(Collectors.groupingBy(file -> seriesOf(file.name())));
    List<HistoryFile> own = newestFirstBySeries.get(ownName);
    if (own == null) {
      return Optional.empty();
    }

    Set<String> ownNodes = nodesOf(own);
    return newestFirstBySeries.values().stream()
        .filter(series -> Collections.disjoint(nodesOf(series), ownNodes))
        .map(List::getFirst)
        .filter(last -> !last.takenAt().isBefore(own.getLast().takenAt()))
        .min(HistoryFile.NEWEST_FIRST);
  }

  /** The file names of a series differ only in their numbers, whichever folders they are in. */
  private static String seriesOf(String path) {
    return fileNameOf(path).replaceAll("\\d+", "0");
  }

  private static String fileNameOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static Set<String> nodesOf(List<HistoryFile> series) {
    return series.stream()
        .flatMap(file -> file.nodeAddresses().stream())
        .collect(Collectors.toSet());
  }

  /** Returns a history for each of the two clusters that a name or a tier folder can single out. */
  public List<HistoryLocation> narrowerHistories(HistoryLocation history) {
    return Stream.concat(
            narrow(history, newest, ofOtherCluster).stream(),
            narrow(history, ofOtherCluster, newest).stream())
        .toList();
  }

  private static Optional<HistoryLocation> narrow(
      HistoryLocation history, HistoryFile wanted, HistoryFile unwanted) {
    // The prefix ends before the first number, or it would leave out later snapshots. Only a
    // century stays long enough, and tells vault-2027 from vault-qa-2027.
    String prefix = fileNameOf(wanted.name()).replaceFirst("(?s)^(\\D*(20(?=\\d\\d))?).*", "$1");
    if (!fileNameOf(unwanted.name()).startsWith(prefix)) {
      return Optional.of(new HistoryLocation(history.folder(), prefix));
    }

    return SubfolderFilter.DATES_ONLY
        .skippedAncestorOf(wanted.name())
        .filter(tier -> !unwanted.name().startsWith(tier))
        .map(tier -> new HistoryLocation(history.folder() + tier, history.fileNamePrefix()));
  }
}
