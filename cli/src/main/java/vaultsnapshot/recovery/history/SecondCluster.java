package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evidence that a history holds two clusters' snapshots, so that the newest one says nothing about
 * the other cluster's backups. Unlike a drop of the Raft index, it also shows if one job has
 * stopped.
 *
 * @param ofOtherClusters the last file of each series from other nodes, newest first; never empty
 */
public record SecondCluster(HistoryFile newest, List<HistoryFile> ofOtherClusters) {
  /** Limits the requests. A stopped job is overlooked once the other has stored this many files. */
  private static final int MAX_FILES_TO_COMPARE = 1_000;

  /**
   * The prefix ends before the first number, or it would leave out later snapshots. Only a century
   * stays long enough, and tells vault-2027 from vault-qa-2027.
   */
  private static final Pattern LASTING_PREFIX =
      Pattern.compile("(?s)^(?<prefix>\\D*(?<century>20(?=\\d\\d))?).*");

  public static Optional<SecondCluster> find(StoredHistory history)
      throws IOException, InterruptedException {
    Optional<HistoryFile> newest =
        history.timeline().findIncludingDuplicates(HistoryFile::isSelectableByTime);
    if (newest.isEmpty()) {
      return Optional.empty();
    }

    Optional<NodeAddressMismatch> mismatch =
        NodeAddressMismatch.find(history.tierComparison(), newest.get());
    List<HistoryFile> others =
        mismatch.isPresent()
            ? List.of(mismatch.get().earlierSnapshot())
            : findInParallelSeries(history, newest.get());
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(new SecondCluster(newest.get(), others));
  }

  /**
   * Looks for series that overlap the newest snapshot's in time, but share no node with it. A
   * cluster whose nodes were replaced has new ones only after the old ones.
   */
  private static List<HistoryFile> findInParallelSeries(StoredHistory history, HistoryFile newest)
      throws IOException, InterruptedException {
    String ownName = seriesOf(newest.name());
    boolean hasOneSeries =
        history.fileNames().stream().allMatch(name -> seriesOf(name).equals(ownName));
    if (hasOneSeries) {
      return List.of();
    }

    Map<String, List<HistoryFile>> newestFirstBySeries = readSeries(history, newest);
    List<HistoryFile> own = newestFirstBySeries.get(ownName);
    if (own == null) {
      return List.of();
    }

    Set<String> ownNodes = nodesOf(own);
    Instant ownStart = own.getLast().takenAt();
    return newestFirstBySeries.values().stream()
        .filter(series -> Collections.disjoint(nodesOf(series), ownNodes))
        .map(List::getFirst)
        .filter(newestOfSeries -> !newestOfSeries.takenAt().isBefore(ownStart))
        .sorted(HistoryFile.NEWEST_FIRST)
        .toList();
  }

  private static Map<String, List<HistoryFile>> readSeries(
      StoredHistory history, HistoryFile newest) throws IOException, InterruptedException {
    return history
        .timeline()
        .listIncludingDuplicates(newest::equals, Instant.MIN, MAX_FILES_TO_COMPARE)
        .stream()
        .filter(file -> file.isSelectableByTime() && !file.nodeAddresses().isEmpty())
        .collect(Collectors.groupingBy(file -> seriesOf(file.name())));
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

  /**
   * Returns a history for each series, or none unless a name or a tier folder singles out each. A
   * user who followed only some suggestions would leave a cluster's backups unchecked.
   */
  public List<HistoryLocation> narrowerHistories(HistoryLocation history) {
    List<Optional<HistoryLocation>> histories =
        lastFiles().map(wanted -> singleOut(history, wanted)).toList();
    return histories.stream().allMatch(Optional::isPresent)
        ? histories.stream().flatMap(Optional::stream).distinct().toList()
        : List.of();
  }

  private Stream<HistoryFile> lastFiles() {
    return Stream.concat(Stream.of(newest), ofOtherClusters.stream());
  }

  private Optional<HistoryLocation> singleOut(HistoryLocation history, HistoryFile wanted) {
    List<HistoryFile> fromOtherNodes =
        lastFiles()
            .filter(file -> Collections.disjoint(file.nodeAddresses(), wanted.nodeAddresses()))
            .toList();
    return narrowByName(history, wanted, fromOtherNodes)
        .or(() -> narrowByTier(history, wanted, fromOtherNodes));
  }

  private static Optional<HistoryLocation> narrowByName(
      HistoryLocation history, HistoryFile wanted, List<HistoryFile> unwanted) {
    String prefix = LASTING_PREFIX.matcher(fileNameOf(wanted.name())).replaceFirst("${prefix}");
    return unwanted.stream().noneMatch(file -> fileNameOf(file.name()).startsWith(prefix))
        ? Optional.of(new HistoryLocation(history.folder(), prefix))
        : Optional.empty();
  }

  private static Optional<HistoryLocation> narrowByTier(
      HistoryLocation history, HistoryFile wanted, List<HistoryFile> unwanted) {
    return SubfolderFilter.DATES_ONLY
        .skippedAncestorOf(wanted.name())
        .filter(tier -> unwanted.stream().noneMatch(file -> file.name().startsWith(tier)))
        .map(tier -> new HistoryLocation(history.folder() + tier, history.fileNamePrefix()));
  }
}
