package vaultsnapshot.cli.options;

import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.selection.RelativeTime;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * The snapshot of a command that accepts it either as a positional argument or as {@code
 * --snapshot}.
 */
public final class SnapshotArgument {
  @Parameters(paramLabel = "SNAPSHOT", arity = "0..1", description = SnapshotSelector.DESCRIPTION)
  private Optional<String> argument = Optional.empty();

  @Option(names = "--snapshot", paramLabel = "SNAPSHOT", description = "The same as SNAPSHOT.")
  private Optional<String> option = Optional.empty();

  private Optional<String> resolved = Optional.empty();

  /** Returns the snapshot, or the newest one if none is named. */
  public String value() throws InvalidInputException {
    if (resolved.isEmpty()) {
      resolved = either(argument, option);
    }
    return resolved.orElse(SnapshotSelector.NEWEST);
  }

  /** Returns the snapshot of a command that must not guess it. */
  public String required() throws InvalidInputException {
    return required(argument, option);
  }

  public static String required(Optional<String> argument, Optional<String> option)
      throws InvalidInputException {
    return either(argument, option)
        .orElseThrow(() ->
            new InvalidInputException(
                "Invalid arguments",
                "SNAPSHOT is missing. Specify 'newest', a time or a file. 'vault-snapshot"
                    + " list' shows all snapshots."));
  }

  private static Optional<String> either(Optional<String> argument, Optional<String> option)
      throws InvalidInputException {
    if (argument.isPresent() && option.isPresent() && !argument.equals(option)) {
      throw new InvalidInputException(
          "--snapshot conflicts with the SNAPSHOT argument. Specify only one");
    }
    try {
      return argument.or(() -> option).map(new RelativeTime()::convert);
    } catch (TypeConversionException invalid) {
      throw new InvalidInputException("SNAPSHOT", Failures.message(invalid));
    }
  }
}
