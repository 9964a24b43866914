package vaultsnapshot.account;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import vaultsnapshot.account.ProfileChain.CredentialKind;

/**
 * Caches the AWS credential providers for one CLI command. A cached provider ignores the settings
 * that later calls pass. The caller synchronizes access.
 */
final class CredentialProviders {
  private final AwsVariables variables;
  private final Map<ProfileChain.Link, LazyCredentialsProvider> byProfile = new HashMap<>();
  private Optional<AwsCredentialsProvider> defaultProvider = Optional.empty();

  CredentialProviders(AwsVariables variables) {
    this.variables = variables;
  }

  /** Unlike the SDK's chain, this never falls back to variables or this machine's IAM role. */
  AwsCredentialsProvider forProfile(ClientSettings settings) {
    ProfileChain chain = ProfileChain.of(settings.files(), settings.profile());
    return cachedProvider(chain, settings)
        .withFailureExplanation(failure -> AwsLoginErrors.explain(chain, failure));
  }

  /** Returns the credentials to use if neither an option nor samconfig.toml names a profile. */
  AwsCredentialsProvider defaultProvider(ClientSettings settings) {
    if (defaultProvider.isEmpty()) {
      defaultProvider = Optional.of(chooseFromEnvironment(settings));
    }
    return defaultProvider.orElseThrow();
  }

  boolean environmentHasCredentials() {
    return variables.accessKeys().isPresent() || hasWebIdentity();
  }

  private AwsCredentialsProvider chooseFromEnvironment(ClientSettings settings) {
    Optional<AwsCredentials> keys = variables.accessKeys();
    if (keys.isPresent()) {
      return StaticCredentialsProvider.create(keys.get());
    }
    SdkProviders providers = new SdkProviders(variables, settings);
    CredentialKind kind = ProfileChain.of(settings.files(), settings.profile()).first().kind();
    // As in SAM, a profile's role overrides a web identity in the environment, but the profile's
    // other credential sources don't.
    if (hasWebIdentity() && kind != CredentialKind.ROLE) {
      return new LazyCredentialsProvider(providers::environmentWebIdentity)
          .withFailureExplanation(AwsLoginErrors::webIdentityError);
    }
    return kind == CredentialKind.NONE
        ? new LazyCredentialsProvider(providers::machineRole)
        : forProfile(settings);
  }

  private boolean hasWebIdentity() {
    return variables.get(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE).isPresent()
        && variables.get(SdkSystemSetting.AWS_ROLE_ARN).isPresent();
  }

  private LazyCredentialsProvider cachedProvider(ProfileChain chain, ClientSettings settings) {
    Optional<AwsCredentialsProvider> sourceProvider =
        chain.sourceChain().map(sourceChain -> cachedProvider(sourceChain, settings));
    SdkProviders providers = new SdkProviders(variables, settings);
    return byProfile.computeIfAbsent(
        chain.first(),
        link -> new LazyCredentialsProvider(() -> providers.forProfile(link, sourceProvider)));
  }
}
