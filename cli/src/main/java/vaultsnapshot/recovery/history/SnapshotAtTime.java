package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The newest snapshot up to a requested time, with the files that the user may have wanted instead.
 *
 * @param skippedFiles the files that were skipped because they have no usable time, but that may
 *     match the requested time better. The most recently stored comes first
 * @param possiblyNewerFiles the skipped files that may hold newer data, and so stop a command that
 *     must not fall back to an older snapshot. The others cause only a warning
 */
public record SnapshotAtTime(
    HistoryFile snapshot, List<HistoryFile> skippedFiles, List<HistoryFile> possiblyNewerFiles) {
  /** How long after a snapshot's time a backup job may still be storing it. */
  private static final Duration MAX_UPLOAD_TIME = Duration.ofHours(1);

  /**
   * Finds the skipped files among those that the timeline has read. Call this right after choosing
   * the snapshot, which reads every file stored since its time. Reading older files first can
   * change the result.
   *
   * @param chosen the newest snapshot up to the requested time, from the history's timeline
   */
  public static SnapshotAtTime of(StoredHistory history, HistoryFile chosen, Instant cutoff)
      throws IOException, InterruptedException {
    List<HistoryFile> files = history.timeline().filesReadSoFar();
    List<HistoryFile> chosenAndCopies =
        files.stream().filter(file -> hasSameTimeAndIndex(file, chosen)).toList();
    // Runners-up may have been stored before the chosen file. mayMatchBetter() has an example.
    List<HistoryFile> runnersUp = new ArrayList<>(chosenAndCopies);
    runnersUp.removeIf(file -> file.sizeBytes() >= chosen.sizeBytes());
    history.tierComparison().findChoiceOutsideTiers(chosen).ifPresent(runnersUp::add);

    // Any higher number in a name is enough for a warning. Stopping a command needs more evidence:
    // that the numbers rise with time, and aren't reused.
    List<NumberedSeries> allSeries = chosenAndCopies.stream().map(NumberedSeries::new).toList();
    List<NumberedSeries> risingSeries =
        allSeries.stream().filter(series -> series.risesWithTime(files)).toList();
    Predicate<HistoryFile> hasHigherNumber =
        file -> allSeries.stream().anyMatch(series -> series.hasHigherNumber(file));
    Predicate<HistoryFile> isSurelyLater =
        file -> risingSeries.stream().anyMatch(series -> series.isSurelyLater(file));

    List<HistoryFile> skipped =
        files.stream()
            .filter(file -> file.problem().isPresent() && !file.isPreRestoreBackup())
            .filter(file -> mayMatchBetter(file, chosen, runnersUp, hasHigherNumber, cutoff))
            .sorted(Comparator.comparing(HistoryFile::storedAt).reversed())
            .toList();
    List<HistoryFile> possiblyNewerFiles =
        skipped.stream()
            .filter(SnapshotAtTime::mayStopCommand)
            .filter(history.warningOnlyProblems().negate())
            .filter(file -> mayMatchBetter(file, chosen, runnersUp, isSurelyLater, cutoff))
            .toList();
    return new SnapshotAtTime(chosen, skipped, possiblyNewerFiles);
  }

  /**
   * Returns whether a file without a usable time may match better than the chosen snapshot. Such a
   * file is judged by when it was stored, but the chosen file may be a late copy:
   *
   * <pre>
   * a.snap        taken 01:00, stored 01:01   runner-up
   * b.snap        unreadable,  stored 02:01   perhaps the backup of 02:00
   * daily/a.snap  taken 01:00, stored 06:00   chosen, because it is larger than a.snap
   * </pre>
   *
   * <p>For 03:00, b.snap may match better. It was stored before the chosen file, so only the
   * runner-up shows that.
   *
   * @param runnersUp the chosen file's smaller copies, and the best match outside the tier folders
   * @param continuesSeries whether a name has a higher number than the chosen file or a copy, as in
   *     8.snap after 7.snap. Storage times mislead if files were copied in bulk or to latest.snap
   */
  private static boolean mayMatchBetter(
      HistoryFile file,
      HistoryFile chosen,
      List<HistoryFile> runnersUp,
      Predicate<HistoryFile> continuesSeries,
      Instant cutoff) {
    if (file.state() == HistoryFile.State.MISDATED) {
      return true; // Its real time is unknown, so it could be any.
    }
    // Nothing matches better than the snapshot's exact time, which 'diff --since' prints.
    if (chosen.takenAt().truncatedTo(ChronoUnit.SECONDS).equals(cutoff)) {
      return false;
    }
    if (mayHaveBeenTakenBetween(file, chosen, cutoff)) {
      return true;
    }

    boolean mayFollowRunnerUp =
        runnersUp.stream().anyMatch(runnerUp -> mayHaveBeenTakenBetween(file, runnerUp, cutoff));
    boolean mayContinueSeries = mayHaveBeenTakenBy(file, cutoff) && continuesSeries.test(file);
    return file.storedAt().isAfter(chosen.takenAt()) && (mayFollowRunnerUp || mayContinueSeries);
  }

  /** Unlike {@link HistoryFile#isSameSnapshotAs}, also finds copies outside the tier folders. */
  private static boolean hasSameTimeAndIndex(HistoryFile file, HistoryFile chosen) {
    return file.takenAt().equals(chosen.takenAt()) && file.raftIndex() == chosen.raftIndex();
  }

  private static boolean mayHaveBeenTakenBetween(
      HistoryFile file, HistoryFile snapshot, Instant cutoff) {
    // The file has only a storage time. An equal one counts as later: S3 has only whole seconds.
    return !file.storedAt().isBefore(snapshot.storedAt()) && mayHaveBeenTakenBy(file, cutoff);
  }

  private static boolean mayHaveBeenTakenBy(HistoryFile file, Instant cutoff) {
    return !file.storedAt().minus(MAX_UPLOAD_TIME).isAfter(cutoff);
  }

  /** An empty file has no data. A misdated one fits any time, so it would stop every run. */
  private static boolean mayStopCommand(HistoryFile skipped) {
    return skipped.state() != HistoryFile.State.EMPTY
        && skipped.state() != HistoryFile.State.MISDATED;
  }
}
