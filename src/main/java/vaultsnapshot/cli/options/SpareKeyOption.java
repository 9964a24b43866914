package vaultsnapshot.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.selection.KeyDialog;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;

/** The option {@code --spare-key} of commands that decrypt a snapshot. */
public class SpareKeyOption {
  @Option(
      names = "--spare-key",
      paramLabel = "FILE",
      order = 1,
      description =
          "If KMS fails, decrypt with this file from the 'spare-key' command (default: a spare key stored in the bucket).")
  private Optional<Path> file = Optional.empty();

  public Optional<Path> file() {
    return file;
  }

  /**
   * Returns an unsealer for the command's snapshots, which prompts for unseal keys as needed. The
   * caller closes it.
   */
  public SnapshotUnsealer unsealer(CommandContext context) throws IOException {
    return KeyDialog.unsealer(context, file);
  }

  /** Decrypts a snapshot, for a command that reads only one. The caller closes the result. */
  public OpenSnapshot unseal(CommandContext context, SealedSnapshot snapshot)
      throws IOException, InterruptedException {
    try (SnapshotUnsealer unsealer = unsealer(context)) {
      return unsealer.unseal(snapshot);
    }
  }
}
