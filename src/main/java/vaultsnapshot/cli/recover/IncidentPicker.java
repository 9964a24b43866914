package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.inspect.diff.Change;

/** Lists the recent snapshots with their numbers of changes, and asks which changes to revert. */
final class IncidentPicker {
  /** Each row costs a download. */
  private static final int PAGE_ROWS = 6;

  private static final Pattern ROWS = Pattern.compile("(\\d{1,5})(?:\\s*-\\s*(\\d{1,5}))?");

  private final CommandContext context;
  private final RecentChanges changes;

  /**
   * The arguments FROM and TO of {@code undo}. Without {@code to}, it ends at the running cluster.
   */
  record Range(String from, Optional<String> to) {}

  IncidentPicker(ClusterAccess access) throws IOException, InterruptedException {
    this.context = access.context();
    this.changes = new RecentChanges(access);
    changes.readMore(PAGE_ROWS);
  }

  /** Returns nothing if the user quits. */
  Optional<Range> pick() throws IOException, InterruptedException {
    show();
    while (true) {
      String answer =
          context.askForLine(
              "Plan an undo for a row (e.g. 2) or a range (2-4), %sor [q]uit: "
                  .formatted(changes.hasMore() ? "list [m]ore, " : ""),
              "a row number");
      Optional<Range> range =
          parse(
              answer,
              changes.newestFirst().stream().map(RecentChanges.Interval::location).toList());
      if (range.isPresent() || answer.matches("(?i)q|quit")) {
        return range;
      }
      if (answer.matches("(?i)m|more") && changes.hasMore()) {
        changes.readMore(PAGE_ROWS);
        show();
      } else {
        // The answer can be an unseal key, so it isn't repeated.
        context.warn("Type a row number from the list, a range such as 2-4, or q to quit.");
      }
    }
  }

  static Optional<Range> parse(String answer, List<String> newestFirst) {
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
        new Range(
            newestFirst.get(oldest - 1),
            newest == 1 ? Optional.empty() : Optional.of(newestFirst.get(newest - 2))));
  }

  private void show() {
    TextTable table =
        new TextTable(0, 3, 4, 5)
            .row("ROW", "FROM", "UNTIL", "DELETED", "CHANGED", "ADDED", "EXAMPLE");
    int row = 0;
    String until = "now";
    for (RecentChanges.Interval interval : changes.newestFirst()) {
      table.row(
          String.valueOf(++row),
          interval.takenAt().toString(),
          until,
          count(interval, Change.Kind.DELETED),
          count(interval, Change.Kind.CHANGED),
          count(interval, Change.Kind.ADDED),
          interval.example().map(Printable::shellWord).orElse(""));
      until = interval.takenAt().toString();
    }
    context.printData(table.text());
  }

  private static String count(RecentChanges.Interval interval, Change.Kind kind) {
    return interval.counts().getOrDefault(kind, 0L).toString();
  }
}
