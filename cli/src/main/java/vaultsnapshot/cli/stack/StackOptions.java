package vaultsnapshot.cli.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.AwsClients;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.StackFinder;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/** The options that choose the stack for {@code check} and {@code backup}. */
final class StackOptions {
  @Mixin private final SamOptions sam = new SamOptions();

  @Option(
      names = "--stack-name",
      paramLabel = "NAME",
      description = "Use this stack in AWS_REGION, without samconfig.toml.")
  private Optional<String> stackName = Optional.empty();

  /** A stack, with its environment in samconfig.toml if it was found through that file. */
  record ChosenStack(BackupStack stack, Optional<SamConfigEnv> configEnv) {}

  boolean hasStackNameOrConfigEnv() {
    return stackName.isPresent() || sam.configEnvName.isPresent();
  }

  private StackFinder createStackFinder(CommandContext context) throws IOException {
    if (sam.usesDefaultFile()) {
      return context.stackSelection().createStackFinder(context);
    }
    // Read the file now to fail on a mistyped name, instead of falling back to the Region's stacks.
    SamConfigEnv.read(sam.file);
    return StackFinder.of(context.aws(), sam.file);
  }

  /**
   * Returns the stack of {@code --cluster} or {@code --stack-name}, or else the one that {@code sam
   * deploy} would use, unless CLUSTER_NAME names another cluster. If samconfig.toml is missing or
   * an unused example, it searches the Region.
   */
  ChosenStack find(CommandContext context) throws IOException {
    Optional<String> cluster = context.stackSelection().clusterOption();
    if (cluster.isPresent()) {
      if (hasStackNameOrConfigEnv()) {
        throw new InvalidInputException(
            "--cluster can't be used with --stack-name or --config-env.");
      }
      return findForCluster(context, cluster);
    }
    if (stackName.isPresent()) {
      if (sam.configEnvName.isPresent()) {
        throw new InvalidInputException("--stack-name can't be used with --config-env.");
      }
      AwsClients aws = AwsClients.withoutSamConfig(context.aws());
      return new ChosenStack(BackupStack.require(aws, stackName.get()), Optional.empty());
    }
    boolean usesSamDefaults = sam.usesDefaultFile() && sam.configEnvName.isEmpty();
    if (usesSamDefaults
        && context.stackSelection().samConfigPath().filter(Files::exists).isEmpty()) {
      return findByClusterVariable(context);
    }
    SamConfigEnv configEnv =
        SamConfigEnv.read(sam.resolveFile(context))
            .forEnvironment(sam.configEnvName.orElse(SamConfigEnv.DEFAULT_NAME));
    Optional<String> name = configEnv.stackName();
    if (name.isEmpty()) {
      throw new InvalidInputException(
          configEnv.missingStackNameMessage() + " Check --config-env, or use --stack-name.");
    }
    AwsClients aws = AwsClients.of(context.aws(), configEnv);
    // Ignore the example samconfig.toml if its stack doesn't exist. The release archive contains
    // that file, so it is also present for users who deploy with Terraform.
    if (usesSamDefaults
        && configEnv.hasPlaceholderSecret()
        && BackupStack.find(aws, name.get()).isEmpty()) {
      return findByClusterVariable(context);
    }
    BackupStack stack = BackupStack.require(aws, name.get());
    Optional<String> clusterVariable = context.environment().text("CLUSTER_NAME");
    if (clusterVariable.isPresent() && !clusterVariable.get().equals(stack.clusterName())) {
      if (sam.configEnvName.isEmpty()) {
        // The command backup follows the variable, and check must test the same stack.
        return findByClusterVariable(context);
      }
      context.warn(
          "Warning: Using the cluster %s from your SAM configuration, although CLUSTER_NAME names a different cluster. If you meant the other cluster, run the command with --cluster %s"
              .formatted(stack.clusterName(), TerminalText.shellQuote(clusterVariable.get())));
    }
    return new ChosenStack(stack, Optional.of(configEnv));
  }

  /** Finds the stack of the cluster in CLUSTER_NAME, or else the only stack. */
  ChosenStack findByClusterVariable(CommandContext context) throws IOException {
    return findForCluster(context, context.environment().text("CLUSTER_NAME"));
  }

  private ChosenStack findForCluster(CommandContext context, Optional<String> cluster)
      throws IOException {
    StackFinder finder = createStackFinder(context);
    return new ChosenStack(finder.find(cluster), finder.findEnvironment(cluster));
  }

  /** Returns a command for this stack, which may be one of several that the run covers. */
  static String suggestedCommand(String command, BackupStack stack) {
    return CommandRenderer.standalone().inline(command, "--cluster", stack.clusterName())
        + stack.aws().sessions().optionsToSuggest();
  }
}
