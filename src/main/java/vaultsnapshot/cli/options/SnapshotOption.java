package vaultsnapshot.cli.options;

import java.io.IOException;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.selection.RelativeTime;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;

/** The options of commands that read secrets from a snapshot. */
public final class SnapshotOption extends SpareKeyOption {
  @Option(
      names = "--snapshot",
      paramLabel = "SNAPSHOT",
      defaultValue = SnapshotSelector.NEWEST,
      converter = RelativeTime.class,
      description = SnapshotSelector.DESCRIPTION)
  private String argument = SnapshotSelector.NEWEST;

  public String argument() {
    return argument;
  }

  public TemporarySnapshot fetch(CommandContext context) throws IOException, InterruptedException {
    return TemporarySnapshot.fetch(context, argument);
  }
}
