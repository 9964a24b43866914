package vaultsnapshot.cli.stack;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/** The options that choose a stack in samconfig.toml, named as in the SAM CLI. */
final class SamOptions {
  private static final Path DEFAULT_FILE = Path.of("samconfig.toml");

  @Option(
      names = "--config-env",
      paramLabel = "NAME",
      description = "Use this samconfig.toml environment.")
  Optional<String> configEnvName = Optional.empty();

  @Option(
      names = "--config-file",
      paramLabel = "FILE",
      description = "Use this file instead of samconfig.toml.")
  Path file = DEFAULT_FILE;

  boolean usesDefaultFile() {
    return file.equals(DEFAULT_FILE);
  }

  /** Returns the file from {@code --config-file}, or else the default samconfig.toml. */
  Path resolveFile(CommandContext context) throws InvalidInputException {
    return usesDefaultFile()
        ? context
            .stackSelection()
            .samConfigPath()
            .orElseThrow(() -> new InvalidInputException("--config-file is missing."))
        : file;
  }

  /** Returns the options that make a command use the same stack, each with a leading space. */
  static String optionsToSuggest(CommandContext context, SamConfigEnv configEnv) {
    String options = "";
    if (!configEnv.file().equals(DEFAULT_FILE)) {
      options +=
          " --config-file " + TerminalText.shellQuote(configEnv.file().toAbsolutePath().toString());
    }
    if (!configEnv.environmentName().equals(SamConfigEnv.DEFAULT_NAME)) {
      options += " --config-env " + TerminalText.shellQuote(configEnv.environmentName());
    }
    return options + context.aws().optionsToSuggest();
  }
}
