package vaultsnapshot.cli.inspect;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.text.IntervalSummary;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/** Prints a row for each interval of a history to standard output, and notes to standard error. */
record HistoryPrinter(
    CommandContext context,
    DiffScope scope,
    boolean printsJson,
    boolean showsPatch,
    DiffAdvice advice) {
  static String downloadMessage(List<Entry> snapshots) {
    long bytes = snapshots.stream().mapToLong(Entry::sizeBytes).sum();
    return "Downloading %d snapshots (%s).".formatted(snapshots.size(), Amounts.formatSize(bytes));
  }

  void print(List<Comparison> comparisons, List<Entry> skippedSnapshots) {
    if (printsJson) {
      List<JsonObject> rows =
          comparisons.stream().map(each -> DiffJson.of(each, showsPatch)).toList();
      List<String> leftOut = skippedSnapshots.stream().map(Entry::name).toList();
      context.printRaw(JsonMapper.format(Json.of("intervals", rows, "leftOut", leftOut)).strip());
    } else if (context.isInteractive()) {
      List<Instant> unreadableTimes = skippedSnapshots.stream().map(Entry::time).toList();
      Layout layout = context.layouts().out();
      context.printRaw(
          HistoryTable.render(layout, comparisons, unreadableTimes, this::detailsOfOnlyChange));
    } else {
      context.printRaw(countsTable(comparisons));
      if (scope.paths().isEmpty()) {
        context.printStderr(
            "This table has only counts. To see which items changed, add --path PATH or --json.");
      }
    }
    printNotes(comparisons);
    advice.explainScope(comparisons);
    advice.suggestNextStep(comparisons);
    if (!skippedSnapshots.isEmpty()) {
      context.printStderr(
          "Warning: Some changes may be missing, because %s couldn't be read. The lines above say why."
              .formatted(Amounts.pluralize(skippedSnapshots.size(), "snapshot")));
    }
    advice.suggestRevertOfPaths(comparisons);
  }

  /** Scripts read this table, so it includes the intervals without changes. */
  private String countsTable(List<Comparison> comparisons) {
    boolean showsWhatColumn = !scope.paths().isEmpty();
    TextTable table =
        new TextTable(/* rightAlignedColumns...= */ 2, 3, 4)
            .addRow("FROM", "UNTIL", "ADDED", "CHANGED", "DELETED", showsWhatColumn ? "WHAT" : "");
    for (Comparison comparison : comparisons) {
      SnapshotDiff diff = comparison.diff();
      List<Change> changes = diff.changes();
      table.addRow(
          comparison.intervalStart().toString(),
          comparison.intervalEnd().toString(),
          Long.toString(diff.count(Kind.ADDED)),
          Long.toString(diff.count(Kind.CHANGED)),
          Long.toString(diff.count(Kind.DELETED)),
          showsWhatColumn && changes.size() == 1
              ? IntervalSummary.pathWithSign(changes.getFirst())
                  + "  "
                  + DiffTexts.formatDetails(changes.getFirst(), diff)
              : "");
    }
    return table.text();
  }

  private String detailsOfOnlyChange(SnapshotDiff diff) {
    return scope.paths().isEmpty() || diff.items().size() != 1
        ? ""
        : DiffTexts.formatDetails(diff.changes().getFirst(), diff);
  }

  private void printNotes(List<Comparison> comparisons) {
    Map<String, List<String>> endsByNote = new LinkedHashMap<>();
    for (Comparison comparison : comparisons) {
      for (String note : DiffTexts.notes(comparison.diff())) {
        endsByNote
            .computeIfAbsent(note, _ -> new ArrayList<>())
            .add(comparison.intervalEnd().toString());
      }
    }
    endsByNote.forEach((note, ends) -> {
      String noun = ends.size() == 1 ? "Interval" : "Intervals";
      context.printStderr(
          "%s ending %s: %s".formatted(noun, InputProblems.joinFirstTen(ends, ", "), note));
    });
  }
}
