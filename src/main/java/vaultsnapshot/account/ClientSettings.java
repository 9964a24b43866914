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
import vaultsnapshot.core.config.AwsHttpClients;

/**
 * The profile settings for every AWS client, including the clients that fetch the profile's
 * credentials.
 */
record ClientSettings(
    AwsVariables variables,
    ProfileFiles files,
    String profile,
    String region,
    Optional<TlsTrustManagersProvider> trust) {
  ClientSettings inRegion(String other) {
    return new ClientSettings(variables, files, profile, other, trust);
  }

  <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C build(
      B builder, Apache5HttpClient.Builder http, AwsCredentialsProvider credentials) {
    new EmptyEndpoints(variables, files, profile).hideFrom(builder);
    trust.ifPresent(http::tlsTrustManagersProvider);
    // From the profile file and name, the SDK reads the profile's endpoints, and its FIPS and
    // dual-stack settings.
    ClientOverrideConfiguration given = builder.overrideConfiguration();
    ClientOverrideConfiguration.Builder override =
        given.toBuilder().defaultProfileFile(files.all()).defaultProfileName(profile);
    // Keep a client's own retry strategy, because retrying a Lambda invocation would take a second
    // backup.
    Optional<Integer> attempts = maxAttempts();
    if (attempts.isPresent() && given.retryStrategy().isEmpty()) {
      override.retryStrategy(retries -> retries.maxAttempts(attempts.get()));
    }
    builder.overrideConfiguration(override.build());
    return builder
        .region(Region.of(region))
        .credentialsProvider(credentials)
        .httpClientBuilder(http)
        .build();
  }

  private Optional<Integer> maxAttempts() {
    return SdkSystemSetting.AWS_MAX_ATTEMPTS
        .getStringValue()
        .or(() -> files.setting(profile, "max_attempts"))
        .filter(number -> number.matches("[1-9]\\d{0,3}"))
        .map(Integer::valueOf);
  }

  /** Returns a client for requests that carry a token instead of a signature. */
  <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C unsigned(B builder) {
    return build(builder, AwsHttpClients.builder(), AnonymousCredentialsProvider.create());
  }
}
