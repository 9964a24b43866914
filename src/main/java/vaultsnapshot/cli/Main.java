package vaultsnapshot.cli;

import java.io.Console;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.terminal.CheckedStandardOutput;
import vaultsnapshot.cli.terminal.ClusterChoice;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.cli.terminal.InterruptHandler;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.core.config.AwsHttpClients;
import vaultsnapshot.core.config.NativeCrypto;

/** Starts the command line. */
public final class Main {
  /**
   * These options use neither the crypto provider nor AWS. Without them, they need a third less
   * time.
   */
  private static final Set<String> HELP = Set.of("-h", "--help", "-V", "--version");

  private Main() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String... arguments) {
    CheckedStandardOutput output = new CheckedStandardOutput();
    PrintStream out = new SafeOutput(output);
    PrintStream err = new SafeOutput(System.err);
    boolean terminal =
        Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    if (Collections.disjoint(List.of(arguments), HELP)) {
      NativeCrypto.install();
      AwsHttpClients.useByDefault();
    }
    useDefaultRegion(System.getenv());
    ClusterChoice cluster = new ClusterChoice(Optional.of(Path.of("samconfig.toml")));
    CommandContext context =
        new CommandContext(
            System.getenv(), System.in, out, err, terminal, InstantSource.system(), cluster);
    int exitCode = InterruptHandler.run(() -> new Commands(context).run(arguments));
    // On a full disk, a secret that was cut off would otherwise look like a success.
    if (exitCode == ExitCode.SUCCESS && output.failure().isPresent()) {
      context.note(
          "The command succeeded, but what it printed to standard output is incomplete: %s."
              .formatted(output.failure().get()));
      exitCode = ExitCode.FAILED;
    }
    System.exit(exitCode);
  }

  /** The AWS CLI reads this variable, but the SDK doesn't. */
  private static void useDefaultRegion(Map<String, String> variables) {
    String region = variables.getOrDefault("AWS_DEFAULT_REGION", "");
    if (variables.getOrDefault("AWS_REGION", "").isBlank() && !region.isBlank()) {
      System.setProperty("aws.region", region);
    }
  }
}
