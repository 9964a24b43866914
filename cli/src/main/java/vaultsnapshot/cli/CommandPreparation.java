package vaultsnapshot.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.help.ArgumentErrorText;
import vaultsnapshot.cli.help.MistypedOptions;
import vaultsnapshot.cli.options.AwsOptions;
import vaultsnapshot.cli.terminal.PromptRepeater;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.vault.VaultVariables;

/** Checks what all commands have in common, and applies their shared options to the context. */
record CommandPreparation(CommandContext context, ParseResult parseResult) {

  /** Throws a {@link ParameterException} if the command line or the variables are invalid. */
  void prepare(AwsOptions awsOptions) throws IOException {
    refuseValueAfterVersion();
    refuseMistypedOptions();
    if (!command().isUsageHelpRequested()) {
      checkVaultVariables();
    }
    requireValidClusterName();

    if (mayChangeCluster(command())) {
      // If output is redirected, prompts repeat it. Other commands can print gigabytes or secrets.
      PromptRepeater.startRecording();
    }
    context.outputState().setParsedCommand(command().getCommandSpec());
    context.aws().enableWarnings(context.clock(), context::warn);
    awsOptions.applyTo(context.aws());
    context.historyOption().parse(context);
    if (needsBucketOfCluster()) {
      // The stack supplies the bucket, and is looked up with the AWS options from above.
      context.stackSelection().loadStack(context);
    }
  }

  static boolean mayChangeCluster(CommandLine command) {
    return !Trait.LEAVES_CLUSTER_UNCHANGED.isDeclaredBy(command.getCommandSpec());
  }

  /**
   * Refuses a value after a subcommand's {@code --version}. In Vault's CLI, that selects a secret's
   * version, so printing the program's version would look like a success.
   */
  private void refuseValueAfterVersion() {
    CommandLine command = command();
    boolean printsVersion = command.isVersionHelpRequested() && !command.isUsageHelpRequested();
    if (command.getParent() != null && printsVersion && hasValueAfterVersion()) {
      throw new ParameterException(
          command,
          "--version doesn't take a value."
              + ArgumentErrorText.versionHint(command.getCommandSpec()));
    }
  }

  private boolean hasValueAfterVersion() {
    List<String> arguments = parseResult.expandedArgs();
    return IntStream.range(1, arguments.size())
        .anyMatch(
            i -> arguments.get(i - 1).matches("-V|--version") && !arguments.get(i).startsWith("-"));
  }

  private void refuseMistypedOptions() {
    MistypedOptions options =
        new MistypedOptions(RawCommandLine.of(command().getCommandSpec()), context);
    boolean isHelp =
        parseResult.asCommandLineList().stream()
            .anyMatch(level -> level.isUsageHelpRequested() || level.isVersionHelpRequested());
    refuseIfPresent(isHelp ? options.findTypoReadAsHelp() : options.findOptionError());
  }

  /** Refuses to guess between VAULT_ and BAO_ variables before a write, and otherwise warns. */
  private void checkVaultVariables() {
    if (mayChangeCluster(command())) {
      refuseIfPresent(VaultVariables.addressConflictMessage(context.environment()));
    }
    if (mayChangeCluster(command()) || hasTrait(Trait.READS_VAULT_VARIABLES)) {
      VaultVariables.baoConflictWarning(context.environment()).ifPresent(context::warn);
    }
  }

  private void requireValidClusterName() {
    Optional<String> cluster = context.stackSelection().clusterOption();
    if (cluster.isPresent() && !StorageSettings.isValidClusterName(cluster.get())) {
      throw new ParameterException(
          command(),
          "--cluster requires a cluster name, made of letters, digits, dots, dashes and underscores. 'vault-snapshot status' lists all clusters.");
    }
  }

  private boolean needsBucketOfCluster() {
    return hasTrait(Trait.STORES_BACKUP)
        && context.stackSelection().clusterOption().isPresent()
        && !command().isUsageHelpRequested();
  }

  private void refuseIfPresent(Optional<String> problem) {
    if (problem.isPresent()) {
      throw new ParameterException(command(), problem.get());
    }
  }

  private boolean hasTrait(Trait trait) {
    return trait.isDeclaredBy(command().getCommandSpec());
  }

  /** Returns the innermost subcommand, such as {@code get} of {@code kv get}. */
  private CommandLine command() {
    return parseResult.asCommandLineList().getLast();
  }
}
