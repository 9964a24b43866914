package vaultsnapshot.cli.terminal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.stack.AwsAccount;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.SamConfig;
import vaultsnapshot.stack.StackFinder;

/**
 * The option {@code --cluster}, and the CloudFormation stack that supplies a command's bucket. The
 * stack is queried only if SNAPSHOT_BUCKET isn't set, because CloudFormation can be down in an
 * outage. The stack never supplies Vault's address.
 */
public final class ClusterChoice {
  private static final String BUCKET = "SNAPSHOT_BUCKET";
  private static final String CLUSTER = "CLUSTER_NAME";

  /** Only commands that write nothing may guess their stack from the Region. */
  private static final Set<String> READING_COMMANDS =
      Set.of("list", "verify", "kv", "diff", "usage", "open");

  private final Optional<Path> samConfig;
  private Optional<BackupStack> stack = Optional.empty();
  private boolean isDecided;
  private boolean isGuessed;
  private List<String> searchProblems = List.of();

  @Spec private CommandSpec specification = CommandSpec.create();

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

  /**
   * Returns the {@code --cluster} value for a suggested command. It includes a guessed cluster,
   * because the suggested command may not guess.
   */
  Optional<String> optionToSuggest() {
    return isGuessed ? stack.map(BackupStack::cluster) : option;
  }

  /** Returns why a search of the Region chose no stack. Empty if there was no such search. */
  public List<String> searchProblems() {
    return searchProblems;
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
      // Don't warn if CLUSTER_NAME is set too: the user has then chosen this cluster's bucket
      // explicitly.
      if (option.isPresent() && variable.isEmpty()) {
        context.warn(
            ("Warning: Using the bucket %s, because SNAPSHOT_BUCKET is set. If the cluster %s"
                    + " is backed up to a different bucket, unset SNAPSHOT_BUCKET.")
                .formatted(given.text(BUCKET).orElseThrow(), option.get()));
      }
      return;
    }
    try {
      StackFinder finder = finder(context);
      stack = option.isPresent() ? Optional.of(finder.find(option)) : finder.inSamConfig(variable);
      if (stack.isEmpty() && commandOnlyReads()) {
        searchRegion(finder, variable);
      }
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

  private boolean commandOnlyReads() {
    // Picocli only injects this mixin's own model. Its option leads to the parser that uses it.
    return Optional.ofNullable(specification.findOption("--cluster"))
        .map(cluster -> cluster.command().root().commandLine())
        .map(CommandLine::getParseResult)
        .map(ParseResult::subcommand)
        .filter(command -> READING_COMMANDS.contains(command.commandSpec().name()))
        .filter(command -> !command.hasMatchedOption("--record"))
        .isPresent();
  }

  /**
   * A failed search only adds to the error about SNAPSHOT_BUCKET, because there may be no stack.
   */
  private void searchRegion(StackFinder finder, Optional<String> cluster) {
    try {
      stack = Optional.of(finder.find(cluster));
      isGuessed = true;
    } catch (InvalidInputException unclear) {
      searchProblems = unclear.problems();
    } catch (ExplainedException failure) {
      searchProblems = List.of(failure.getMessage());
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
   * Adds the stack's bucket and cluster to the variables, but only if the user has named the
   * cluster. VAULT_ADDR can be any Vault, and staging's data must not become production's newest
   * snapshot just because of the current directory.
   */
  Map<String, String> forWriting(Map<String, String> variables) {
    return option.isPresent() ? forReading(variables) : variables;
  }

  /** Returns the AWS profile of the stack that {@link #findBucket} has found. */
  Optional<String> stackProfile() {
    return stack.flatMap(found -> found.account().profile());
  }

  /**
   * Returns the stack's AWS profile and Region if this is the stack's bucket. Other buckets use the
   * shell's settings.
   */
  public Optional<AwsAccount> accountOf(String bucket) {
    return stack.filter(found -> found.bucket().equals(bucket)).map(BackupStack::account);
  }
}
