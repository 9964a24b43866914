package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.cli.plan.saved.PlanFile;
import vaultsnapshot.cli.terminal.InputEndedException;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.core.text.TerminalText;

/** Prints a saved plan, or the JSON record that a run with a pause leaves behind. */
@Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.WITHOUT_AWS})
@Command(
    name = "show",
    mixinStandardHelpOptions = true,
    header = "Print a saved plan, or the record of a pause.",
    footer = {
      "  vault-snapshot show plan.json",
      "  vault-snapshot show 20261122T134500Z-before-restore.json"
    },
    description = "Needs no keys, token, snapshot or network. See docs/recover/plans.md.")
public final class ShowCommand implements Callable<Integer> {
  private static final ListLimit OVERVIEW_PATH_LIMIT = new ListLimit(3);

  private final CommandContext context;

  @Option(names = "--all", description = "Print all details at once, even on a terminal.")
  private boolean all;

  @Parameters(
      paramLabel = "FILE",
      description = "Read this file, which 'recover' or 'undo' has saved.")
  private Path file = Path.of("");

  public ShowCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Layout layout = context.layouts().out();
    Instant now = context.clock().instant();
    PlanFile planFile = PlanFile.read(file, "show");
    List<Line> details = new ArrayList<>(ArgumentsRenderer.render(planFile, ListLimit.UNLIMITED));
    details.addAll(planFile.render(layout, now));
    String question =
        "Plan for %s. Enter for all details, q to quit: "
            .formatted(TerminalText.escapeLine(planFile.report().cluster().address()));
    boolean fitsOnScreen = Line.firstPage(details, question, layout).size() == details.size();
    if (all || fitsOnScreen || layout.isPlain()) {
      Line.print(details, context.out(), layout);
      return ExitCode.SUCCESS;
    }
    List<Line> argumentLines = ArgumentsRenderer.render(planFile, OVERVIEW_PATH_LIMIT);
    Line.print(planFile.renderOverview(argumentLines, layout, now), context.out(), layout);
    try {
      if (context.ask(question, /* answerDescription= */ "an answer").isEmpty()) {
        Pager.showUntilQuit(context, planFile.report(), details, "q to quit", /* menuText= */ "");
      }
    } catch (InputEndedException inputEnded) {
      context.print("");
    }
    return ExitCode.SUCCESS;
  }
}
