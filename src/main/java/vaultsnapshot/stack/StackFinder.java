package vaultsnapshot.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.account.AwsProfileChoice;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.samconfig.SamConfig;

/**
 * Finds the stack of a cluster.
 *
 * @param clusters the environments of samconfig.toml that {@code setup} or a person has filled in
 */
public record StackFinder(AwsProfileChoice aws, List<SamConfig> clusters) {
  /**
   * Creates a finder for the clusters in this samconfig.toml. If the file doesn't exist, the finder
   * has no configured clusters.
   */
  public static StackFinder of(AwsProfileChoice aws, Path file) throws IOException {
    List<SamConfig> clusters = new ArrayList<>();
    if (Files.exists(file)) {
      for (SamConfig config : SamConfig.read(file).used()) {
        if (config.stackName().isPresent()) {
          clusters.add(config);
        }
      }
    }
    return new StackFinder(aws, clusters);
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
   * cluster is given. Fails if several environments match.
   */
  public Optional<SamConfig> environmentOf(Optional<String> cluster) throws InvalidInputException {
    List<SamConfig> matching = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (SamConfig config : clusters) {
      if (cluster.isEmpty() || cluster.get().equals(config.cluster())) {
        matching.add(config);
        names.add(cluster.isEmpty() ? config.cluster() : config.stackName().orElseThrow());
      }
    }
    if (matching.size() > 1) {
      throw ambiguous(cluster, names);
    }
    return matching.stream().findFirst();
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
          "No stack in %s backs up %s. Check the Region and your AWS profile.%s"
              .formatted(
                  account.region(),
                  cluster.map(name -> "the cluster '" + name + "'").orElse("a cluster"),
                  all.isEmpty()
                      ? " To back up from this machine instead of Lambda, run 'vault-snapshot snapshot'."
                      : " Clusters with a stack in this Region: " + others));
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
            : "Several stacks back up %s: %s. For check and backup, choose one with --stack-name. For other commands, set SNAPSHOT_BUCKET and CLUSTER_NAME."
                .formatted(cluster.get(), list));
  }
}
