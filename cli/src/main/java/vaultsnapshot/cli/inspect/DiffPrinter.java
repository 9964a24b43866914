package vaultsnapshot.cli.inspect;

import java.util.List;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.policy.PolicyDiff;
import vaultsnapshot.cli.plan.text.IntervalSummary;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/** Prints the changes of {@code diff} to standard output, and notes to standard error. */
record DiffPrinter(
    CommandContext context, boolean printsJson, boolean showsPatch, DiffAdvice advice) {
  /** Longer paths overflow the column, so that one doesn't push all details to the right. */
  private static final int MAX_PATH_COLUMN_WIDTH = 48;

  /** {@code typedFrom} is the command's FROM argument, which suggested commands repeat. */
  void print(Comparison comparison, String typedFrom) {
    SnapshotDiff diff = comparison.diff();
    if (printsJson) {
      context.printRaw(JsonMapper.format(DiffJson.of(comparison, showsPatch)).strip());
    } else {
      printChanges(comparison);
    }
    DiffTexts.notes(diff).forEach(context::printStderr);
    context.printStderr(DiffTexts.summary(diff));
    advice.explainScope(List.of(comparison));
    comparison.gap().ifPresent(gap -> context.warn(advice.describeGap(gap, typedFrom, showsPatch)));
  }

  private void printChanges(Comparison comparison) {
    SnapshotDiff diff = comparison.diff();
    int width =
        diff.changes().stream()
            .mapToInt(change -> IntervalSummary.pathWithSign(change).length())
            .filter(length -> length <= MAX_PATH_COLUMN_WIDTH)
            .max()
            .orElse(1);
    for (ChangedItem item : diff.items()) {
      String path = IntervalSummary.pathWithSign(item.change());
      String details = DiffTexts.formatDetails(item.change(), diff);
      context.printRaw(("%-" + width + "s  %s").formatted(path, details).strip());
      // Details are printed as comments, so that the output can be passed to --paths.
      DiffTexts.fieldLines(comparison, item).forEach(line -> context.printRaw("#   " + line));
      Layout layout = context.layouts().out();
      if (showsPatch && item.policyTexts().isPresent()) {
        var policy = item.policyTexts().get();
        List<Line> lines = PolicyDiff.render("#   ", policy.before(), policy.after(), layout);
        Line.print(lines, context.out(), layout);
      }
    }
  }
}
