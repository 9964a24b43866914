package vaultsnapshot.cli.backups;

import picocli.CommandLine.Option;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.config.BackupRequest;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InvalidInputException;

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

  /** Returns the command's result. */
  public String describe(Receipt receipt) {
    if (json) {
      return receipt.toJson().strip();
    }
    Receipt.StoredObject object = receipt.object();
    return "%s s3://%s/%s, %d bytes"
        .formatted(receipt.status().label(), object.bucket(), object.key(), object.sizeBytes());
  }
}
