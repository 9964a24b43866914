package vaultsnapshot.cli.options;

import picocli.CommandLine.Option;
import vaultsnapshot.core.errors.InvalidInputException;

/** Hidden legacy options. Scripts that pass them keep working, or are told the replacement. */
public final class LegacyOptions {
  @Option(names = "--accept-rebuild", hidden = true, description = "Not needed any more.")
  @SuppressWarnings("unused") // A rebuilt cluster is always accepted.
  private boolean acceptRebuild;

  @Option(names = "--secret-file", hidden = true, description = "Replaced by VAULT_TOKEN.")
  private String secretFile = "";

  public void rejectSecretFile() throws InvalidInputException {
    if (!secretFile.isEmpty()) {
      throw new InvalidInputException("--secret-file no longer exists. Set VAULT_TOKEN instead");
    }
  }
}
