package vaultsnapshot.cli.context;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.AwsClients;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.StackFinder;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/**
 * The option {@code --cluster}, and the CloudFormation stack that supplies a command's bucket. The
 * stack is queried only if SNAPSHOT_BUCKET isn't set, because CloudFormation can be down in an
 * outage. The stack never supplies Vault's address.
 *
 * <p>Until {@link #loadStack} has run, all other methods act as if there were no stack.
 */
public final class StackSelection {
  private static final String BUCKET_VARIABLE = "SNAPSHOT_BUCKET";
  private static final String CLUSTER_VARIABLE = "CLUSTER_NAME";

  private final Optional<Path> samConfigPath;
  private Optional<BackupStack> stack = Optional.empty();
  private boolean isStackResolved;
  private boolean isStackGuessed;
  private List<String> guessErrors = List.of();

  @Spec private CommandSpec specification = CommandSpec.create();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Use this cluster's stack and bucket.")
  private Optional<String> clusterOption = Optional.empty();

  /** Looks for stack names in {@code samConfigPath}, if it is given and the file exists. */
  public StackSelection(Optional<Path> samConfigPath) {
    this.samConfigPath = samConfigPath;
  }

  public Optional<String> clusterOption() {
    return clusterOption;
  }

  /** Includes a guessed cluster, because a suggested command might not be allowed to guess. */
  Optional<String> clusterToSuggest() {
    return isStackGuessed ? stack.map(BackupStack::clusterName) : clusterOption;
  }

  /** Returns why guessing the stack failed. Empty if it succeeded or didn't run. */
  public List<String> guessErrors() {
    return guessErrors;
  }

  public Optional<Path> samConfigPath() {
    return samConfigPath;
  }

  public StackFinder createStackFinder(CommandContext context) throws IOException {
    samConfigPath
        .flatMap(SamConfigEnv::findYaml)
        .ifPresent(yaml ->
            context.warn(
                "Warning: %s is ignored, because this CLI reads only samconfig.toml. If the ignored file sets an AWS profile or Region, pass them with --profile and --region."
                    .formatted(yaml)));
    return samConfigPath.isPresent()
        ? StackFinder.of(context.aws(), samConfigPath.get())
        : new StackFinder(context.aws(), List.of(), Optional.empty());
  }

  /**
   * Looks up the CloudFormation stack that supplies the bucket, unless SNAPSHOT_BUCKET is set. Only
   * the first successful call queries CloudFormation.
   */
  public void loadStack(CommandContext context) throws IOException {
    Environment environment = new Environment(context.variables(), new InputProblems());
    Optional<String> clusterVariable = environment.text(CLUSTER_VARIABLE);
    if (clusterOption.isPresent()
        && clusterVariable.isPresent()
        && !clusterOption.equals(clusterVariable)) {
      throw new InvalidInputException(
          "--cluster differs from CLUSTER_NAME, which is %s. Unset CLUSTER_NAME and SNAPSHOT_BUCKET, or omit --cluster"
              .formatted(clusterVariable.get()));
    }
    if (isStackResolved) {
      return;
    }

    Optional<String> bucket = environment.text(BUCKET_VARIABLE);
    if (bucket.isEmpty()) {
      lookUpStack(context, clusterVariable);
    } else if (clusterOption.isPresent() && clusterVariable.isEmpty()) {
      // With CLUSTER_NAME set too, the user would have chosen this cluster's bucket explicitly.
      context.warn(
          "Warning: Using the bucket %s, because SNAPSHOT_BUCKET is set. If the cluster %s is backed up to a different bucket, unset SNAPSHOT_BUCKET."
              .formatted(bucket.get(), clusterOption.get()));
    }
    isStackResolved = true;
  }

  /** Uses {@code --cluster}, or else samconfig.toml, or else guesses among the Region's stacks. */
  private void lookUpStack(CommandContext context, Optional<String> clusterVariable)
      throws IOException {
    try {
      StackFinder finder = createStackFinder(context);
      stack =
          clusterOption.isPresent()
              ? Optional.of(finder.find(clusterOption))
              : finder.findViaSamConfig(clusterVariable);
      if (stack.isEmpty() && mayGuessStack()) {
        guessStack(finder, clusterVariable);
      }
    } catch (InvalidInputException invalidInput) {
      throw new InvalidInputException(withWorkaroundHint(invalidInput));
    } catch (ExplainedException failure) {
      throw new ExplainedException(withWorkaroundHint(failure), failure);
    }
    if (stack.isPresent() && clusterOption.isEmpty()) {
      context.printStderr(
          "Reading the snapshots of %s, from the stack %s."
              .formatted(stack.get().clusterName(), stack.get().name()));
    }
  }

  /** Adds the hint on its own line, because the message may end with a command to paste. */
  private static String withWorkaroundHint(ExplainedException failure) {
    return failure.getMessage()
        + "\nTo work without the stack, set SNAPSHOT_BUCKET and CLUSTER_NAME.";
  }

  /** {@code open --record} may not guess, because it records a restore test for the cluster. */
  private boolean mayGuessStack() {
    // Picocli injects only this mixin's own CommandSpec, so reach the parsed command line through
    // the command that the --cluster option belongs to.
    return Optional.ofNullable(specification.findOption("--cluster"))
        .map(optionSpec -> optionSpec.command().root().commandLine())
        .map(CommandLine::getParseResult)
        .map(ParseResult::subcommand)
        .filter(command -> Trait.MAY_GUESS_STACK.isDeclaredBy(command.commandSpec()))
        .filter(command -> !command.hasMatchedOption("--record"))
        .isPresent();
  }

  /**
   * Looks among the Region's stacks. A failure isn't thrown, because the user may have no stack. It
   * is only added to the later error that SNAPSHOT_BUCKET isn't set.
   */
  private void guessStack(StackFinder finder, Optional<String> clusterVariable) {
    try {
      stack = Optional.of(finder.find(clusterVariable));
      isStackGuessed = true;
    } catch (InvalidInputException noSingleStack) {
      guessErrors = noSingleStack.problems();
    } catch (ExplainedException failure) {
      guessErrors = List.of(failure.getMessage());
    }
  }

  /** Returns a copy, with SNAPSHOT_BUCKET and CLUSTER_NAME from {@code --cluster} and the stack. */
  public Map<String, String> withStackVariables(Map<String, String> variables) {
    Map<String, String> merged = new HashMap<>(variables);
    clusterOption.ifPresent(name -> merged.put(CLUSTER_VARIABLE, name));
    if (stack.isPresent()) {
      merged.put(BUCKET_VARIABLE, stack.get().bucket());
      merged.put(CLUSTER_VARIABLE, stack.get().clusterName());
    }
    return merged;
  }

  /**
   * Uploads use the stack's bucket only with {@code --cluster}. VAULT_ADDR may be staging, whose
   * data must not become production's newest snapshot just because of a samconfig.toml.
   */
  Map<String, String> withStackVariablesIfClusterOption(Map<String, String> variables) {
    return clusterOption.isPresent() ? withStackVariables(variables) : variables;
  }

  /** Advises setting ENCRYPTION_KEY to the stack's KMS key, if an upload may have needed that. */
  public Optional<String> kmsKeyAdvice(Throwable failure, Map<String, String> variables) {
    boolean mayNeedKey =
        Failures.causeChain(failure).stream()
            .anyMatch(cause -> cause instanceof BucketException s3 && s3.mayNeedKmsKey());
    String variable = StorageSettings.KMS_KEY_VARIABLE;
    return stack
        .flatMap(BackupStack::kmsKeyArn)
        .filter(key -> mayNeedKey && !key.equals(variables.get(variable)))
        .map(key ->
            "To upload with the stack's key, set %s=%s"
                .formatted(variable, TerminalText.shellQuote(key)));
  }

  Optional<String> stackProfile() {
    return stack.flatMap(found -> found.aws().profile());
  }

  /** Returns nothing unless the bucket is the stack's. Others use the shell's AWS settings. */
  public Optional<AwsClients> accountOf(String bucket) {
    return stack.filter(found -> found.bucket().equals(bucket)).map(BackupStack::aws);
  }
}
