package vaultsnapshot.cli.help;

import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;

/** Prints the script with which a shell completes commands and options. */
@Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.WITHOUT_AWS})
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    header = "Generate a completion script for bash or zsh.",
    description = "To enable completion, add the matching example below to ~/.bashrc or ~/.zshrc.",
    footer = {
      "  source <(vault-snapshot completion bash)",
      "  source <(vault-snapshot completion zsh)"
    })
public final class CompletionCommand implements Callable<Integer> {
  private final CommandContext context;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "SHELL", arity = "0..1", description = "bash or zsh.")
  @SuppressWarnings("unused") // The same script works in both.
  private Shell shell = Shell.bash;

  enum Shell {
    bash,
    zsh
  }

  public CompletionCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    context.printRaw(AutoComplete.bash("vault-snapshot", spec.root().commandLine()));
    // In a clone of the repository, users run the CLI as ./vault-snapshot.
    context.printRaw("complete -F _complete_vault-snapshot -o default ./vault-snapshot");
    return ExitCode.SUCCESS;
  }
}
