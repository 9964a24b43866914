package vaultsnapshot.cli.inspect;

import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import vaultsnapshot.cli.plan.text.IntervalSummary;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/** The terminal table of {@code diff --since}. It hides intervals known to be unchanged. */
final class HistoryTable {
  private static final int TIMES_WIDTH = 2 * "2026-12-24T09:23:00Z  ".length();

  private final TextTable table = new TextTable().addRow("FROM", "UNTIL", "CHANGES");
  private final Layout layout;
  private int shownCount;
  private int hiddenCount;

  private HistoryTable(Layout layout) {
    this.layout = layout;
  }

  /** Renders the intervals, oldest first, each with its {@code details} at the end. */
  static String render(
      Layout layout,
      List<Comparison> comparisons,
      List<Instant> unreadableTimes,
      Function<SnapshotDiff, String> details) {
    HistoryTable historyTable = new HistoryTable(layout);
    if (comparisons.isEmpty()) {
      return "No two snapshots could be compared.";
    }
    NavigableSet<Instant> unreadable = new TreeSet<>(unreadableTimes);
    Instant start = comparisons.getFirst().intervalStart();
    Instant end = comparisons.getLast().intervalEnd();
    if (!unreadable.headSet(start).isEmpty()) {
      IntervalSummary summary = IntervalSummary.ofUnreadable(unreadable.headSet(start).size());
      historyTable.addOrHide(unreadable.first(), start, summary, /* details= */ "");
    }
    for (Comparison comparison : comparisons) {
      long unreadableCount =
          unreadable.tailSet(comparison.intervalStart()).stream()
              .takeWhile(comparison.intervalEnd()::isAfter)
              .count();
      historyTable.addOrHide(
          comparison.intervalStart(),
          comparison.intervalEnd(),
          IntervalSummary.of(comparison.diff(), (int) unreadableCount),
          details.apply(comparison.diff()));
    }
    if (!unreadable.tailSet(end).isEmpty()) {
      IntervalSummary summary = IntervalSummary.ofUnreadable(unreadable.tailSet(end).size());
      historyTable.addOrHide(end, unreadable.last(), summary, /* details= */ "");
    }
    return historyTable.text();
  }

  private void addOrHide(Instant from, Instant until, IntervalSummary summary, String details) {
    if (summary.isCertainlyUnchanged()) {
      hiddenCount++;
    } else {
      shownCount++;
      List<String> lines = summary.linePerChange(layout, TIMES_WIDTH);
      table.addRow(from.toString(), until.toString(), lines.getFirst() + "  " + details);
      lines.stream().skip(1).forEach(line -> table.addRow("", "", line));
    }
  }

  private String text() {
    String rows = shownCount == 0 ? "" : table.text();
    String footer =
        hiddenCount == 0
            ? ""
            : IntervalSummary.describeUnchangedIntervals(hiddenCount, shownCount > 0);
    return (rows + "\n" + footer).strip();
  }
}
