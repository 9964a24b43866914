package vaultsnapshot.cli.inspect;

import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import vaultsnapshot.cli.inspect.DiffTexts.Interval;
import vaultsnapshot.cli.plan.text.IntervalSummary;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/**
 * The result of {@code diff --since} on a terminal. It lists each interval between snapshots that
 * has changes or couldn't be fully compared.
 */
final class HistoryTable {
  private static final int TIMES_WIDTH = 2 * "2026-12-24T09:23:00Z  ".length();

  private final TextTable table = new TextTable().row("FROM", "UNTIL", "CHANGES");
  private final Layout layout;
  private int shown;
  private int hidden;

  private HistoryTable(Layout layout) {
    this.layout = layout;
  }

  /**
   * Renders the table.
   *
   * @param intervals the compared pairs of snapshots, oldest first
   * @param unreadable the times of the snapshots that were skipped because they couldn't be read
   * @param details a function that returns the text to print after an interval's changes
   */
  static String text(
      Layout layout,
      List<Interval> intervals,
      List<Instant> unreadable,
      Function<SnapshotDiff, String> details) {
    HistoryTable history = new HistoryTable(layout);
    if (intervals.isEmpty()) {
      return "No two snapshots could be compared.";
    }
    NavigableSet<Instant> gaps = new TreeSet<>(unreadable);
    Instant start = intervals.getFirst().since();
    Instant end = intervals.getLast().until();
    if (!gaps.headSet(start).isEmpty()) {
      history.add(
          gaps.first(), start, IntervalSummary.ofUnreadable(gaps.headSet(start).size()), "");
    }
    for (Interval interval : intervals) {
      long skipped =
          gaps.tailSet(interval.since()).stream().takeWhile(interval.until()::isAfter).count();
      history.add(
          interval.since(),
          interval.until(),
          IntervalSummary.of(interval.diff(), (int) skipped),
          details.apply(interval.diff()));
    }
    if (!gaps.tailSet(end).isEmpty()) {
      history.add(end, gaps.last(), IntervalSummary.ofUnreadable(gaps.tailSet(end).size()), "");
    }
    return history.text();
  }

  private void add(Instant from, Instant until, IntervalSummary summary, String details) {
    if (summary.isEmpty()) {
      hidden++;
    } else {
      shown++;
      List<String> lines = summary.lines(layout, TIMES_WIDTH);
      table.row(from.toString(), until.toString(), lines.getFirst() + "  " + details);
      lines.stream().skip(1).forEach(line -> table.row("", "", line));
    }
  }

  private String text() {
    return ((shown == 0 ? "" : table.text())
            + "\n"
            + (hidden == 0 ? "" : IntervalSummary.describeHiddenIntervals(hidden, shown > 0)))
        .strip();
  }
}
