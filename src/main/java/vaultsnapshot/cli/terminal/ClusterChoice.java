package vaultsnapshot.cli.terminal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.stack.AwsAccount;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.SamConfig;
import vaultsnapshot.stack.StackFinder;

/**
 * The option {@code --cluster}, and the stack that gives a command its bucket. The stack is asked
 * only if SNAPSHOT_BUCKET isn't set, because CloudFormation can be down in an outage. It never
 * gives the address of a Vault.
 */
public final class ClusterChoice {
  private static final String BUCKET = "SNAPSHOT_BUCKET";
  private static final String CLUSTER = "CLUSTER_NAME";

  private final Optional<Path> samConfig;
  private Optional<BackupStack> stack = Optional.empty();
  private boolean isDecided;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Use this cluster's stack and bucket.")
  private Optional<String> option = Optional.empty();

  /**
   * @param samConfig where to look for the stacks' names. The file doesn't need to exist
   */
  public ClusterChoice(Optional<Path> samConfig) {
    this.samConfig = samConfig;
  }

  /** Returns the value of {@code --cluster}. */
  public Optional<String> option() {
    return option;
  }

  /** Returns the default samconfig.toml, if this context uses one. */
  public Optional<Path> samConfig() {
    return samConfig;
  }

  public StackFinder finder(CommandContext context) throws IOException {
    samConfig
        .flatMap(SamConfig::findYaml)
        .ifPresent(yaml ->
            context.warn(
                "Warning: %s is ignored, because this CLI reads only samconfig.toml. If the ignored file sets an AWS profile or Region, pass them with --profile and --region."
                    .formatted(yaml)));
    return samConfig.isPresent()
        ? StackFinder.of(context.aws(), samConfig.get())
        : new StackFinder(context.aws(), List.of());
  }

  /** Finds the stack, unless the variables name a bucket. Asks CloudFormation only once. */
  public void findBucket(CommandContext context) throws IOException {
    Environment given = new Environment(context.variables(), new Problems());
    Optional<String> variable = given.text(CLUSTER);
    if (option.isPresent() && variable.isPresent() && !option.equals(variable)) {
      throw new InvalidInputException(
          ("--cluster differs from CLUSTER_NAME, which is %s. Unset CLUSTER_NAME and SNAPSHOT_BUCKET,"
                  + " or omit --cluster")
              .formatted(variable.get()));
    }
    if (isDecided) {
      return;
    }
    if (given.text(BUCKET).isPresent()) {
      isDecided = true;
      // With both variables, people have named the cluster's bucket themselves.
      if (option.isPresent() && variable.isEmpty()) {
        context.warn(
            ("Warning: Using the bucket %s, because SNAPSHOT_BUCKET is set. If the cluster %s"
                    + " is backed up to a different bucket, unset SNAPSHOT_BUCKET.")
                .formatted(given.text(BUCKET).orElseThrow(), option.get()));
      }
      return;
    }
    try {
      stack =
          option.isPresent()
              ? Optional.of(finder(context).find(option))
              : finder(context).inSamConfig(variable);
    } catch (InvalidInputException wrong) {
      throw wrong;
    } catch (ExplainedException failure) {
      throw new ExplainedException(
          failure.getMessage()
              + " To work without the stack, set SNAPSHOT_BUCKET and CLUSTER_NAME.",
          failure);
    }
    isDecided = true;
    if (stack.isPresent() && option.isEmpty()) {
      context.note(
          "Reading the snapshots of %s, from the stack %s."
              .formatted(stack.get().cluster(), stack.get().name()));
    }
  }

  /** Adds the bucket and the cluster that {@link #findBucket} has found. */
  public Map<String, String> forReading(Map<String, String> variables) {
    Map<String, String> all = new HashMap<>(variables);
    option.ifPresent(name -> all.put(CLUSTER, name));
    if (stack.isPresent()) {
      all.put(BUCKET, stack.get().bucket());
      all.put(CLUSTER, stack.get().cluster());
    }
    return all;
  }

  /**
   * Adds them only if the user has named the cluster. VAULT_ADDR can be any Vault, and staging's
   * data must not become production's newest snapshot just because of the current folder.
   */
  Map<String, String> forWriting(Map<String, String> variables) {
    return option.isPresent() ? forReading(variables) : variables;
  }

  /** Returns the AWS profile of the stack that {@link #findBucket} has found. */
  Optional<String> stackProfile() {
    return stack.flatMap(found -> found.account().profile());
  }

  /** Returns the Region and profile of a stack's bucket. For other buckets, the shell's apply. */
  public Optional<AwsAccount> accountOf(String bucket) {
    return stack.filter(found -> found.bucket().equals(bucket)).map(BackupStack::account);
  }
}
