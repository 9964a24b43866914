package vaultsnapshot.cli.backups;

import picocli.CommandLine.Option;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.config.BackupRequest;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Amounts;

/** The options that {@code snapshot} and {@code backup} share. */
public final class BackupOptions {
  @Option(
      names = "--label",
      paramLabel = "NAME",
      defaultValue = BackupRequest.MANUAL_LABEL,
      description = "Add this to the snapshot's name (default: ${DEFAULT-VALUE}).")
  private String label = "";

  @Option(names = "--json", description = "Print the complete receipt as JSON.")
  private boolean json;

  public String label() throws InvalidInputException {
    if (!StorageSettings.isValidLabel(label)) {
      throw new InvalidInputException(
          "--label",
          "got '%s'. Use up to 63 characters of a-z, 0-9 and '-', and don't begin with '-'"
              .formatted(label));
    }
    return label;
  }

  /** Prints the command's result. */
  public void print(CommandContext context, Receipt receipt) {
    Receipt.StoredObject object = receipt.object();
    context.printData(
        json
            ? receipt.toJson().strip()
            : "%s s3://%s/%s, %s"
                .formatted(
                    receipt.status().label(),
                    object.bucket(),
                    object.key(),
                    Amounts.size(object.sizeBytes())));
  }

  boolean json() {
    return json;
  }
}
