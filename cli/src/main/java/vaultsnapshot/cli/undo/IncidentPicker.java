package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.text.IntervalSummary;
import vaultsnapshot.cli.selection.ExternalHistoryHints;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.cli.undo.RecentChanges.Interval;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.inspect.diff.DiffScope;

/**
 * Lists the recent intervals between snapshots in which something changed, and asks the user which
 * intervals to revert.
 */
final class IncidentPicker {
  private static final Pattern ROW_RANGE = Pattern.compile("(\\d{1,5})(?:\\s*-\\s*(\\d{1,5}))?");
  private static final int CHANGES_COLUMN_INDENT =
      "ROW  ".length() + 2 * "2026-12-24T09:23:00Z  ".length();

  private final CommandContext context;
  private final DiffScope scope;
  private final RecentChanges recentChanges;

  IncidentPicker(CliClusterConnection connection, SnapshotHistory history, DiffScope scope)
      throws IOException, InterruptedException {
    this.context = connection.context();
    this.scope = scope;
    this.recentChanges = new RecentChanges(connection, history, scope);
    recentChanges.readPage();
  }

  /** Returns nothing if the user quits, or there is nothing to pick. */
  Optional<PeriodArguments> pick() throws IOException, InterruptedException {
    showIntervals();
    while (!intervalsWithChanges().isEmpty() || recentChanges.hasMore()) {
      String answer = context.askForLine(question(), "a row number");
      List<PeriodArguments> periods =
          intervalsWithChanges().stream().map(Interval::period).toList();
      Optional<PeriodArguments> period = parseRowRange(answer, periods);
      if (period.isPresent() || answer.matches("(?i)q|quit")) {
        return period;
      }
      if (answer.matches("(?i)m|more") && recentChanges.hasMore()) {
        recentChanges.readPage();
        showIntervals();
      } else {
        // Don't quote the invalid answer, because it can be an unseal key.
        context.warn("Type a row number from the list, a range such as 2-4, or q to quit.");
      }
    }
    return Optional.empty();
  }

  private String question() throws IOException, InterruptedException {
    return intervalsWithChanges().isEmpty()
        ? "Read [m]ore snapshots, or [q]uit: "
        : "Plan an undo for a row (e.g. 2) or a range (2-4), %sor [q]uit: "
            .formatted(recentChanges.hasMore() ? "list [m]ore, " : "");
  }

  static Optional<PeriodArguments> parseRowRange(
      String answer, List<PeriodArguments> periodsNewestFirst) {
    Matcher rows = ROW_RANGE.matcher(answer);
    if (!rows.matches()) {
      return Optional.empty();
    }
    int firstNumber = Integer.parseInt(rows.group(1));
    int secondNumber = rows.group(2) == null ? firstNumber : Integer.parseInt(rows.group(2));
    int newestRow = Math.min(firstNumber, secondNumber);
    int oldestRow = Math.max(firstNumber, secondNumber);
    if (newestRow < 1 || oldestRow > periodsNewestFirst.size()) {
      return Optional.empty();
    }
    return Optional.of(
        new PeriodArguments(
            periodsNewestFirst.get(oldestRow - 1).from(),
            periodsNewestFirst.get(newestRow - 1).to()));
  }

  private List<Interval> intervalsWithChanges() {
    return recentChanges.intervalsNewestFirst().stream()
        .filter(interval -> !interval.summary().isCertainlyUnchanged())
        .toList();
  }

  private void showIntervals() throws InterruptedException {
    List<Interval> rows = intervalsWithChanges();
    TextTable table =
        new TextTable(/* rightAlignedColumns...= */ 0).addRow("ROW", "FROM", "UNTIL", "CHANGES");
    for (int i = 0; i < rows.size(); i++) {
      Interval row = rows.get(i);
      table.addRow(
          String.valueOf(i + 1),
          row.start().takenAt().toString(),
          row.end().map(end -> end.takenAt().toString()).orElse("now"),
          row.summary().oneLine(context.layouts().out(), CHANGES_COLUMN_INDENT));
    }
    if (!rows.isEmpty()) {
      context.printRaw(table.text());
    }
    List<Interval> allIntervals = recentChanges.intervalsNewestFirst();
    if (allIntervals.size() > rows.size()) {
      context.print(
          "Since %s, %s"
              .formatted(
                  allIntervals.getLast().start().takenAt(),
                  IntervalSummary.describeUnchangedIntervals(
                      allIntervals.size() - rows.size(), !rows.isEmpty())));
    }
    if (rows.isEmpty() && !scope.paths().isEmpty()) {
      context.printStderr("If you expected changes, check --path.");
      recentChanges
          .pathCorrections()
          .forEach(correction -> context.printStderr(correction.advice(context.namespace())));
    }
    if (rows.isEmpty()) {
      ExternalHistoryHints.printHintIfAny(context);
    }
    if (recentChanges.unreadableSinceLastInterval() > 0) {
      context.warn(
          "Earlier changes are unknown, because of %s."
              .formatted(
                  Amounts.pluralize(
                      recentChanges.unreadableSinceLastInterval(), "unreadable snapshot")));
    }
  }
}
