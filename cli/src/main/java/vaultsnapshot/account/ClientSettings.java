package vaultsnapshot.account;

import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.http.TlsTrustManagersProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import vaultsnapshot.core.aws.AwsHttpClients;

/** The profile settings for every AWS client, including those that fetch credentials. */
record ClientSettings(
    AwsVariables variables,
    ProfileFiles files,
    String profile,
    String region,
    Optional<TlsTrustManagersProvider> trustManagers,
    Optional<ClockCheck> clockCheck) {
  ClientSettings inRegion(String otherRegion) {
    return new ClientSettings(variables, files, profile, otherRegion, trustManagers, clockCheck);
  }

  <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C buildClient(
      B builder, Apache5HttpClient.Builder httpClient, AwsCredentialsProvider credentials) {
    new EmptyEndpointWorkaround(variables, files, profile).applyTo(builder);
    trustManagers.ifPresent(httpClient::tlsTrustManagersProvider);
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
    return builder
        .region(Region.of(region))
        .credentialsProvider(credentials)
        .httpClientBuilder(httpClient)
        .build();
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
