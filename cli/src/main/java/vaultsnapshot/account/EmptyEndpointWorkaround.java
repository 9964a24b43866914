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
record EmptyEndpointWorkaround(AwsVariables variables, ProfileFiles files, String profile) {
  private static final String ENDPOINT_VARIABLE = "AWS_ENDPOINT_URL";
  private static final String ENDPOINT_SETTING = "endpoint_url";

  /** The services whose name in variables and the config file isn't that of their SDK package. */
  private static final Map<String, String> SERVICE_NAMES_BY_PACKAGE =
      Map.of("secretsmanager", "secrets_manager", "ssooidc", "sso_oidc");

  void applyTo(AwsClientBuilder<?, ?> clientBuilder) {
    if (variables.hasBlankWithPrefix(ENDPOINT_VARIABLE)) {
      System.setProperty("aws.ignoreConfiguredEndpointUrls", "true");
      String sdkPackage = clientBuilder.getClass().getPackageName().replaceFirst(".*\\.", "");
      if (!userIgnoresEndpoints()) {
        findEndpoint(SERVICE_NAMES_BY_PACKAGE.getOrDefault(sdkPackage, sdkPackage))
            .map(EmptyEndpointWorkaround::parse)
            .ifPresent(clientBuilder::endpointOverride);
      }
    }
  }

  private boolean userIgnoresEndpoints() {
    return variables
        .get("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
        .or(() -> files.setting(profile, "ignore_configured_endpoint_urls"))
        .map(Boolean::parseBoolean)
        .orElse(false);
  }

  private Optional<String> findEndpoint(String service) {
    return variables
        .get(ENDPOINT_VARIABLE + "_" + service.toUpperCase(Locale.ROOT))
        .or(() -> variables.get(ENDPOINT_VARIABLE))
        .or(() ->
            files
                .setting(profile, "services")
                .flatMap(name -> files.mergedFile().getSection("services", name))
                .flatMap(section -> section.property(service + "." + ENDPOINT_SETTING)))
        .or(() -> files.setting(profile, ENDPOINT_SETTING));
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
