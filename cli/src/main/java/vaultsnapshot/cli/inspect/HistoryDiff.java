package vaultsnapshot.cli.inspect;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.inspect.DiffPrinter.Interval;
import vaultsnapshot.cli.selection.SnapshotDownloads;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;

/** Compares consecutive snapshots of a history, for {@code diff --since}. */
record HistoryDiff(CommandContext context, SnapshotHistory history, SnapshotComparer comparer) {

  /** The snapshots of a period. Unreadable ones, such as archived ones, can't be downloaded. */
  record Series(List<Entry> readableNewestFirst, List<Entry> unreadableEntries) {}

  /**
   * The changes in a series.
   *
   * @param intervals one for each pair of neighbors, oldest first
   * @param skippedEntries the unreadable snapshots, and then the damaged ones
   */
  record Result(List<Interval> intervals, List<Entry> skippedEntries, boolean foundDamage) {
    boolean hasNoChanges() {
      return intervals.stream().allMatch(interval -> interval.diff().items().isEmpty());
    }
  }

  /** Lists the snapshots taken since {@code start}, plus the preceding one as the baseline. */
  Series listSince(Instant start) throws IOException, InterruptedException {
    if (history.get(0).isEmpty()) {
      throw new ExplainedException(history.noSnapshotMessage(context));
    }
    history.requireOneCluster(/* position= */ 0);
    List<Entry> readableEntries = new ArrayList<>();
    List<Entry> unreadableEntries = new ArrayList<>();
    for (int position = 0; history.get(position).isPresent(); position++) {
      Entry entry = history.get(position).orElseThrow();
      // Skip pre-restore backups, as every selection of snapshots by time does.
      if (entry.isPreRestoreBackup()) {
        continue;
      }
      Optional<String> reason = history.whyNotReadable(entry);
      if (reason.isPresent()) {
        unreadableEntries.add(entry);
        context.inform(
            "Skipped %s, so changes may be missing. %s".formatted(entry.name(), reason.get()));
      } else {
        readableEntries.add(entry);
      }
      boolean isBaseline = entry.time().isBefore(start) && !history.isIgnorable(entry);
      if (isBaseline) {
        break;
      }
    }
    if (readableEntries.size() < 2) {
      throw new ExplainedException(
          "There are fewer than two snapshots to compare since %s. Use an earlier time, or compare with the running cluster: %s%s"
              .formatted(
                  start,
                  CommandRenderer.of(context).inline("diff", "newest"),
                  history.describeIgnoredSnapshots(context).map("\n"::concat).orElse("")));
    }
    return new Series(readableEntries, unreadableEntries);
  }

  /** Compares each snapshot with the next newer one that isn't damaged. */
  Result compare(Series series) throws IOException, InterruptedException {
    List<Entry> entries = series.readableNewestFirst();
    context.inform(TextKind.PROGRESS, DiffPrinter.downloadMessage(entries));
    List<Interval> intervals = new ArrayList<>();
    List<Entry> damagedEntries = new ArrayList<>();
    // At most two snapshots are open, the newer one first, because each takes disk space.
    Deque<SnapshotWithFile> openSnapshots = new ArrayDeque<>();
    try (SnapshotDownloads downloads = new SnapshotDownloads(context, history, entries)) {
      for (int i = 0; i < entries.size(); i++) {
        Entry entry = entries.get(i);
        context.showStep("Reading snapshot %d of %d.".formatted(i + 1, entries.size()));
        try {
          TemporarySnapshot file = downloads.fetch(entry);
          openSnapshots.addLast(
              openSnapshots.isEmpty()
                  ? comparer.openNewest(file)
                  : comparer.openPreceding(file, openSnapshots.getFirst().snapshot()));
        } catch (DamagedArchiveException damage) {
          context.inform("Skipped %s. %s".formatted(entry.name(), damage.getMessage()));
          damagedEntries.add(entry);
        }
        if (openSnapshots.size() == 2) {
          try (SnapshotWithFile newerSnapshot = openSnapshots.removeFirst()) {
            intervals.addFirst(comparer.compareNeighbors(openSnapshots.getFirst(), newerSnapshot));
          }
        }
      }
    } finally {
      for (SnapshotWithFile snapshot : openSnapshots) {
        snapshot.close();
      }
    }
    List<Entry> skippedEntries =
        Stream.concat(series.unreadableEntries().stream(), damagedEntries.stream()).toList();
    return new Result(intervals, skippedEntries, !damagedEntries.isEmpty());
  }
}
