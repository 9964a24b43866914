package vaultsnapshot.core.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Custom AWS endpoints, for when the SDK can't read them from the environment itself.
 *
 * <p>The template declares their variables without a value, or {@code sam local invoke} would drop
 * them. SAM passes the unused ones as empty strings, which the SDK tries to use as URLs.
 */
public record AwsEndpoints(Optional<URI> s3, Optional<URI> secretsManager) {
  private static final String ALL = "AWS_ENDPOINT_URL";
  private static final String S3 = "AWS_ENDPOINT_URL_S3";
  private static final String SECRETS_MANAGER = "AWS_ENDPOINT_URL_SECRETS_MANAGER";

  /** If one of the variables is empty, hides them all from the SDK and returns their addresses. */
  public static AwsEndpoints takeOver(Environment environment) {
    if (Stream.of(ALL, S3, SECRETS_MANAGER)
        .noneMatch(name ->
            environment.variables().containsKey(name) && environment.text(name).isEmpty())) {
      return new AwsEndpoints(Optional.empty(), Optional.empty());
    }
    System.setProperty("aws.ignoreConfiguredEndpointUrls", "true");
    return read(environment);
  }

  static AwsEndpoints read(Environment environment) {
    Optional<URI> all = address(environment, ALL);
    return new AwsEndpoints(
        address(environment, S3).or(() -> all),
        address(environment, SECRETS_MANAGER).or(() -> all));
  }

  private static Optional<URI> address(Environment environment, String name) {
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
