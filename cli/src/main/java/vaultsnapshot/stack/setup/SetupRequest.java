package vaultsnapshot.stack.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.samconfig.SamEnvironment;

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
  public SamEnvironment readConfig() throws IOException {
    SamEnvironment first = SamEnvironment.read(file);
    List<String> own = new ArrayList<>();
    for (SamEnvironment used : first.setUpEnvironments()) {
      if (used.isTable(SamEnvironment.OVERRIDES)
          && !used.parameters()
              .keySet()
              .containsAll(List.of("ClusterName", SamEnvironment.SECRET_ARN_PARAMETER))) {
        throw new InvalidInputException(
            file.toString(),
            "the SAM environment [%s] lacks ClusterName or CredentialsSecretArn. Add them to its parameter_overrides; 'vault-snapshot check' shows the deployed values. They may have been removed by 'sam deploy --save-params', which keeps only the parameters on its command line."
                .formatted(used.environmentName()));
      }
      if (cluster.equals(used.parameters().get("ClusterName"))) {
        own.add(used.environmentName());
      }
    }
    if (environment.isEmpty() && own.size() > 1) {
      throw new InvalidInputException(
          file.toString(),
          "the environments %s have the same ClusterName. Choose one with --config-env."
              .formatted(own));
    }
    String fresh = isTaken(first) ? cluster.replace('.', '-') : SamEnvironment.DEFAULT;
    SamEnvironment config =
        first.forEnvironment(environment.orElse(own.isEmpty() ? fresh : own.getFirst()));
    if (!own.contains(config.environmentName()) && isTaken(config)) {
      throw new InvalidInputException(
          file.toString(),
          "the SAM environment [%s] or its stack '%s' belongs to another cluster, whose backups would stop if you reused it. Choose a new environment name with --config-env."
              .formatted(config.environmentName(), stackNameOrDefault(config)));
    }
    return config;
  }

  /**
   * Returns whether this SAM environment, or another one with the same stack name, is already set
   * up for a cluster.
   */
  private static boolean isTaken(SamEnvironment environment) throws InvalidInputException {
    return environment.setUpEnvironments().stream()
        .anyMatch(used -> stackNameOrDefault(used).equals(stackNameOrDefault(environment)));
  }

  static String stackNameOrDefault(SamEnvironment environment) {
    String suffix =
        environment.environmentName().equals(SamEnvironment.DEFAULT)
            ? ""
            : "-" + environment.environmentName();
    return environment.setting("stack_name").orElse("vault-snapshot" + suffix.replace('_', '-'));
  }
}
