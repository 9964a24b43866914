package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.text.TerminalText;

/** Prints a plan one screen at a time. */
final class Pager {
  private Pager() {}

  /**
   * Prints the lines page by page, until the user answers anything but Enter. Returns whether all
   * were printed.
   *
   * @param promptSuffix the text that follows "Enter for more," in the question after each page
   * @param menuText the text that the caller prints after the last page. Each page leaves room for
   *     it
   */
  static boolean showUntilQuit(
      CommandContext context,
      PlanReport report,
      List<Line> lines,
      String promptSuffix,
      String menuText)
      throws IOException, InterruptedException {
    Layout layout = context.layouts().out();
    String reservedText =
        menuText + "\n" + question(report, lines.size(), lines.size(), promptSuffix);
    int start = 0;
    while (start < lines.size()) {
      String question = question(report, start, lines.size(), promptSuffix);
      if (start > 0 && !context.ask(question, /* answerDescription= */ "an answer").isEmpty()) {
        return false;
      }
      List<Line> page = Line.firstPage(lines.subList(start, lines.size()), reservedText, layout);
      Line.print(page, context.out(), layout);
      start += page.size();
    }
    return true;
  }

  private static String question(PlanReport report, int shown, int total, String promptSuffix) {
    String address = TerminalText.escapeLine(report.cluster().address());
    return "Plan for %s, line %d of %d. Enter for more, %s: "
        .formatted(address, shown, total, promptSuffix);
  }
}
