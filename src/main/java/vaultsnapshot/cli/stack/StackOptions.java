package vaultsnapshot.cli.stack;

import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.stack.AwsAccount;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.SamConfig;
import vaultsnapshot.stack.StackFinder;

/** The options that choose the stack for {@code check} and {@code backup}. */
final class StackOptions {
  @Mixin private final SamOptions sam = new SamOptions();

  @Option(
      names = "--stack-name",
      paramLabel = "NAME",
      description = "Use this stack in AWS_REGION, without samconfig.toml.")
  private Optional<String> stackName = Optional.empty();

  /**
   * A stack that was found.
   *
   * @param config its tables in samconfig.toml, if they led to it
   */
  record ChosenStack(BackupStack stack, Optional<SamConfig> config) {}

  boolean namesAStack() {
    return stackName.isPresent() || sam.environment.isPresent();
  }

  StackFinder finder(CommandContext context) throws IOException {
    if (sam.hasDefaultFile()) {
      return context.cluster().finder(context);
    }
    // A mistyped name must not lead to the stacks of the Region.
    SamConfig.read(sam.file);
    return StackFinder.of(context.aws(), sam.file);
  }

  /** Without options, finds the same stack as {@code sam deploy}. */
  ChosenStack find(CommandContext context) throws IOException {
    Optional<String> cluster = context.cluster().option();
    if (cluster.isPresent()) {
      if (namesAStack()) {
        throw new InvalidInputException(
            "--cluster can't be used with --stack-name or --config-env.");
      }
      StackFinder finder = finder(context);
      return new ChosenStack(finder.find(cluster), finder.environmentOf(cluster));
    }
    if (stackName.isPresent()) {
      if (sam.environment.isPresent()) {
        throw new InvalidInputException("--stack-name can't be used with --config-env.");
      }
      AwsAccount account = AwsAccount.ofShell(context.aws());
      return new ChosenStack(BackupStack.require(account, stackName.get()), Optional.empty());
    }
    SamConfig config =
        SamConfig.read(sam.locate(context)).in(sam.environment.orElse(SamConfig.DEFAULT));
    Optional<String> name = config.stackName();
    if (name.isEmpty()) {
      throw new InvalidInputException(
          sam.file
              + " has no stack_name in this environment. Check --config-env, or use --stack-name.");
    }
    BackupStack stack = BackupStack.require(AwsAccount.of(context.aws(), config), name.get());
    Optional<String> variable = context.environment().text("CLUSTER_NAME");
    if (variable.isPresent() && !variable.get().equals(stack.cluster())) {
      context.warn(
          "Warning: Using the cluster %s from your SAM configuration, although CLUSTER_NAME names a different cluster. If you meant the other cluster, run the command with --cluster %s"
              .formatted(stack.cluster(), Printable.shellWord(variable.get())));
    }
    return new ChosenStack(stack, Optional.of(config));
  }
}
