package vaultsnapshot.core.aws;

import java.util.Map;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.ProxyRoutes;
import vaultsnapshot.core.config.ProxySettings;
import vaultsnapshot.core.errors.InputProblems;

/** Builds HTTP clients for the AWS SDK that follow the same proxy rules as the Vault client. */
public final class AwsHttpClients {
  private AwsHttpClients() {}

  public static Apache5HttpClient.Builder builder() {
    return builder(System.getenv());
  }

  /**
   * Returns a builder with the proxies that the given environment variables select. The SDK's own
   * handling of these variables isn't used, because it matches only exact host names in {@code
   * NO_PROXY}. As in the SDK, {@code HTTP_PROXY} also applies to HTTPS if {@code HTTPS_PROXY} isn't
   * set.
   */
  static Apache5HttpClient.Builder builder(Map<String, String> variables) {
    Environment environment = new Environment(variables, new InputProblems());
    ProxySettings httpProxy = ProxySettings.read(environment, "HTTP_PROXY");
    ProxySettings httpsProxy = ProxySettings.read(environment, "HTTPS_PROXY");
    if (httpsProxy.proxyUrl().isEmpty()) {
      httpsProxy = httpProxy;
    }
    if (httpsProxy.proxyUrl().isEmpty()) {
      // No variable is set. Keep the SDK's defaults, which also read Java's system properties.
      return Apache5HttpClient.builder();
    }
    return Apache5HttpClient.builder()
        .proxyConfiguration(
            ProxyConfiguration.builder()
                .useEnvironmentVariableValues(false)
                .useSystemPropertyValues(false)
                .build())
        .httpRoutePlanner(new ProxyRoutes(httpsProxy, httpProxy))
        .credentialsProvider(ProxyRoutes.credentialsProvider(httpsProxy, httpProxy));
  }
}
