package vaultsnapshot.stack.setup;

import java.util.Optional;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.samconfig.SamEnvironment;
import vaultsnapshot.stack.samconfig.Toml;

/** Adds the settings that {@code sam deploy} needs to a new environment in samconfig.toml. */
public final class DeployDefaults {
  public static final String BUILT_TEMPLATE = ".aws-sam/build/template.yaml";

  private DeployDefaults() {}

  static SamEnvironment addTo(SamEnvironment environment, String region)
      throws InvalidInputException {
    String stack = SetupRequest.stackNameOrDefault(environment);
    // Save the Region explicitly. SAM doesn't read AWS_REGION, so it could otherwise deploy to a
    // different Region than the one with the Secrets Manager secret.
    SamEnvironment config =
        environment
            .withVersion()
            .withSettingIfAbsent("stack_name", stack)
            .withSettingIfAbsent("region", region);
    if (config.setting("capabilities").isEmpty()) {
      config = config.withRawSetting("capabilities", Toml.quote("CAPABILITY_IAM"));
    }
    // SAM requires exactly one of s3_bucket and resolve_s3.
    config =
        config.withRawSetting("resolve_s3", String.valueOf(config.setting("s3_bucket").isEmpty()));
    if (!hasOwnPrefix(config)) {
      config = config.withRawSetting("s3_prefix", Toml.quote(stack));
    }
    if (config.setting("template").isEmpty() && config.setting("template_file").isEmpty()) {
      config = config.withRawSetting("template", Toml.quote(BUILT_TEMPLATE));
    }
    return config;
  }

  /**
   * Returns whether the SAM environment has an {@code s3_prefix} that no other stack uses. The
   * prefixes from the sample samconfig.toml don't count as unique, because a stack deployed from
   * another clone of the repository may use them.
   */
  private static boolean hasOwnPrefix(SamEnvironment environment) throws InvalidInputException {
    Optional<String> prefix = environment.setting("s3_prefix");
    return !prefix.orElse("").matches("|vault-snapshot(-staging)?")
        && environment.setUpEnvironments().stream()
            .noneMatch(other -> other.setting("s3_prefix").equals(prefix));
  }
}
