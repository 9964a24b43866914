package vaultsnapshot.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.selection.SnapshotUnsealer;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.SealedSnapshot;

/** The option {@code --spare-key} of commands that decrypt a snapshot. */
class SpareKeyOption {
  @Option(
      names = "--spare-key",
      paramLabel = "FILE",
      description =
          "If the KMS key is unavailable, use this spare key instead of those in the bucket.")
  private Optional<Path> file = Optional.empty();

  Optional<Path> file() {
    return file;
  }

  /** Returns what decrypts the command's snapshots. The caller closes it. */
  SnapshotUnsealer unsealer(CommandContext context) throws IOException {
    return new SnapshotUnsealer(context, file);
  }

  /** Decrypts a command's only snapshot. The caller closes it. */
  OpenSnapshot unseal(CommandContext context, SealedSnapshot snapshot)
      throws IOException, InterruptedException {
    try (SnapshotUnsealer unsealer = unsealer(context)) {
      return unsealer.unseal(snapshot, "unseal key");
    }
  }
}
