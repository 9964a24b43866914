package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.cli.approval.ClusterAccess;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.text.IntervalSummary;
import vaultsnapshot.cli.selection.OtherToolHints;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.cli.undo.RecentChanges.Interval;
import vaultsnapshot.cli.undo.RecentChanges.Point;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.inspect.diff.Scope;

/**
 * Lists the recent intervals between snapshots in which something changed, and asks the user which
 * intervals to revert.
 */
final class IncidentPicker {
  private static final Pattern ROWS = Pattern.compile("(\\d{1,5})(?:\\s*-\\s*(\\d{1,5}))?");
  private static final int INDENT = "ROW  ".length() + 2 * "2026-12-24T09:23:00Z  ".length();

  private final CommandContext context;
  private final Scope scope;
  private final RecentChanges changes;

  IncidentPicker(ClusterAccess access, SnapshotHistory history, Scope scope)
      throws IOException, InterruptedException {
    this.context = access.context();
    this.scope = scope;
    this.changes = new RecentChanges(access, history, scope);
    changes.readPage();
  }

  /**
   * Shows the list, and returns the range that the user picks. Returns nothing if the user quits,
   * or there is nothing to pick.
   */
  Optional<UndoPeriod> pick() throws IOException, InterruptedException {
    show();
    while (!rows().isEmpty() || changes.hasMore()) {
      String answer = context.askForLine(question(), "a row number");
      Optional<UndoPeriod> range =
          parse(
              answer,
              rows().stream()
                  .map(row -> new UndoPeriod(row.from().location(), row.to().map(Point::location)))
                  .toList());
      if (range.isPresent() || answer.matches("(?i)q|quit")) {
        return range;
      }
      if (answer.matches("(?i)m|more") && changes.hasMore()) {
        changes.readPage();
        show();
      } else {
        // Don't quote the invalid answer, because it can be an unseal key.
        context.warn("Type a row number from the list, a range such as 2-4, or q to quit.");
      }
    }
    return Optional.empty();
  }

  private String question() throws IOException, InterruptedException {
    return rows().isEmpty()
        ? "Read [m]ore snapshots, or [q]uit: "
        : "Plan an undo for a row (e.g. 2) or a range (2-4), %sor [q]uit: "
            .formatted(changes.hasMore() ? "list [m]ore, " : "");
  }

  static Optional<UndoPeriod> parse(String answer, List<UndoPeriod> newestFirst) {
    Matcher rows = ROWS.matcher(answer);
    if (!rows.matches()) {
      return Optional.empty();
    }
    int one = Integer.parseInt(rows.group(1));
    int other = rows.group(2) == null ? one : Integer.parseInt(rows.group(2));
    int newest = Math.min(one, other);
    int oldest = Math.max(one, other);
    if (newest < 1 || oldest > newestFirst.size()) {
      return Optional.empty();
    }
    return Optional.of(
        new UndoPeriod(newestFirst.get(oldest - 1).from(), newestFirst.get(newest - 1).to()));
  }

  private List<Interval> rows() {
    return changes.newestFirst().stream()
        .filter(interval -> !interval.summary().isEmpty())
        .toList();
  }

  private void show() throws InterruptedException {
    List<Interval> rows = rows();
    TextTable table = new TextTable(0).row("ROW", "FROM", "UNTIL", "CHANGES");
    for (int i = 0; i < rows.size(); i++) {
      Interval row = rows.get(i);
      table.row(
          String.valueOf(i + 1),
          row.from().takenAt().toString(),
          row.to().map(end -> end.takenAt().toString()).orElse("now"),
          row.summary().text(context.layouts().out(), INDENT));
    }
    if (!rows.isEmpty()) {
      context.printData(table.text());
    }
    List<Interval> all = changes.newestFirst();
    if (all.size() > rows.size()) {
      context.print(
          "Since %s, %s"
              .formatted(
                  all.getLast().from().takenAt(),
                  IntervalSummary.describeHiddenIntervals(
                      all.size() - rows.size(), !rows.isEmpty())));
    }
    if (rows.isEmpty() && !scope.paths().isEmpty()) {
      context.inform("If you expected changes, check --path.");
      changes.corrections().forEach(each -> context.inform(each.advice(context.namespace())));
    }
    if (rows.isEmpty()) {
      OtherToolHints.printHint(context);
    }
    if (changes.countUnreadableAtEnd() > 0) {
      context.warn(
          "Earlier changes are unknown, because of %s."
              .formatted(Amounts.count(changes.countUnreadableAtEnd(), "unreadable snapshot")));
    }
  }
}
