package vaultsnapshot.cli.stack;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.stack.SamConfig;

/** The options that choose a stack, with the same names as in SAM. */
final class SamOptions {
  private static final Path DEFAULT_FILE = Path.of("samconfig.toml");

  @Option(
      names = "--config-env",
      paramLabel = "NAME",
      description = "Use this samconfig.toml environment.")
  Optional<String> environment = Optional.empty();

  @Option(
      names = "--config-file",
      paramLabel = "FILE",
      description = "Use this file instead of samconfig.toml.")
  Path file = DEFAULT_FILE;

  boolean hasDefaultFile() {
    return file.equals(DEFAULT_FILE);
  }

  /** Returns the file named by the option, or else the context's default. */
  Path locate(CommandContext context) throws InvalidInputException {
    return hasDefaultFile()
        ? context
            .cluster()
            .samConfig()
            .orElseThrow(() -> new InvalidInputException("--config-file is missing."))
        : file;
  }

  /** Returns the options with which the next commands find the same stack. */
  static String of(CommandContext context, SamConfig config) {
    return (config.file().equals(DEFAULT_FILE)
            ? ""
            : " --config-file " + Printable.shellWord(config.file().toAbsolutePath().toString()))
        + (config.environment().equals(SamConfig.DEFAULT)
            ? ""
            : " --config-env " + Printable.shellWord(config.environment()))
        + context.aws().typedOptions();
  }
}
