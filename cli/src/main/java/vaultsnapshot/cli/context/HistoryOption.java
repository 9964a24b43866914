package vaultsnapshot.cli.context;

import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.history.HistoryLocation;

/**
 * The option {@code --history}. No environment variable sets it, because a leftover export would
 * select the snapshots of a job that has stopped.
 */
public final class HistoryOption {
  public static final String OPTION = "--history";

  @Option(
      names = OPTION,
      paramLabel = "LOCATION",
      // picocli wraps after a colon, so the URI starts a line of its own.
      description = {
        "Read any tool's snapshots from this location:",
        "  s3://BUCKET/PREFIX/ or a directory."
      })
  private Optional<String> option = Optional.empty();

  private Optional<HistoryLocation> location = Optional.empty();

  /** Validates the option. Call this before the command runs. */
  public void parse(CommandContext context) throws InvalidInputException {
    if (option.isEmpty()) {
      return;
    }
    if (context.stackSelection().clusterOption().isPresent()) {
      throw new InvalidInputException(
          "--history can't be combined with --cluster, because each says where the snapshots are");
    }
    location = Optional.of(HistoryLocation.parse(option.get(), context::resolveFile));
  }

  public Optional<HistoryLocation> location() {
    return location;
  }

  /** Returns the option with a leading space, or an empty string if it wasn't given. */
  public String commandSuffix() {
    return location
        .map(value -> " " + OPTION + " " + TerminalText.shellQuote(value.toHistoryOption()))
        .orElse("");
  }
}
