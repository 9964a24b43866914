package vaultsnapshot.core.aws;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.config.Environment;

/**
 * The custom endpoints of S3 and Secrets Manager from the {@code AWS_ENDPOINT_URL} variables, for
 * when the SDK can't read these variables itself.
 *
 * <p>template.yaml declares the variables without a value, because {@code sam local invoke} drops
 * undeclared variables. SAM then passes the unused variables as empty strings, which the SDK tries
 * to use as URLs.
 */
public record AwsEndpoints(Optional<URI> s3, Optional<URI> secretsManager) {
  private static final String DEFAULT_URL_VARIABLE = "AWS_ENDPOINT_URL";
  private static final String S3_URL_VARIABLE = "AWS_ENDPOINT_URL_S3";
  private static final String SECRETS_MANAGER_URL_VARIABLE = "AWS_ENDPOINT_URL_SECRETS_MANAGER";

  /**
   * Reads the endpoint variables in place of the SDK, if one of them is set to an empty string. In
   * that case, this method tells the SDK to ignore all configured endpoints, and returns the
   * endpoints for the caller to apply. Otherwise, it returns no endpoints, and the SDK reads the
   * variables itself.
   */
  public static AwsEndpoints overrideSdkIfBlank(Environment environment) {
    if (Stream.of(DEFAULT_URL_VARIABLE, S3_URL_VARIABLE, SECRETS_MANAGER_URL_VARIABLE)
        .noneMatch(name ->
            environment.variables().containsKey(name) && environment.text(name).isEmpty())) {
      return new AwsEndpoints(Optional.empty(), Optional.empty());
    }
    System.setProperty("aws.ignoreConfiguredEndpointUrls", "true");
    return read(environment);
  }

  public static AwsEndpoints read(Environment environment) {
    Optional<URI> defaultEndpoint = readEndpoint(environment, DEFAULT_URL_VARIABLE);
    return new AwsEndpoints(
        readEndpoint(environment, S3_URL_VARIABLE).or(() -> defaultEndpoint),
        readEndpoint(environment, SECRETS_MANAGER_URL_VARIABLE).or(() -> defaultEndpoint));
  }

  private static Optional<URI> readEndpoint(Environment environment, String name) {
    Optional<String> text = environment.text(name);
    Optional<URI> address = text.flatMap(AwsEndpoints::parse);
    if (text.isPresent() && address.isEmpty()) {
      // Don't quote the value, because it could contain a password.
      environment.problems().add(name, "isn't a valid URL. Use one such as https://localhost:4566");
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
