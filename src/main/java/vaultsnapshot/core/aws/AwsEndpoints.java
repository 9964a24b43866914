package vaultsnapshot.core.aws;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.config.Environment;

/**
 * Treats an empty {@code AWS_ENDPOINT_URL} variable as unset, as the AWS CLI does. The SDK parses
 * the empty value as a URL, and can only ignore all configured endpoints at once, so this class
 * resolves the non-empty ones itself.
 *
 * <p>template.yaml declares the variables without a value, because {@code sam local invoke} drops
 * undeclared variables. SAM then passes the unused variables as empty strings.
 */
public final class AwsEndpoints {
  private static final String URL_VARIABLE = "AWS_ENDPOINT_URL";

  private AwsEndpoints() {}

  /**
   * If one of the variables is empty, tells the SDK to ignore all configured endpoints, and returns
   * a service's endpoint for the caller to apply. Otherwise, the SDK reads the variables itself.
   *
   * @param service the service's name in the AWS config file, such as {@code secrets_manager}
   * @param profileUrl the service's endpoint in the AWS profile, which the variables override
   */
  public static Optional<URI> overrideSdkIfBlank(
      String service, Environment environment, Optional<String> profileUrl) {
    if (environment.variables().keySet().stream()
        .noneMatch(name -> name.startsWith(URL_VARIABLE) && environment.text(name).isEmpty())) {
      return Optional.empty();
    }
    System.setProperty("aws.ignoreConfiguredEndpointUrls", "true");

    Optional<String> variable =
        Stream.of(URL_VARIABLE + "_" + service.toUpperCase(Locale.ROOT), URL_VARIABLE)
            .filter(name -> environment.text(name).isPresent())
            .findFirst();
    Optional<String> text = variable.flatMap(environment::text).or(() -> profileUrl);
    Optional<URI> address = text.flatMap(AwsEndpoints::parse);
    if (text.isPresent() && address.isEmpty()) {
      // Don't quote the value, because it could contain a password.
      environment
          .problems()
          .add(
              variable.orElse("endpoint_url in the AWS profile"),
              "isn't a valid URL. Use one such as https://localhost:4566");
    }
    return address;
  }

  private static Optional<URI> parse(String text) {
    try {
      return Optional.of(new URI(text)).filter(_ -> text.matches("https?://[^/].*"));
    } catch (URISyntaxException invalid) {
      return Optional.empty();
    }
  }
}
