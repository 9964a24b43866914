package vaultsnapshot.cli.recover;

import java.util.function.Function;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Folding;

/** The options for the plan of {@code recover} and {@code undo}. */
final class PlanOptions {
  @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
  private boolean dryRun;

  @Option(names = "--all", description = "List each item of a long plan, not only its folder.")
  private boolean all;

  boolean dryRun() {
    return dryRun;
  }

  /** Returns whether the output is for a script, or the user has asked for each item. */
  boolean listsAll(CommandContext context) {
    return all || context.layouts().out().isPlain();
  }

  /** Returns the folding with which a text takes at most so many lines of a terminal. */
  Folding folding(CommandContext context, int lines, Function<Folding, String> text) {
    return all ? Folding.NONE : Folding.toFit(context.layouts().out(), lines, text);
  }

  String fit(CommandContext context, int lines, Function<Folding, String> text) {
    return text.apply(folding(context, lines, text));
  }
}
