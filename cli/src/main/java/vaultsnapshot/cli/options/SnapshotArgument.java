package vaultsnapshot.cli.options;

import java.time.InstantSource;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.selection.RelativeTimeConverter;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;

/** Selects a command's snapshot, either positionally or with {@code --snapshot}. */
public final class SnapshotArgument {
  @Parameters(paramLabel = "SNAPSHOT", arity = "0..1", description = SnapshotSelector.ARGUMENT_HELP)
  private Optional<String> argument = Optional.empty();

  @Option(names = "--snapshot", paramLabel = "SNAPSHOT", description = "The same as SNAPSHOT.")
  private Optional<String> option = Optional.empty();

  private Optional<String> resolvedValue = Optional.empty();
  private final InstantSource clock;

  public SnapshotArgument(InstantSource clock) {
    this.clock = clock;
  }

  /** Defaults to "newest". Resolves a relative time only once, so that every call agrees. */
  public String value() throws InvalidInputException {
    if (resolvedValue.isEmpty()) {
      resolvedValue = resolve(argument, option, clock);
    }
    return resolvedValue.orElse(SnapshotSelector.NEWEST);
  }

  /** For commands that must not default to the newest snapshot. */
  public String requireValue() throws InvalidInputException {
    return requireValue(argument, option, clock);
  }

  public static String requireValue(
      Optional<String> argument, Optional<String> option, InstantSource clock)
      throws InvalidInputException {
    return resolve(argument, option, clock)
        .orElseThrow(() ->
            new InvalidInputException(
                "Invalid arguments",
                "SNAPSHOT is missing. Specify 'newest', a time or a file. 'vault-snapshot"
                    + " list' shows all snapshots."));
  }

  private static Optional<String> resolve(
      Optional<String> argument, Optional<String> option, InstantSource clock)
      throws InvalidInputException {
    if (argument.isPresent() && option.isPresent() && !argument.equals(option)) {
      throw new InvalidInputException(
          "--snapshot conflicts with the SNAPSHOT argument. Specify only one");
    }
    try {
      return argument.or(() -> option).map(new RelativeTimeConverter(clock)::convert);
    } catch (TypeConversionException invalid) {
      throw new InvalidInputException("SNAPSHOT", Failures.message(invalid));
    }
  }
}
