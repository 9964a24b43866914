package vaultsnapshot.cli.recover;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.plan.Line;
import vaultsnapshot.cli.plan.PlanFile;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.core.errors.InvalidInputException;

/** Prints a saved plan or the record of a pause. */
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
  private final CommandContext context;

  @Parameters(
      paramLabel = "FILE",
      description = "Read this file, which 'recover' or 'undo' has saved.")
  private Path file = Path.of("");

  public ShowCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws InvalidInputException {
    Layout layout = context.layouts().out();
    Line.print(
        PlanFile.read(file, "show").render(layout, context.clock().instant()),
        context.out(),
        layout);
    return ExitCode.SUCCESS;
  }
}
