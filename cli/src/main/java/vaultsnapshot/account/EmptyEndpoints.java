package vaultsnapshot.account;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Treats an empty {@code AWS_ENDPOINT_URL} variable as unset, as the AWS CLI does. The SDK parses
 * the empty value as a URL, and can only ignore all configured endpoints at once, so this class
 * resolves the non-empty ones itself.
 */
record EmptyEndpoints(AwsVariables variables, ProfileFiles files, String profile) {
  private static final String VARIABLE = "AWS_ENDPOINT_URL";
  private static final String SETTING = "endpoint_url";

  /**
   * Maps an SDK package name to the service's name in endpoint variables and the AWS config file,
   * where the two differ.
   */
  private static final Map<String, String> SERVICES =
      Map.of("secretsmanager", "secrets_manager", "ssooidc", "sso_oidc");

  void applyTo(AwsClientBuilder<?, ?> client) {
    if (variables.hasEmptyStartingWith(VARIABLE)) {
      System.setProperty("aws.ignoreConfiguredEndpointUrls", "true");
      String sdkPackage = client.getClass().getPackageName().replaceFirst(".*\\.", "");
      if (!areIgnored()) {
        find(SERVICES.getOrDefault(sdkPackage, sdkPackage))
            .map(EmptyEndpoints::parse)
            .ifPresent(client::endpointOverride);
      }
    }
  }

  private boolean areIgnored() {
    return variables
        .get("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
        .or(() -> files.setting(profile, "ignore_configured_endpoint_urls"))
        .map(Boolean::parseBoolean)
        .orElse(false);
  }

  private Optional<String> find(String service) {
    return variables
        .get(VARIABLE + "_" + service.toUpperCase(Locale.ROOT))
        .or(() -> variables.get(VARIABLE))
        .or(() ->
            files
                .setting(profile, "services")
                .flatMap(name -> files.all().getSection("services", name))
                .flatMap(section -> section.property(service + "." + SETTING)))
        .or(() -> files.setting(profile, SETTING));
  }

  private static URI parse(String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException invalid) {
      // Don't quote the URL, because it could contain a password.
      throw SdkClientException.create("An AWS endpoint isn't a valid URL.");
    }
  }
}
