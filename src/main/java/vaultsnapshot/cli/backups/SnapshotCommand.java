package vaultsnapshot.cli.backups;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.options.FormerOptions;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.config.BackupRequest;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InvalidInputException;

/** Takes a snapshot and stores it in S3. */
@Command(
    name = "snapshot",
    mixinStandardHelpOptions = true,
    header = "Take a snapshot now and store it in S3.",
    description =
        "The result is on standard output. A terminal also shows the progress and warnings. Without a terminal, the log is on standard error, as JSON.")
public final class SnapshotCommand implements Callable<Integer> {
  private final CommandContext context;

  @Option(
      names = "--label",
      paramLabel = "NAME",
      defaultValue = BackupRequest.MANUAL_LABEL,
      description = "Add this to the snapshot's name (default: ${DEFAULT-VALUE}).")
  private String label = "";

  @Option(names = "--json", description = "Print the complete receipt as JSON.")
  private boolean json;

  @Mixin private FormerOptions formerOptions = new FormerOptions();

  public SnapshotCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws InvalidInputException, BackupException, InterruptedException {
    formerOptions.refuseSecretFile();
    if (!StorageSettings.isValidLabel(label)) {
      throw new InvalidInputException(
          "--label",
          "got '%s'. Use up to 63 characters of a-z, 0-9 and '-', and don't begin with '-'"
              .formatted(label));
    }
    Receipt receipt = ManualBackup.take(context, label, false);
    context.print(json ? receipt.toJson().strip() : summary(receipt));
    return ExitCode.SUCCESS;
  }

  private static String summary(Receipt receipt) {
    Receipt.StoredObject object = receipt.object();
    return "%s s3://%s/%s, %d bytes"
        .formatted(receipt.status().label(), object.bucket(), object.key(), object.sizeBytes());
  }
}
