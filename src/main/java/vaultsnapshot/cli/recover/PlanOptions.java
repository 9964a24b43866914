package vaultsnapshot.cli.recover;

import picocli.CommandLine.Option;
import vaultsnapshot.cli.terminal.CommandContext;

/** The options for the plan of {@code recover} and {@code undo}. */
final class PlanOptions {
  @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
  private boolean dryRun;

  @Option(names = "--all", description = "List each item of a long plan, not only its folder.")
  private boolean all;

  boolean dryRun() {
    return dryRun;
  }

  FolderCounts folders(CommandContext context) {
    return all || context.layouts().out().isPlain() ? FolderCounts.NEVER : FolderCounts.IF_LONG;
  }
}
