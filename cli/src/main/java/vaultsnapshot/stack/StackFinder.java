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
import vaultsnapshot.account.AwsSessions;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/**
 * Finds the stack of a cluster.
 *
 * @param configEnvs the environments of samconfig.toml that are set up for a cluster
 * @param firstReadError why an environment of that file can't be read, if there is one
 */
public record StackFinder(
    AwsSessions sessions, List<SamConfigEnv> configEnvs, Optional<String> firstReadError) {
  /** Reads samconfig.toml. If it doesn't exist, the finder has no configured clusters. */
  public static StackFinder of(AwsSessions sessions, Path file) throws IOException {
    List<SamConfigEnv> usable = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    if (Files.exists(file)) {
      for (SamConfigEnv configEnv : SamConfigEnv.read(file).allEnvs()) {
        try {
          if (configEnv.isSetUp() && configEnv.specifiesStackClusterOrSecret()) {
            usable.add(configEnv);
          }
        } catch (InvalidInputException problem) {
          problems.add(
              "%s To skip [%s], choose another environment's cluster with --cluster NAME."
                  .formatted(problem.getMessage(), configEnv.environmentName()));
        }
      }
    }
    return new StackFinder(sessions, usable, problems.stream().findFirst());
  }

  /** Returns all environments that name a stack. Fails if any environment is unreadable. */
  public List<SamConfigEnv> environmentsWithStackName() throws InvalidInputException {
    return withStackName(matching(Optional.empty()));
  }

  private static List<SamConfigEnv> withStackName(List<SamConfigEnv> configEnvs) {
    return configEnvs.stream().filter(configEnv -> configEnv.stackName().isPresent()).toList();
  }

  /**
   * Returns this cluster's environments, or all if no cluster is given. Fails if the user could
   * mean an unreadable one, because skipping it would select another cluster's stack.
   */
  private List<SamConfigEnv> matching(Optional<String> cluster) throws InvalidInputException {
    List<SamConfigEnv> matches = new ArrayList<>();
    for (SamConfigEnv configEnv : configEnvs) {
      if (cluster.isEmpty() || cluster.get().equals(configEnv.clusterName())) {
        matches.add(configEnv);
      }
    }
    if (firstReadError.isPresent() && (cluster.isEmpty() || matches.isEmpty())) {
      throw new InvalidInputException(firstReadError.get());
    }
    return matches;
  }

  /** Returns the stack of the cluster's SAM environment. If none matches, doesn't call AWS. */
  public Optional<BackupStack> findViaSamConfig(Optional<String> cluster)
      throws ExplainedException {
    Optional<SamConfigEnv> configEnv = findEnvironment(cluster);
    if (configEnv.isEmpty()) {
      return Optional.empty();
    }
    BackupStack stack =
        BackupStack.require(
            AwsClients.of(sessions, configEnv.get()), configEnv.get().stackName().orElseThrow());
    if (cluster.isPresent() && !stack.clusterName().equals(cluster.get())) {
      throw new InvalidInputException(
          configEnv.get().file()
              + " assigns the stack %s to the cluster %s, but the deployed stack backs up %s. Correct ClusterName or stack_name."
                  .formatted(stack.name(), cluster.get(), stack.clusterName()));
    }
    return Optional.of(stack);
  }

  /**
   * Returns the environment in samconfig.toml for this cluster, or the only environment if no
   * cluster is given. Returns empty if it names no stack, and fails if several environments match.
   */
  public Optional<SamConfigEnv> findEnvironment(Optional<String> cluster)
      throws InvalidInputException {
    List<SamConfigEnv> matches = matching(cluster);
    List<SamConfigEnv> withStack = withStackName(matches);
    Set<String> clusterNames = new HashSet<>();
    for (SamConfigEnv configEnv : matches) {
      clusterNames.add(
          configEnv.clusterName().isEmpty()
              ? "(no ClusterName in samconfig.toml)"
              : configEnv.clusterName());
    }
    // Count clusters without a stack_name too, because the user could mean one of them.
    if (clusterNames.size() > 1 && !withStack.isEmpty()) {
      throw ambiguityError(Optional.empty(), List.copyOf(clusterNames));
    }
    if (withStack.size() > 1) {
      throw ambiguityError(
          Optional.of(withStack.getFirst().clusterName()),
          withStack.stream().map(configEnv -> configEnv.stackName().orElseThrow()).toList());
    }
    return withStack.stream().findFirst();
  }

  /** Returns the stack that backs up this cluster, or the only stack if no cluster is given. */
  public BackupStack find(Optional<String> cluster) throws ExplainedException {
    Optional<BackupStack> configuredStack = findViaSamConfig(cluster);
    if (configuredStack.isPresent()) {
      return configuredStack.get();
    }
    List<SamConfigEnv> candidates = matching(cluster);
    return candidates.size() == 1
        ? searchWithoutName(candidates.getFirst())
        : searchRegion(cluster);
  }

  /** The file may have no stack name because the user passes it to each {@code sam deploy}. */
  private BackupStack searchWithoutName(SamConfigEnv configEnv) throws ExplainedException {
    try {
      return searchRegion(Optional.of(configEnv.clusterName()).filter(name -> !name.isEmpty()));
    } catch (InvalidInputException notFound) {
      throw new InvalidInputException(configEnv.missingStackNameMessage() + " Add it there.");
    }
  }

  private BackupStack searchRegion(Optional<String> cluster) throws ExplainedException {
    AwsClients aws = AwsClients.withoutSamConfig(sessions);
    List<BackupStack> stacks = BackupStack.findAll(aws);
    List<BackupStack> matches =
        stacks.stream()
            .filter(stack -> cluster.isEmpty() || cluster.get().equals(stack.clusterName()))
            .toList();
    if (matches.isEmpty()) {
      String otherClusters =
          stacks.stream().map(BackupStack::clusterName).collect(Collectors.joining(", "));
      throw new InvalidInputException(
          "Configuration error",
          "No stack in %s backs up %s. Check the Region and your AWS profile.%s\n%s"
              .formatted(
                  aws.region(),
                  cluster.map(name -> "the cluster '" + name + "'").orElse("a cluster"),
                  stacks.isEmpty()
                      ? " To back up from this machine instead of Lambda, run 'vault-snapshot snapshot'."
                      : " Clusters with a stack in this Region: " + otherClusters,
                  BackupStack.deletedStackAdvice(aws)));
    }
    if (matches.size() > 1) {
      throw ambiguityError(
          cluster,
          matches.stream()
              .map(stack -> cluster.isEmpty() ? stack.clusterName() : stack.name())
              .toList());
    }
    matches.getFirst().requireUsable();
    return matches.getFirst();
  }

  private static InvalidInputException ambiguityError(
      Optional<String> cluster, List<String> names) {
    String joinedNames = names.stream().sorted().collect(Collectors.joining(", "));
    return new InvalidInputException(
        "Configuration error",
        cluster.isEmpty()
            ? "There are several clusters: %s. Choose one with --cluster NAME."
                .formatted(joinedNames)
            : "Several stacks back up %s: %s. For check and backup, choose one with --stack-name."
                .formatted(cluster.get(), joinedNames));
  }
}
