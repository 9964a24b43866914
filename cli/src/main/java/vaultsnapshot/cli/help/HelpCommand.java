package vaultsnapshot.cli.help;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;

/** Prints the help of a command. */
@Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.WITHOUT_AWS})
@Command(
    name = "help",
    mixinStandardHelpOptions = true,
    header = "Show a command's options and examples.",
    footer = {"  vault-snapshot help recover", "  vault-snapshot help kv get"})
public final class HelpCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "The command's name.")
  private List<String> words = List.of();

  @Override
  public Integer call() {
    CommandLine command = spec.root().commandLine();
    for (String word : words) {
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand == null) {
        throw new UnmatchedArgumentException(command, List.of(word));
      }
      command = subcommand;
    }
    command.usage(command.getOut());
    return ExitCode.SUCCESS;
  }
}
