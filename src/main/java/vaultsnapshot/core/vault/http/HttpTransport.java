package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SchemePortResolver;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.DefaultHttpClientConnectionOperator;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.io.HttpClientConnectionOperator;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.pool.PoolReusePolicy;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.config.ProxyRoutes;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.vault.http.ConnectionErrorMapper.ConnectionProgress;

/**
 * Sends each HTTP/1.1 request once, without redirects, cookies or decompression. It also remembers
 * how each address has responded, for error messages and the search for the active node.
 *
 * <p>Consecutive requests to one address reuse one connection. More connections are opened only for
 * concurrent requests, such as those that recover many secrets, or a token revocation while a
 * failed download still occupies its connection.
 */
public final class HttpTransport implements Closeable {
  public static final int MAX_PARALLELISM = 64;

  /**
   * Twice the parallelism, because a rate-limited request can need a second connection to look up
   * why it was rejected. The pool opens only the connections that it needs.
   */
  private static final int MAX_CONNECTIONS_PER_ADDRESS = 2 * MAX_PARALLELISM;

  private static final int MAX_CONNECTIONS = 2 * MAX_CONNECTIONS_PER_ADDRESS;

  /**
   * The maximum number of attempts to reach the active node through a load balancer. If the
   * balancer picks one of three nodes at random, this many succeed with 99.9% probability.
   */
  public static final int MAX_BALANCER_TRIES = 20;

  /**
   * Vault's custom response headers, such as a Content-Security-Policy, can exceed the default of 8
   * kB.
   */
  private static final int MAX_HEADER_BYTES = 128 << 10;

  private static final Duration MAX_JITTER = Duration.ofMillis(500);

  private final VaultSettings settings;
  private final PoolingHttpClientConnectionManager connections;
  private final CloseableHttpClient client;
  private final Timeout connectTimeout;

  /** Which of a DNS name's IP addresses to try first. It changes, so a retry reaches another. */
  private final AtomicInteger firstIpIndex = new AtomicInteger();

  /** For each address that was tried, whether it has ever responded. */
  private final Map<URI, Boolean> hasRespondedByAddress = new ConcurrentHashMap<>();

  private final Set<URI> addressesAskingForCertificate = ConcurrentHashMap.newKeySet();
  private final Set<URI> deprioritizedAddresses = ConcurrentHashMap.newKeySet();
  private final Set<URI> addressesWithoutTarget = ConcurrentHashMap.newKeySet();

  /** {@link OpenResponse} adds each address at which Vault itself, not a gateway, responds. */
  private final Set<URI> knownVaultAddresses = ConcurrentHashMap.newKeySet();

  public HttpTransport(VaultSettings settings) {
    this.settings = settings;
    this.connectTimeout = toTimeout(settings.timeouts().connect());
    this.connections =
        new PoolBuilder()
            .setConnectionFactory(
                ManagedHttpClientConnectionFactory.builder()
                    .http1Config(Http1Config.custom().setMaxLineLength(MAX_HEADER_BYTES).build())
                    .build())
            .setDnsResolver(new RotatingResolver())
            .setTlsSocketStrategy(
                TlsSockets.newStrategy(settings, addressesAskingForCertificate::add))
            .setConnPoolPolicy(PoolReusePolicy.LIFO)
            .setMaxConnPerRoute(MAX_CONNECTIONS_PER_ADDRESS)
            .setMaxConnTotal(MAX_CONNECTIONS)
            .setDefaultConnectionConfig(
                ConnectionConfig.custom()
                    .setConnectTimeout(connectTimeout)
                    .setValidateAfterInactivity(TimeValue.ofMilliseconds(500))
                    .build())
            .build();
    this.client =
        HttpClients.custom()
            .setConnectionManager(connections)
            .setRoutePlanner(new ProxyRoutes(settings.proxy(), /* httpProxy= */ settings.proxy()))
            .setDefaultCredentialsProvider(ProxyRoutes.credentialsProvider(settings.proxy()))
            .setRequestExecutor(new RequestExecutor(settings))
            .setUserAgent("vault-snapshot-lambda")
            .disableRedirectHandling()
            .disableAutomaticRetries()
            .disableCookieManagement()
            .disableContentCompression()
            .disableAuthCaching()
            // Otherwise, Apache's client never reuses a connection with a client certificate.
            .disableConnectionState()
            .build();
  }

  Exchange newExchange(URI address, VaultRequest request) {
    Exchange exchange = new Exchange(address, request);
    exchange.setConfig(requestConfig(request));
    Map<String, Secret> headers = settings.headers().valuesByName();
    headers.forEach((name, value) -> exchange.addHeader(name, value.value()));
    exchange.setHeader(HttpHeaders.ACCEPT_ENCODING, "identity");
    // Vault Agent and Vault Proxy require this header if require_request_header is set.
    exchange.setHeader("X-Vault-Request", "true");
    request.headers().forEach(exchange::setHeader);
    request.token().ifPresent(token -> exchange.setHeader("X-Vault-Token", token.value()));
    request
        .body()
        .map(JsonObject::toString)
        .ifPresent(
            json -> exchange.setEntity(new StringEntity(json, ContentType.APPLICATION_JSON)));
    return exchange;
  }

  /**
   * Sends the request and waits for the response headers. A pinned request is sent only once a
   * connection leads to its node. Others need one try.
   */
  OpenResponse send(VaultRequest request, Exchange exchange, Optional<ActiveNodePin> pin)
      throws IOException, InterruptedException {
    URI address = exchange.address();
    for (int i = 0; i < MAX_BALANCER_TRIES; i++) {
      Instant start = Instant.now();
      HttpClientContext context = HttpClientContext.create();
      context.setAttribute(RequestExecutor.EXCHANGE_ATTRIBUTE, exchange);
      pin.ifPresent(nodePin ->
          context.setAttribute(
              RequestExecutor.PIN_ATTRIBUTE,
              new RequestExecutor.PinnedRequest(nodePin, request.path())));
      try {
        // Unlike the other methods, executeOpen returns before the body is read.
        ClassicHttpResponse response = client.executeOpen(null, exchange, context);
        hasRespondedByAddress.put(address, true);
        if (response.getCode() < 500) {
          addressesWithoutTarget.remove(address);
        }
        VaultRequest redacting = request.alsoRedacting(settings.headers().secrets());
        return new OpenResponse(redacting, address, exchange, response, knownVaultAddresses);
      } catch (RequestExecutor.UnprovenConnectionException notVerifiedToReachPinnedNode) {
        rotateIpAndSleep(start);
      } catch (IllegalArgumentException invalidStatus) {
        // The HTTP client throws this for a response with status 000.
        throw new ClientProtocolException(invalidStatus);
      } finally {
        hasRespondedByAddress.putIfAbsent(address, false);
      }
    }
    throw ActiveNodePin.noLongerActiveError(address);
  }

  /**
   * Returns whether to avoid an address that was tried but has never responded, because behind a
   * firewall each try takes a full timeout. Configured addresses count only if deprioritized.
   */
  public boolean seemsUnreachable(URI address) {
    boolean wasTriedInVain = Boolean.FALSE.equals(hasRespondedByAddress.get(address));
    boolean isOnlyAdvertised = !settings.addresses().contains(address);
    return wasTriedInVain && (isOnlyAdvertised || deprioritizedAddresses.contains(address));
  }

  /** Lets discovery ask a configured address last, until it responds. Backups never do this. */
  public void deprioritize(URI address) {
    deprioritizedAddresses.add(address);
  }

  /** Records that a gateway has failed on every connection. It holds until a request succeeds. */
  public void markWithoutTarget(URI address) {
    addressesWithoutTarget.add(address);
  }

  public boolean isMarkedWithoutTarget(URI address) {
    return addressesWithoutTarget.contains(address);
  }

  ConnectionProgress progressOf(URI address) {
    if (hasRespondedByAddress.getOrDefault(address, false)) {
      return ConnectionProgress.RESPONDED;
    }
    return wasCertificateRequested(address)
        ? ConnectionProgress.ASKED_FOR_CERTIFICATE
        : ConnectionProgress.NONE;
  }

  public boolean wasCertificateRequested(URI address) {
    return addressesAskingForCertificate.contains(address);
  }

  /** Makes the next requests open new connections, which may lead to other nodes. */
  public void closeIdleConnections() {
    connections.closeIdle(TimeValue.ZERO_MILLISECONDS);
  }

  /** Makes new connections try the next IP address of a DNS name first. */
  public void preferNextIpAddress() {
    firstIpIndex.incrementAndGet();
  }

  /** Gives the next request a chance to reach another node than the last try did. */
  public void waitAndDropConnections(Instant lastTryStart) throws InterruptedException {
    rotateIpAndSleep(lastTryStart);
    closeIdleConnections();
  }

  /**
   * Makes new connections try the next IP address of a DNS name first, and sleeps for a random time
   * of up to the last try's duration. Without that jitter, evenly spaced tries through a
   * round-robin load balancer with steady traffic can all reach the same standby.
   */
  private void rotateIpAndSleep(Instant lastTryStart) throws InterruptedException {
    preferNextIpAddress();
    long millis = Duration.between(lastTryStart, Instant.now()).toMillis();
    Thread.sleep(
        ThreadLocalRandom.current().nextLong(Math.clamp(millis, 1, MAX_JITTER.toMillis())));
  }

  @Override
  public void close() {
    // Close immediately, because a graceful close of a TLS connection can wait for the server.
    client.close(CloseMode.IMMEDIATE);
  }

  private RequestConfig requestConfig(VaultRequest request) {
    return RequestConfig.custom()
        .setResponseTimeout(toTimeout(request.operation().timeout(settings)))
        .setConnectionRequestTimeout(connectTimeout)
        .setAuthenticationEnabled(settings.proxy().userInfo().isPresent())
        .build();
  }

  static Timeout toTimeout(Duration duration) {
    return Timeout.ofMilliseconds(Math.max(1, duration.toMillis()));
  }

  /** Overrides the builder to use {@link BufferedSocket}, for faster reads and SOCKS proxies. */
  private final class PoolBuilder extends PoolingHttpClientConnectionManagerBuilder {
    @Override
    protected HttpClientConnectionOperator createConnectionOperator(
        @Nullable SchemePortResolver portResolver, DnsResolver dnsResolver, TlsSocketStrategy tls) {
      return new DefaultHttpClientConnectionOperator(
          _ -> new BufferedSocket(settings.proxy()),
          portResolver,
          dnsResolver,
          scheme -> scheme.equalsIgnoreCase("https") ? tls : null);
    }
  }

  private final class RotatingResolver extends SystemDefaultDnsResolver {
    @Override
    public InetAddress[] resolve(String host) throws UnknownHostException {
      InetAddress[] addresses = super.resolve(host);
      Collections.rotate(Arrays.asList(addresses), -firstIpIndex.get());
      return addresses;
    }

    /** Leaves a name to the SOCKS proxy, which may be the only one that can resolve it. */
    @Override
    public List<InetSocketAddress> resolve(String host, int port) throws UnknownHostException {
      if (settings.proxy().isSocks()) {
        URI address = URI.create(new HttpHost("https", host, port).toURI());
        if (settings.proxy().proxyFor(address).isPresent()) {
          return List.of(InetSocketAddress.createUnresolved(host, port));
        }
      }
      return super.resolve(host, port);
    }
  }
}
