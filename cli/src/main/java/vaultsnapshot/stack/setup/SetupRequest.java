package vaultsnapshot.stack.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/**
 * The user's arguments to {@code setup}.
 *
 * @param roleName the name of the AppRole and of its policy
 * @param parameters additional template parameters to write to samconfig.toml
 */
public record SetupRequest(
    String cluster,
    String roleName,
    Path samConfigFile,
    Optional<String> environmentName,
    Map<String, String> parameters) {
  /**
   * Reads samconfig.toml, and returns this cluster's existing SAM environment, or a new one for it.
   * Fails rather than return an environment that belongs to another cluster.
   */
  public SamConfigEnv chooseEnvironment() throws IOException {
    SamConfigEnv defaultEnv = SamConfigEnv.read(samConfigFile);
    List<String> matches = new ArrayList<>();
    for (SamConfigEnv candidate : defaultEnv.envsAlreadySetUp()) {
      // 'sam deploy --save-params' writes a table, and can drop parameters.
      List<String> required = List.of("ClusterName", SamConfigEnv.SECRET_ARN_PARAMETER);
      if (candidate.isTomlTable(SamConfigEnv.OVERRIDES_KEY)
          && !candidate.parameters().keySet().containsAll(required)) {
        throw new InvalidInputException(
            samConfigFile.toString(),
            "the SAM environment [%s] lacks ClusterName or CredentialsSecretArn. Add them to its parameter_overrides; 'vault-snapshot check' shows the deployed values. They may have been removed by 'sam deploy --save-params', which keeps only the parameters on its command line."
                .formatted(candidate.environmentName()));
      }
      if (cluster.equals(candidate.parameters().get("ClusterName"))) {
        matches.add(candidate.environmentName());
      }
    }
    if (environmentName.isEmpty() && matches.size() > 1) {
      throw new InvalidInputException(
          samConfigFile.toString(),
          "the environments %s have the same ClusterName. Choose one with --config-env."
              .formatted(matches));
    }
    String newName = isTaken(defaultEnv) ? cluster.replace('.', '-') : SamConfigEnv.DEFAULT_NAME;
    SamConfigEnv chosen =
        defaultEnv.forEnvironment(
            environmentName.orElse(matches.isEmpty() ? newName : matches.getFirst()));
    if (!matches.contains(chosen.environmentName()) && isTaken(chosen)) {
      throw new InvalidInputException(
          samConfigFile.toString(),
          "the SAM environment [%s] or its stack '%s' belongs to another cluster, whose backups would stop if you reused it. Choose a new environment name with --config-env."
              .formatted(chosen.environmentName(), stackNameOrDefault(chosen)));
    }
    return chosen;
  }

  /** Returns whether an environment with this one's stack name is already set up. */
  private static boolean isTaken(SamConfigEnv configEnv) throws InvalidInputException {
    return configEnv.envsAlreadySetUp().stream()
        .anyMatch(candidate -> stackNameOrDefault(candidate).equals(stackNameOrDefault(configEnv)));
  }

  static String stackNameOrDefault(SamConfigEnv configEnv) {
    String suffix =
        configEnv.environmentName().equals(SamConfigEnv.DEFAULT_NAME)
            ? ""
            : "-" + configEnv.environmentName();
    // CloudFormation allows no underscore in a stack's name.
    return configEnv.setting("stack_name").orElse("vault-snapshot" + suffix.replace('_', '-'));
  }
}
