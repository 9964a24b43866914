package vaultsnapshot.core.config;

import java.net.URI;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.CredentialsProvider;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.auth.BasicCredentialsProvider;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/** Tells an HTTP client which connections use a proxy. */
public final class ProxyRoutes extends DefaultRoutePlanner {
  private final ProxySettings https;
  private final ProxySettings http;

  /**
   * Creates a route planner with separate proxy settings for each URL scheme.
   *
   * @param https the proxy settings for https addresses
   * @param http the proxy settings for http addresses
   */
  public ProxyRoutes(ProxySettings https, ProxySettings http) {
    super(null);
    this.https = https;
    this.http = http;
  }

  @Override
  protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) {
    ProxySettings settings = target.getSchemeName().equals("https") ? https : http;
    if (settings.isSocks()) {
      // The socket uses that proxy, so the HTTP client sees a direct connection.
      return null;
    }
    return settings.proxyFor(URI.create(target.toURI())).map(ProxyRoutes::host).orElse(null);
  }

  /** Returns a provider of the proxies' credentials. */
  public static CredentialsProvider credentials(ProxySettings... proxies) {
    BasicCredentialsProvider provider = new BasicCredentialsProvider();
    for (ProxySettings settings : proxies) {
      if (settings.proxy().isPresent()
          && !settings.isSocks()
          && settings.credentials().isPresent()) {
        String[] parts = settings.credentials().get().value().split(":", 2);
        provider.setCredentials(
            new AuthScope(host(settings.proxy().get())),
            new UsernamePasswordCredentials(
                parts[0], (parts.length > 1 ? parts[1] : "").toCharArray()));
      }
    }
    return provider;
  }

  private static HttpHost host(URI address) {
    return new HttpHost(address.getScheme(), address.getHost(), address.getPort());
  }
}
