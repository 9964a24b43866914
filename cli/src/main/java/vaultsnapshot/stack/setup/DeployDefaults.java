package vaultsnapshot.stack.setup;

import java.util.Optional;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.samconfig.SamConfig;
import vaultsnapshot.stack.samconfig.Toml;

/** Adds the settings that {@code sam deploy} needs to a new environment in samconfig.toml. */
public final class DeployDefaults {
  public static final String BUILT_TEMPLATE = ".aws-sam/build/template.yaml";

  private DeployDefaults() {}

  static SamConfig addTo(SamConfig environment, String region) throws InvalidInputException {
    String stack = SetupRequest.stack(environment);
    // Save the Region explicitly. SAM doesn't read AWS_REGION, so it could otherwise deploy to a
    // different Region than the one with the Secrets Manager secret.
    SamConfig config =
        environment.withVersion().withSetting("stack_name", stack).withSetting("region", region);
    if (config.setting("capabilities").isEmpty()) {
      config = config.withSource("capabilities", Toml.quote("CAPABILITY_IAM"));
    }
    // SAM requires exactly one of s3_bucket and resolve_s3.
    config = config.withSource("resolve_s3", String.valueOf(config.setting("s3_bucket").isEmpty()));
    if (!hasOwnPrefix(config)) {
      config = config.withSource("s3_prefix", Toml.quote(stack));
    }
    if (config.setting("template").isEmpty() && config.setting("template_file").isEmpty()) {
      config = config.withSource("template", Toml.quote(BUILT_TEMPLATE));
    }
    return config;
  }

  /**
   * Returns whether the SAM environment has an {@code s3_prefix} that no other stack uses. The
   * prefixes from the sample samconfig.toml don't count as unique, because a stack deployed from
   * another clone of the repository may use them.
   */
  private static boolean hasOwnPrefix(SamConfig config) throws InvalidInputException {
    Optional<String> prefix = config.setting("s3_prefix");
    return !prefix.orElse("").matches("|vault-snapshot(-staging)?")
        && config.used().stream().noneMatch(other -> other.setting("s3_prefix").equals(prefix));
  }
}
