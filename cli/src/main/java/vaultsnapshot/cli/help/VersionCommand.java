package vaultsnapshot.cli.help;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.core.config.Version;

/** Prints the version. */
@Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.WITHOUT_AWS})
@Command(
    name = "version",
    mixinStandardHelpOptions = true,
    header = "Show the CLI version.",
    footer = {"  vault-snapshot version", "  vault-snapshot --version"})
public record VersionCommand(CommandContext context) implements Callable<Integer> {
  @Override
  public Integer call() {
    context.print("vault-snapshot " + Version.NUMBER);
    return ExitCode.SUCCESS;
  }
}
