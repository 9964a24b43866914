package vaultsnapshot.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.account.AwsProfileChoice;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.samconfig.SamConfig;

/**
 * Finds the stack of a cluster.
 *
 * @param clusters the environments of samconfig.toml that {@code setup} or a person has filled in
 * @param unreadable why an environment of that file can't be read, if there is such an environment
 */
public record StackFinder(
    AwsProfileChoice aws, List<SamConfig> clusters, Optional<String> unreadable) {
  /**
   * Creates a finder for the clusters in this samconfig.toml. If the file doesn't exist, the finder
   * has no configured clusters.
   */
  public static StackFinder of(AwsProfileChoice aws, Path file) throws IOException {
    List<SamConfig> clusters = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    if (Files.exists(file)) {
      for (SamConfig config : SamConfig.read(file).environments()) {
        try {
          if (config.isUsed() && config.namesDeployment()) {
            clusters.add(config);
          }
        } catch (InvalidInputException problem) {
          problems.add(
              "%s To skip [%s], choose another environment's cluster with --cluster NAME."
                  .formatted(problem.getMessage(), config.environment()));
        }
      }
    }
    return new StackFinder(aws, clusters, problems.stream().findFirst());
  }

  /** Returns all environments that name a stack. Fails if any environment is unreadable. */
  public List<SamConfig> allWithStackName() throws InvalidInputException {
    return withStackName(environmentsOf(Optional.empty()));
  }

  private static List<SamConfig> withStackName(List<SamConfig> environments) {
    return environments.stream().filter(config -> config.stackName().isPresent()).toList();
  }

  /**
   * Returns this cluster's environments, or all if no cluster is given. Fails if the user could
   * mean an unreadable one, because skipping it would select another cluster's stack.
   */
  private List<SamConfig> environmentsOf(Optional<String> cluster) throws InvalidInputException {
    List<SamConfig> matching = new ArrayList<>();
    for (SamConfig config : clusters) {
      if (cluster.isEmpty() || cluster.get().equals(config.cluster())) {
        matching.add(config);
      }
    }
    if (unreadable.isPresent() && (cluster.isEmpty() || matching.isEmpty())) {
      throw new InvalidInputException(unreadable.get());
    }
    return matching;
  }

  /**
   * Returns the deployed stack that samconfig.toml names for this cluster, or for the file's only
   * cluster if none is given. Returns empty, without calling AWS, if the file has no matching
   * environment.
   */
  public Optional<BackupStack> inSamConfig(Optional<String> cluster) throws ExplainedException {
    Optional<SamConfig> config = environmentOf(cluster);
    if (config.isEmpty()) {
      return Optional.empty();
    }
    BackupStack stack =
        BackupStack.require(
            AwsAccount.of(aws, config.get()), config.get().stackName().orElseThrow());
    if (cluster.isPresent() && !stack.cluster().equals(cluster.get())) {
      throw new InvalidInputException(
          config.get().file()
              + " assigns the stack %s to the cluster %s, but the deployed stack backs up %s. Correct ClusterName or stack_name."
                  .formatted(stack.name(), cluster.get(), stack.cluster()));
    }
    return Optional.of(stack);
  }

  /**
   * Returns the environment in samconfig.toml for this cluster, or the only environment if no
   * cluster is given. Returns empty if it names no stack, and fails if several environments match.
   */
  public Optional<SamConfig> environmentOf(Optional<String> cluster) throws InvalidInputException {
    List<SamConfig> matching = environmentsOf(cluster);
    List<SamConfig> named = withStackName(matching);
    Set<String> clusterNames = new HashSet<>();
    for (SamConfig config : matching) {
      clusterNames.add(
          config.cluster().isEmpty() ? "(no ClusterName in samconfig.toml)" : config.cluster());
    }
    // A cluster without a stack_name counts too, or the other cluster would be taken for the only
    // one.
    if (clusterNames.size() > 1 && !named.isEmpty()) {
      throw ambiguous(Optional.empty(), List.copyOf(clusterNames));
    }
    if (named.size() > 1) {
      throw ambiguous(
          Optional.of(named.getFirst().cluster()),
          named.stream().map(config -> config.stackName().orElseThrow()).toList());
    }
    return named.stream().findFirst();
  }

  /**
   * Returns the stack that backs up this cluster, or the only stack if no cluster is given. It
   * first tries {@link #inSamConfig}, and then searches all stacks in the Region.
   */
  public BackupStack find(Optional<String> cluster) throws ExplainedException {
    Optional<BackupStack> configured = inSamConfig(cluster);
    if (configured.isPresent()) {
      return configured.get();
    }
    List<SamConfig> unnamed = environmentsOf(cluster);
    return unnamed.size() == 1 ? searchWithoutName(unnamed.getFirst()) : searchRegion(cluster);
  }

  /**
   * Searches for an environment's stack, whose name the user may pass to each {@code sam deploy}.
   */
  private BackupStack searchWithoutName(SamConfig config) throws ExplainedException {
    try {
      return searchRegion(Optional.of(config.cluster()).filter(name -> !name.isEmpty()));
    } catch (InvalidInputException notFound) {
      throw new InvalidInputException(config.missingStackName() + " Add it there.");
    }
  }

  private BackupStack searchRegion(Optional<String> cluster) throws ExplainedException {
    AwsAccount account = AwsAccount.ofShell(aws);
    List<BackupStack> all = BackupStack.findAll(account);
    List<BackupStack> matching =
        all.stream()
            .filter(stack -> cluster.isEmpty() || cluster.get().equals(stack.cluster()))
            .toList();
    if (matching.isEmpty()) {
      String others = all.stream().map(BackupStack::cluster).collect(Collectors.joining(", "));
      throw new InvalidInputException(
          "Configuration error",
          "No stack in %s backs up %s. Check the Region and your AWS profile.%s\n%s"
              .formatted(
                  account.region(),
                  cluster.map(name -> "the cluster '" + name + "'").orElse("a cluster"),
                  all.isEmpty()
                      ? " To back up from this machine instead of Lambda, run 'vault-snapshot snapshot'."
                      : " Clusters with a stack in this Region: " + others,
                  BackupStack.retainedBucketAdvice(account)));
    }
    if (matching.size() > 1) {
      throw ambiguous(
          cluster,
          matching.stream().map(one -> cluster.isEmpty() ? one.cluster() : one.name()).toList());
    }
    matching.getFirst().requireFunction();
    return matching.getFirst();
  }

  private static InvalidInputException ambiguous(Optional<String> cluster, List<String> names) {
    String list = names.stream().sorted().collect(Collectors.joining(", "));
    return new InvalidInputException(
        "Configuration error",
        cluster.isEmpty()
            ? "There are several clusters: %s. Choose one with --cluster NAME.".formatted(list)
            : "Several stacks back up %s: %s. For check and backup, choose one with --stack-name."
                .formatted(cluster.get(), list));
  }
}
