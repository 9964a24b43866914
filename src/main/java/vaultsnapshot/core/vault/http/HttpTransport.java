package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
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
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.io.entity.StringEntity;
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
 * <p>Requests to one address reuse one connection. Additional connections are for revoking the
 * token while a failed download still occupies the first, and for recovering many secrets.
 */
public final class HttpTransport implements Closeable {
  public static final int MAX_PARALLELISM = 64;

  /**
   * The pool only opens the connections that it needs. The limit is doubled, because a rejected
   * request can need a second connection to look up the reason.
   */
  private static final int CONNECTIONS_PER_ADDRESS = 2 * MAX_PARALLELISM;

  private static final int CONNECTIONS = 2 * CONNECTIONS_PER_ADDRESS;

  /**
   * Enough tries to reach a given one of three nodes through a random load balancer, with 99.9%
   * probability.
   */
  public static final int TRIES_THROUGH_BALANCER = 20;

  private static final Duration MAX_JITTER = Duration.ofMillis(500);

  private final VaultSettings settings;
  private final PoolingHttpClientConnectionManager connections;
  private final CloseableHttpClient client;
  private final Timeout connectTimeout;

  /** The index of the IP address that new connections try first, if a DNS name has several. */
  private final AtomicInteger firstIpAddress = new AtomicInteger();

  private final int parallelism;
  private final Semaphore dataRequests;

  /** For each address that was tried, whether it has ever responded. */
  private final Map<URI, Boolean> responded = new ConcurrentHashMap<>();

  private final Set<URI> vaultAddresses = ConcurrentHashMap.newKeySet();

  /**
   * @param parallelism how many reads and writes of data may be in flight at once
   */
  public HttpTransport(VaultSettings settings, int parallelism) {
    this.parallelism = parallelism;
    this.dataRequests = new Semaphore(parallelism, true);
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
            .setRequestExecutor(new RequestExecutor(settings))
            .setUserAgent("vault-snapshot-lambda")
            .disableRedirectHandling()
            .disableAutomaticRetries()
            .disableCookieManagement()
            .disableContentCompression()
            .disableAuthCaching()
            // With connection state, Apache's client never reuses a connection that has a client
            // certificate.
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
  OpenResponse send(
      URI address, VaultRequest request, HttpUriRequestBase http, Optional<ActiveNodePin> pin)
      throws IOException, InterruptedException {
    if (!request.operation().transfersData()) {
      return sendNow(address, request, http, pin);
    }
    dataRequests.acquire();
    try {
      return sendNow(address, request, http, pin);
    } finally {
      dataRequests.release();
    }
  }

  private OpenResponse sendNow(
      URI address, VaultRequest request, HttpUriRequestBase http, Optional<ActiveNodePin> pin)
      throws IOException, InterruptedException {
    for (int i = 0; i < TRIES_THROUGH_BALANCER; i++) {
      Instant start = Instant.now();
      HttpClientContext context = HttpClientContext.create();
      pin.ifPresent(node ->
          context.setAttribute(
              RequestExecutor.PINNED, new RequestExecutor.Pinned(node, request.path())));
      try {
        // Unlike the other methods, executeOpen returns before the body is read.
        ClassicHttpResponse response = client.executeOpen(null, http, context);
        responded.put(address, true);
        return new OpenResponse(
            request.hiding(settings.headers().secrets()), address, http, response, vaultAddresses);
      } catch (RequestExecutor.UnprovenConnectionException otherNode) {
        rotateAddressAndJitter(start);
      } catch (IllegalArgumentException invalidStatus) {
        // The HTTP client throws this for status 000.
        throw new ClientProtocolException(invalidStatus);
      } finally {
        responded.putIfAbsent(address, false);
      }
    }
    throw ActiveNodePin.lostAt(address);
  }

  /**
   * Returns whether an address that a node has reported was tried, and has never responded. Behind
   * a firewall, each further try takes a full timeout.
   */
  public boolean isOutOfReach(URI address) {
    return !settings.addresses().contains(address) && !responded.getOrDefault(address, true);
  }

  public int parallelism() {
    return parallelism;
  }

  /** Makes the next requests open new connections. A load balancer may choose other nodes. */
  public void closeIdleConnections() {
    connections.closeIdle(TimeValue.ZERO_MILLISECONDS);
  }

  /**
   * Like {@link #closeIdleConnections}, but also uses the next IP address of a DNS name.
   *
   * @param lastTryStart when the request that reached the wrong node began
   */
  public void connectToOtherNodes(Instant lastTryStart) throws InterruptedException {
    rotateAddressAndJitter(lastTryStart);
    closeIdleConnections();
  }

  /**
   * With steady traffic through a round-robin load balancer, evenly spaced tries can all reach the
   * same standby. A random delay of up to one try's duration breaks that rhythm.
   */
  private void rotateAddressAndJitter(Instant lastTryStart) throws InterruptedException {
    firstIpAddress.incrementAndGet();
    long millis = Duration.between(lastTryStart, Instant.now()).toMillis();
    Thread.sleep(
        ThreadLocalRandom.current().nextLong(Math.clamp(millis, 1, MAX_JITTER.toMillis())));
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
        // Enable HTTP authentication only if the proxy has credentials.
        .setAuthenticationEnabled(settings.proxy().credentials().isPresent())
        .build();
  }

  static Timeout timeout(Duration duration) {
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
}
