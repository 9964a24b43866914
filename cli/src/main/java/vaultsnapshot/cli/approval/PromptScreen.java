package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.text.PlanRecap;
import vaultsnapshot.cli.terminal.Line;

/**
 * Prints a plan, its details and the question about it. Nobody should approve a plan whose cluster
 * has scrolled out of sight, so this counts the printed rows, and inserts a recap when needed.
 */
final class PromptScreen {
  /** The rows to allow for what a menu choice prints, such as a warning or suggested commands. */
  private static final int ROWS_PER_CHOICE = 10;

  private static final String PAGER_CHOICES = "q for the menu (where 'd PATH' shows one path)";

  private final CommandContext context;

  /** The rows that were printed from the plan's header on, or from its last recap on. */
  private int rowsSinceHeader;

  PromptScreen(CommandContext context) {
    this.context = context;
  }

  void printPlan(List<Line> plan) {
    context.printPlan(plan);
    rowsSinceHeader = heightOf(plan);
  }

  void printBelowPlan(List<Line> lines) {
    context.printLines(lines);
    rowsSinceHeader += heightOf(lines);
  }

  /** Shows the menu and the question, after a recap if the plan's header is out of sight. */
  String ask(PlanReport report, String choicesLine, String question)
      throws IOException, InterruptedException {
    String prompt = choicesLine + "\n" + question;
    PlanRecap recap = recapOf(report);
    if (recap.isNeededAfter(rowsSinceHeader, prompt)) {
      context.printLines(recap.lines());
      rowsSinceHeader = heightOf(recap.lines());
    }
    rowsSinceHeader += recap.heightOf(prompt) + ROWS_PER_CHOICE;
    context.print(choicesLine);
    return context.askForLine(question, /* answerDescription= */ "an answer");
  }

  /** Pages through details that begin with the plan's header. */
  void pageWholePlan(PlanReport report, List<Line> details, String choicesLine)
      throws IOException, InterruptedException {
    rowsSinceHeader = 0;
    pageDetails(report, details, choicesLine);
  }

  void pageDetails(PlanReport report, List<Line> details, String choicesLine)
      throws IOException, InterruptedException {
    rowsSinceHeader += heightOf(details);

    // Page the recap too. After a full last page, it would scroll unread lines off the screen.
    List<Line> lines = new ArrayList<>(details);
    PlanRecap recap = recapOf(report);
    boolean hasRecap = recap.isNeededAfter(rowsSinceHeader, choicesLine + "\n" + PAGER_CHOICES);
    if (hasRecap) {
      lines.addAll(recap.lines());
    }

    boolean hasReachedEnd = Pager.showUntilQuit(context, report, lines, PAGER_CHOICES, choicesLine);
    if (hasRecap && hasReachedEnd) {
      rowsSinceHeader = heightOf(recap.lines());
    }
  }

  private PlanRecap recapOf(PlanReport report) {
    return new PlanRecap(report, context.layouts().out(), context.clock().instant());
  }

  private int heightOf(List<Line> lines) {
    return Line.height(lines, context.layouts().out());
  }
}
