package vaultsnapshot.cli.options;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.ExternalHistoryHints;
import vaultsnapshot.cli.selection.RelativeTimeConverter;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.core.text.TerminalText;

/** The options of commands that read secrets from a snapshot. */
public final class SnapshotReadOptions extends SpareKeyOption {
  @Option(
      names = "--snapshot",
      paramLabel = "SNAPSHOT",
      defaultValue = SnapshotSelector.NEWEST,
      converter = RelativeTimeConverter.class,
      description = SnapshotSelector.ARGUMENT_HELP)
  private String argument = SnapshotSelector.NEWEST;

  public String snapshotArgument() {
    return argument;
  }

  /** Only warns, because a secret's name may end with ".snap" too. */
  public void warnIfPathIsFile(CommandContext context, List<String> vaultPaths) {
    for (String path : vaultPaths) {
      if (argument.equals(SnapshotSelector.NEWEST)
          && path.endsWith(".snap")
          && SnapshotFile.findFile(path).isPresent()) {
        context.printStderr(
            "Warning: %1$s is treated as a path in Vault. To read it as a snapshot file, use: --snapshot %1$s"
                .formatted(TerminalText.shellQuote(path)));
      }
    }
  }

  /** Returns a line that points to other tools' snapshots, which may have what this one lacks. */
  public String otherToolSnapshotsHint(CommandContext context) throws InterruptedException {
    return SnapshotSelector.selectsByTime(argument)
        ? ExternalHistoryHints.findHint(context).map("\n"::concat).orElse("")
        : "";
  }

  public UnpackedSnapshot fetch(CommandContext context) throws IOException, InterruptedException {
    return UnpackedSnapshot.selectAndUnpack(context, argument);
  }
}
