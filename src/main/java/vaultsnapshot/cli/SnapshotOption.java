package vaultsnapshot.cli;

import java.io.IOException;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;

/** The options of commands that read secrets from a snapshot. */
final class SnapshotOption extends SpareKeyOption {
  @Option(
      names = "--snapshot",
      paramLabel = "SNAPSHOT",
      defaultValue = SnapshotSelector.NEWEST,
      description = SnapshotSelector.DESCRIPTION)
  private String argument = SnapshotSelector.NEWEST;

  String argument() {
    return argument;
  }

  TemporarySnapshot fetch(CommandContext context) throws IOException, InterruptedException {
    return TemporarySnapshot.fetch(context, argument);
  }
}
