package vaultsnapshot.account;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SystemSetting;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.errors.InputProblems;

/** The AWS environment variables. An empty variable counts as unset. */
final class AwsVariables {
  private final Map<String, String> variables;

  AwsVariables(Map<String, String> variables) {
    this.variables = Map.copyOf(variables);
  }

  Optional<String> get(String name) {
    return nonBlank(variables.get(name));
  }

  Environment toEnvironment() {
    return new Environment(variables, new InputProblems());
  }

  /** As in the SDK, a setting's system property overrides its environment variable. */
  Optional<String> get(SystemSetting setting) {
    return nonBlank(System.getProperty(setting.property()))
        .or(() -> get(setting.environmentVariable()));
  }

  /** As in SAM, AWS_DEFAULT_PROFILE overrides AWS_PROFILE. */
  String profile() {
    return get("AWS_DEFAULT_PROFILE")
        .or(() -> get(ProfileFileSystemSetting.AWS_PROFILE))
        .orElse("default");
  }

  Optional<String> region() {
    return get(SdkSystemSetting.AWS_REGION).or(() -> get("AWS_DEFAULT_REGION"));
  }

  /** Returns the access keys, if both the key ID and the secret key are set. */
  Optional<AwsCredentials> accessKeys() {
    return AccessKeys.toCredentials(
        get(SdkSystemSetting.AWS_ACCESS_KEY_ID),
        get(SdkSystemSetting.AWS_SECRET_ACCESS_KEY),
        get(SdkSystemSetting.AWS_SESSION_TOKEN));
  }

  boolean allowsInstanceMetadata() {
    return !Boolean.parseBoolean(get(SdkSystemSetting.AWS_EC2_METADATA_DISABLED).orElse("false"));
  }

  Path expandTilde(String name) {
    return HomeDirectory.expandTilde(name, variables);
  }

  private static Optional<String> nonBlank(@Nullable String value) {
    return Optional.ofNullable(value).map(String::strip).filter(text -> !text.isEmpty());
  }
}
