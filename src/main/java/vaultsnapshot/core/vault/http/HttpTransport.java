package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SchemePortResolver;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.DefaultHttpClientConnectionOperator;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.io.HttpClientConnectionOperator;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.http.io.HttpResponseInformationCallback;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.pool.PoolReusePolicy;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.config.ProxyRoutes;
import vaultsnapshot.core.config.VaultSettings;

/**
 * Sends single HTTP/1.1 requests, without redirects, retries, cookies or decompression.
 *
 * <p>Requests to one address reuse one connection. More are for revoking the token while a failed
 * download still occupies the first, and for recovering many secrets.
 */
public final class HttpTransport implements Closeable {
  private static final int CONNECTIONS_PER_ADDRESS = 8;
  private static final int CONNECTIONS = 64;

  private final VaultSettings settings;
  private final PoolingHttpClientConnectionManager connections;
  private final CloseableHttpClient client;
  private final Timeout connectTimeout;

  /** Where new connections begin in a DNS name's list of addresses. */
  private final AtomicInteger firstIpAddress = new AtomicInteger();

  public HttpTransport(VaultSettings settings) {
    this.settings = settings;
    this.connectTimeout = timeout(settings.timeouts().connect());
    this.connections =
        new BufferedConnections()
            .setDnsResolver(new RotatingResolver())
            .setTlsSocketStrategy(TlsSockets.of(settings))
            .setConnPoolPolicy(PoolReusePolicy.LIFO)
            .setMaxConnPerRoute(CONNECTIONS_PER_ADDRESS)
            .setMaxConnTotal(CONNECTIONS)
            .setDefaultConnectionConfig(
                ConnectionConfig.custom()
                    .setConnectTimeout(connectTimeout)
                    .setValidateAfterInactivity(TimeValue.ofMilliseconds(500))
                    .build())
            .build();
    this.client =
        HttpClients.custom()
            .setConnectionManager(connections)
            .setRoutePlanner(new ProxyRoutes(settings.proxy(), settings.proxy()))
            .setDefaultCredentialsProvider(ProxyRoutes.credentials(settings.proxy()))
            .setRequestExecutor(new RequestExecutor())
            .setUserAgent("vault-snapshot-lambda")
            .disableRedirectHandling()
            .disableAutomaticRetries()
            .disableCookieManagement()
            .disableContentCompression()
            .disableAuthCaching()
            // Otherwise the client never reuses connections with a client certificate.
            .disableConnectionState()
            .build();
  }

  /** Creates the HTTP request, which the caller can send and abort. */
  HttpUriRequestBase prepare(URI address, VaultRequest request) {
    URI target = URI.create(address + request.path());
    HttpUriRequestBase http = new HttpUriRequestBase(request.operation().method(), target);
    http.setConfig(config(request));
    settings.headers().byName().forEach((name, value) -> http.addHeader(name, value.value()));
    http.setHeader(HttpHeaders.ACCEPT_ENCODING, "identity");
    // With require_request_header, Vault Agent and Vault Proxy refuse requests without it.
    http.setHeader("X-Vault-Request", "true");
    request.token().ifPresent(token -> http.setHeader("X-Vault-Token", token.value()));
    request
        .body()
        .map(JsonObject::toString)
        .ifPresent(json -> http.setEntity(new StringEntity(json, ContentType.APPLICATION_JSON)));
    return http;
  }

  /** Sends the request and waits for the response headers. */
  OpenResponse send(URI address, VaultRequest request, HttpUriRequestBase http) throws IOException {
    try {
      // Unlike the other methods, executeOpen returns before the body is read.
      return new OpenResponse(
          request.hiding(settings.headers().secrets()),
          address,
          http,
          client.executeOpen(null, http, HttpClientContext.create()));
    } catch (IllegalArgumentException invalidStatus) {
      // The HTTP client throws this for status 000.
      throw new ClientProtocolException(invalidStatus);
    }
  }

  /** Makes the next requests open new connections. A load balancer may choose other nodes. */
  public void closeIdleConnections() {
    connections.closeIdle(TimeValue.ZERO_MILLISECONDS);
  }

  /** Like {@link #closeIdleConnections}, but also uses the next IP address of a DNS name. */
  public void connectToOtherNodes() {
    firstIpAddress.incrementAndGet();
    closeIdleConnections();
  }

  @Override
  public void close() {
    // A graceful close of a TLS connection can wait for the server.
    client.close(CloseMode.IMMEDIATE);
  }

  private RequestConfig config(VaultRequest request) {
    return RequestConfig.custom()
        .setResponseTimeout(timeout(request.operation().timeout(settings)))
        .setConnectionRequestTimeout(connectTimeout)
        // Only a proxy may ask for a password.
        .setAuthenticationEnabled(settings.proxy().credentials().isPresent())
        .build();
  }

  private static Timeout timeout(Duration duration) {
    return Timeout.ofMilliseconds(Math.max(1, duration.toMillis()));
  }

  /** Builds a pool whose connections use a {@link BufferedSocket}. */
  private static final class BufferedConnections extends PoolingHttpClientConnectionManagerBuilder {
    @Override
    protected HttpClientConnectionOperator createConnectionOperator(
        @Nullable SchemePortResolver ports, DnsResolver names, TlsSocketStrategy tls) {
      return new DefaultHttpClientConnectionOperator(
          _ -> new BufferedSocket(),
          ports,
          names,
          scheme -> scheme.equalsIgnoreCase("https") ? tls : null);
    }
  }

  /** Changes which of a name's IP addresses is tried first. */
  private final class RotatingResolver extends SystemDefaultDnsResolver {
    @Override
    public InetAddress[] resolve(String host) throws UnknownHostException {
      InetAddress[] addresses = super.resolve(host);
      Collections.rotate(Arrays.asList(addresses), -firstIpAddress.get());
      return addresses;
    }
  }

  /**
   * Sets a separate timeout for the response body. The headers of a snapshot can take minutes,
   * because Vault reads its whole database first. Also reports a proxy's refusal, which the HTTP
   * client would return as Vault's response.
   */
  private final class RequestExecutor extends HttpRequestExecutor {

    /** Returns false also if the HTTP client will repeat the request with the proxy's password. */
    private boolean isRefusal(ClassicHttpRequest request, ClassicHttpResponse response) {
      boolean willLogIn =
          response.getCode() == 407
              && settings.proxy().credentials().isPresent()
              && !request.containsHeader(HttpHeaders.PROXY_AUTHORIZATION);
      return response.getCode() >= 300 && !willLogIn;
    }

    @Override
    public ClassicHttpResponse execute(
        ClassicHttpRequest request,
        HttpClientConnection connection,
        @Nullable HttpResponseInformationCallback informationCallback,
        HttpContext context)
        throws IOException, HttpException {
      ClassicHttpResponse response =
          super.execute(request, connection, informationCallback, context);
      if (request.getMethod().equals("CONNECT") && isRefusal(request, response)) {
        throw new ConnectException("the proxy returned " + response.getCode());
      }
      connection.setSocketTimeout(timeout(settings.timeouts().stall()));
      return response;
    }
  }
}
