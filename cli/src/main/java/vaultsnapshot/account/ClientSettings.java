package vaultsnapshot.account;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.TlsTrustManagersProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import vaultsnapshot.core.aws.AwsEndpoints;
import vaultsnapshot.core.aws.AwsHttpClients;
import vaultsnapshot.core.config.Environment;

/** The profile settings for every AWS client, including those that fetch credentials. */
record ClientSettings(
    AwsVariables variables,
    ProfileFiles files,
    String profile,
    String region,
    Optional<TlsTrustManagersProvider> trustManagers,
    Optional<ClockCheck> clockCheck) {
  /** The services whose name in variables and the config file isn't that of their SDK package. */
  private static final Map<String, String> SERVICE_NAMES_BY_PACKAGE =
      Map.of("secretsmanager", "secrets_manager", "ssooidc", "sso_oidc");

  ClientSettings inRegion(String otherRegion) {
    return new ClientSettings(variables, files, profile, otherRegion, trustManagers, clockCheck);
  }

  <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C buildClient(
      B builder, Apache5HttpClient.Builder httpClient, AwsCredentialsProvider credentials) {
    return configure(builder, credentials).httpClientBuilder(withCaBundle(httpClient)).build();
  }

  Apache5HttpClient.Builder withCaBundle(Apache5HttpClient.Builder httpClient) {
    trustManagers.ifPresent(httpClient::tlsTrustManagersProvider);
    return httpClient;
  }

  /** Sets everything but the HTTP client. */
  <B extends AwsClientBuilder<B, C>, C> B configure(B builder, AwsCredentialsProvider credentials) {
    overrideEndpointIfBlank(builder);
    // The SDK reads the endpoints, and the FIPS and dual-stack settings, from this profile.
    ClientOverrideConfiguration existing = builder.overrideConfiguration();
    ClientOverrideConfiguration.Builder overrides =
        existing.toBuilder().defaultProfileFile(files.mergedFile()).defaultProfileName(profile);
    // Don't apply max_attempts to a client that has its own retry strategy: retrying a Lambda
    // invocation, for example, would take a second backup.
    Optional<Integer> attempts = maxAttempts();
    if (attempts.isPresent() && existing.retryStrategy().isEmpty()) {
      overrides.retryStrategy(retries -> retries.maxAttempts(attempts.get()));
    }
    clockCheck.ifPresent(overrides::addExecutionInterceptor);
    builder.overrideConfiguration(overrides.build());
    return builder.region(Region.of(region)).credentialsProvider(credentials);
  }

  private void overrideEndpointIfBlank(AwsClientBuilder<?, ?> builder) {
    String sdkPackage = builder.getClass().getPackageName().replaceFirst(".*\\.", "");
    String service = SERVICE_NAMES_BY_PACKAGE.getOrDefault(sdkPackage, sdkPackage);
    Environment environment = variables.toEnvironment();
    Optional<URI> endpoint =
        AwsEndpoints.overrideSdkIfBlank(service, environment, files.endpointUrl(profile, service));
    if (userIgnoresEndpoints()) {
      return;
    }
    List<String> problems = environment.problems().messages();
    if (!problems.isEmpty()) {
      throw SdkClientException.create(problems.getFirst() + ".");
    }
    endpoint.ifPresent(builder::endpointOverride);
  }

  private boolean userIgnoresEndpoints() {
    return variables
        .get("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
        .or(() -> files.setting(profile, "ignore_configured_endpoint_urls"))
        .map(Boolean::parseBoolean)
        .orElse(false);
  }

  private Optional<Integer> maxAttempts() {
    return SdkSystemSetting.AWS_MAX_ATTEMPTS
        .getStringValue()
        .or(() -> files.setting(profile, "max_attempts"))
        .filter(number -> number.matches("[1-9]\\d{0,3}"))
        .map(Integer::valueOf);
  }

  /** Builds a client for requests that carry an SSO or OIDC token instead of a signature. */
  <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C buildUnsignedClient(
      B builder) {
    return buildClient(builder, AwsHttpClients.builder(), AnonymousCredentialsProvider.create());
  }
}
