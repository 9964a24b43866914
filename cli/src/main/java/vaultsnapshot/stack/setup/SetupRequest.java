package vaultsnapshot.stack.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.samconfig.SamConfig;

/**
 * The user's arguments to {@code setup}.
 *
 * @param role the name of the AppRole and of its policy
 * @param parameters additional template parameters to write to samconfig.toml
 */
public record SetupRequest(
    String cluster,
    String role,
    Path file,
    Optional<String> environment,
    Map<String, String> parameters) {
  /**
   * Reads samconfig.toml, and returns this cluster's existing SAM environment, or a new one for it.
   * Fails rather than return an environment that belongs to another cluster.
   */
  public SamConfig readConfig() throws IOException {
    SamConfig first = SamConfig.read(file);
    List<String> own = new ArrayList<>();
    for (SamConfig used : first.used()) {
      if (used.isTable(SamConfig.OVERRIDES)
          && !used.parameters().keySet().containsAll(List.of("ClusterName", SamConfig.SECRET))) {
        throw new InvalidInputException(
            file.toString(),
            "the SAM environment [%s] lacks ClusterName or CredentialsSecretArn. Add them to its parameter_overrides; 'vault-snapshot check' shows the deployed values. They may have been removed by 'sam deploy --save-params', which keeps only the parameters on its command line."
                .formatted(used.environment()));
      }
      if (cluster.equals(used.parameters().get("ClusterName"))) {
        own.add(used.environment());
      }
    }
    if (environment.isEmpty() && own.size() > 1) {
      throw new InvalidInputException(
          file.toString(),
          "the environments %s have the same ClusterName. Choose one with --config-env."
              .formatted(own));
    }
    String fresh = isTaken(first) ? cluster.replace('.', '-') : SamConfig.DEFAULT;
    SamConfig config = first.in(environment.orElse(own.isEmpty() ? fresh : own.getFirst()));
    if (!own.contains(config.environment()) && isTaken(config)) {
      throw new InvalidInputException(
          file.toString(),
          "the SAM environment [%s] or its stack '%s' belongs to another cluster, whose backups would stop if you reused it. Choose a new environment name with --config-env."
              .formatted(config.environment(), stack(config)));
    }
    return config;
  }

  /**
   * Returns whether this SAM environment, or another one with the same stack name, is already set
   * up for a cluster.
   */
  private static boolean isTaken(SamConfig config) throws InvalidInputException {
    return config.used().stream().anyMatch(used -> stack(used).equals(stack(config)));
  }

  static String stack(SamConfig config) {
    String suffix =
        config.environment().equals(SamConfig.DEFAULT) ? "" : "-" + config.environment();
    return config.setting("stack_name").orElse("vault-snapshot" + suffix.replace('_', '-'));
  }
}
