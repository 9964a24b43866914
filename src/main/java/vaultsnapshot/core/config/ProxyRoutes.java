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
  private final ProxySettings httpsProxy;
  private final ProxySettings httpProxy;

  public ProxyRoutes(ProxySettings httpsProxy, ProxySettings httpProxy) {
    super(/* schemePortResolver= */ null);
    this.httpsProxy = httpsProxy;
    this.httpProxy = httpProxy;
  }

  @Override
  protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) {
    ProxySettings settings = target.getSchemeName().equals("https") ? httpsProxy : httpProxy;
    if (settings.isSocks()) {
      // The socket uses that proxy, so the HTTP client sees a direct connection.
      return null;
    }
    return settings.proxyFor(URI.create(target.toURI())).map(ProxyRoutes::toHttpHost).orElse(null);
  }

  public static CredentialsProvider credentialsProvider(ProxySettings... proxies) {
    BasicCredentialsProvider provider = new BasicCredentialsProvider();
    for (ProxySettings settings : proxies) {
      if (settings.proxyUrl().isPresent()
          && !settings.isSocks()
          && settings.userInfo().isPresent()) {
        String[] userAndPassword = settings.userInfo().get().value().split(":", 2);
        provider.setCredentials(
            new AuthScope(toHttpHost(settings.proxyUrl().get())),
            new UsernamePasswordCredentials(
                userAndPassword[0],
                (userAndPassword.length > 1 ? userAndPassword[1] : "").toCharArray()));
      }
    }
    return provider;
  }

  private static HttpHost toHttpHost(URI address) {
    return new HttpHost(address.getScheme(), address.getHost(), address.getPort());
  }
}
