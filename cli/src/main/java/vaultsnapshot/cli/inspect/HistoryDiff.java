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
import vaultsnapshot.cli.selection.SnapshotDownloads;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;

/** Compares consecutive snapshots of a history, for {@code diff --since}. */
record HistoryDiff(CommandContext context, SnapshotHistory history, DiffReader reader) {

  /** The snapshots of a period. Unreadable ones, such as archived ones, can't be downloaded. */
  record Series(List<Entry> readableNewestFirst, List<Entry> unreadableEntries) {}

  /**
   * The changes in a series: one comparison for each pair of consecutive snapshots, oldest first.
   * The skipped entries are the unreadable snapshots, and then the damaged ones.
   */
  record Result(List<Comparison> comparisons, List<Entry> skippedEntries, boolean foundDamage) {
    boolean hasNoChanges() {
      return comparisons.stream().allMatch(comparison -> comparison.diff().items().isEmpty());
    }
  }

  /** Lists the snapshots taken since {@code start}, plus the preceding one as the baseline. */
  Series listSince(Instant start) throws IOException, InterruptedException {
    if (history.nthNewest(0).isEmpty()) {
      throw new ExplainedException(history.noSnapshotMessage(context));
    }
    history.requireOneClusterFrom(/* position= */ 0);
    List<Entry> readable = new ArrayList<>();
    List<Entry> unreadableEntries = new ArrayList<>();
    for (int position = 0; history.nthNewest(position).isPresent(); position++) {
      Entry entry = history.nthNewest(position).orElseThrow();
      // Skip pre-restore backups, as every selection of snapshots by time does.
      if (entry.isPreRestoreBackup()) {
        continue;
      }
      Optional<String> reason = history.whyNotReadable(entry);
      if (reason.isPresent()) {
        unreadableEntries.add(entry);
        context.printStderr(
            "Skipped %s, so changes may be missing. %s".formatted(entry.name(), reason.get()));
      } else {
        readable.add(entry);
      }
      // An unreadable file in a folder such as daily/ may be just a copy, so look further back.
      boolean isBaseline = entry.time().isBefore(start) && !history.isTierFileWithProblem(entry);
      if (isBaseline) {
        break;
      }
    }
    if (readable.size() < 2) {
      throw new ExplainedException(
          "There are fewer than two snapshots to compare since %s. Use an earlier time, or compare with the running cluster: %s%s"
              .formatted(
                  start,
                  CommandRenderer.of(context).inline("diff", "newest"),
                  history.externalHistoryHint(context).map("\n"::concat).orElse("")));
    }
    return new Series(readable, unreadableEntries);
  }

  /** Compares each snapshot with the next newer one that isn't damaged. */
  Result compare(Series series) throws IOException, InterruptedException {
    List<Entry> entries = series.readableNewestFirst();
    context.printStderr(TextKind.PROGRESS, HistoryPrinter.downloadMessage(entries));
    List<Comparison> comparisons = new ArrayList<>();
    List<Entry> damaged = new ArrayList<>();
    // At most two snapshots are open, the newer one first, because each takes disk space.
    Deque<SnapshotWithFile> open = new ArrayDeque<>();
    try (SnapshotDownloads downloads = new SnapshotDownloads(context, history, entries)) {
      for (int i = 0; i < entries.size(); i++) {
        Entry entry = entries.get(i);
        context.showProgress("Reading snapshot %d of %d.".formatted(i + 1, entries.size()));
        try {
          UnpackedSnapshot file = downloads.fetch(entry);
          open.addLast(
              open.isEmpty()
                  ? reader.openNewest(file)
                  : reader.openPreceding(file, open.getFirst().snapshot()));
        } catch (DamagedArchiveException damage) {
          context.printStderr("Skipped %s. %s".formatted(entry.name(), damage.getMessage()));
          damaged.add(entry);
        }
        if (open.size() == 2) {
          try (SnapshotWithFile newer = open.removeFirst()) {
            comparisons.addFirst(reader.compareConsecutive(open.getFirst(), newer));
          }
        }
      }
    } finally {
      for (SnapshotWithFile snapshot : open) {
        snapshot.close();
      }
    }
    List<Entry> skippedEntries =
        Stream.concat(series.unreadableEntries().stream(), damaged.stream()).toList();
    return new Result(comparisons, skippedEntries, !damaged.isEmpty());
  }
}
