package vaultsnapshot.cli.backups;

import picocli.CommandLine.Option;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.event.Labels;
import vaultsnapshot.core.text.Amounts;

/** The options that {@code snapshot} and {@code backup} share. */
public final class BackupOptions {
  @Option(
      names = "--label",
      paramLabel = "NAME",
      defaultValue = BackupRequest.DEFAULT_MANUAL_LABEL,
      description = "Append this label to the snapshot's name (default: ${DEFAULT-VALUE}).")
  private String label = "";

  @Option(
      names = "--json",
      description = "Print the backup's full receipt (metadata and checksums) as JSON.")
  private boolean json;

  public String requireValidLabel() throws InvalidInputException {
    // Don't normalize a label that looks like a secret. That could turn a pasted unseal key into a
    // valid label, which would then appear in an S3 key.
    return Labels.normalize(label)
        .filter(normalized -> normalized.equals(label) || !ArgumentRedactor.looksSecret(label))
        .orElseThrow(() ->
            new InvalidInputException(
                "--label", "got '%s'. %s".formatted(label, Labels.FORMAT_ADVICE)));
  }

  /** Prints a backup's result. The receipt's key omits {@code prefix}, the SNAPSHOT_PREFIX. */
  public void printReceipt(CommandContext context, Receipt receipt, String prefix) {
    Receipt.StoredObject object = receipt.object();
    String url = "s3://%s/%s".formatted(object.bucket(), prefix + object.key());
    context.printRaw(
        json
            ? receipt.toJson().strip()
            : "%s %s, %s"
                .formatted(receipt.status().label(), url, Amounts.formatSize(object.sizeBytes())));
  }

  boolean hasJsonOption() {
    return json;
  }
}
