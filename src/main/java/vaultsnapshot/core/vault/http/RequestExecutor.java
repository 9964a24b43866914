package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.http.io.HttpResponseInformationCallback;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.text.Json;

/**
 * Sends one request on an open connection. This is the only layer that knows which connection a
 * request uses. So for a request that is pinned to the active node, this class first verifies with
 * {@code sys/leader} that the connection leads to that node.
 */
final class RequestExecutor extends HttpRequestExecutor {
  // The HttpContext attributes that hold a request's PinnedRequest and Exchange.
  static final String PIN_ATTRIBUTE = "vaultsnapshot.pinned";
  static final String EXCHANGE_ATTRIBUTE = "vaultsnapshot.exchange";

  private static final int MAX_LEADER_RESPONSE_BYTES = 64 << 10;

  private final VaultSettings settings;

  /**
   * Marks a request that may only use a connection verified to reach the pinned node.
   *
   * @param path the request's Vault API path, without a gateway's path prefix
   */
  record PinnedRequest(ActiveNodePin pin, String path) {}

  /**
   * Thrown instead of sending a pinned request, if its connection couldn't be verified to lead to
   * the pinned node. The HTTP client then closes the connection, as it does after any exception.
   */
  static final class UnprovenConnectionException extends IOException {}

  RequestExecutor(VaultSettings settings) {
    this.settings = settings;
  }

  @Override
  public ClassicHttpResponse execute(
      ClassicHttpRequest request,
      HttpClientConnection connection,
      @Nullable HttpResponseInformationCallback callback,
      HttpContext context)
      throws IOException, HttpException {
    boolean opensTunnel = request.getMethod().equals("CONNECT");
    if (!opensTunnel
        && context.getAttribute(PIN_ATTRIBUTE)
            instanceof PinnedRequest(ActiveNodePin pin, String path)
        && pin.needsVerification(connection)) {
      ClassicHttpResponse probe =
          super.execute(leaderRequest(request, path), connection, null, context);
      if (probe.getCode() == 429 || probe.getCode() == 407) {
        // Return the rejection of sys/leader as if it were the response to the actual request. The
        // caller then waits for the quota (429) or authenticates to the proxy (407), and retries.
        return probe;
      }
      boolean staysOpen = DefaultConnectionReuseStrategy.INSTANCE.keepAlive(null, probe, context);
      if (!pin.verifyConnection(connection, jsonOf(probe), staysOpen)) {
        throw new UnprovenConnectionException();
      }
    }
    ClassicHttpResponse response =
        opensTunnel
            ? super.execute(request, connection, callback, context)
            : send(request, connection, callback, context);
    if (opensTunnel && isTunnelRefused(request, response)) {
      // The HTTP client would return the proxy's refusal as if it were Vault's response.
      throw new ConnectException("the proxy returned " + response.getCode());
    }
    if (response.getCode() == 307) {
      // A redirect shows that this connection leads to a standby, so don't reuse it. Through a load
      // balancer, a new connection may reach the active node.
      response.setHeader(HttpHeaders.CONNECTION, "close");
    }
    // Switch to the timeout for reading the body. The timeout for a snapshot's headers is much
    // longer, because Vault reads its whole database before it sends them.
    connection.setSocketTimeout(HttpTransport.toTimeout(settings.timeouts().idle()));
    return response;
  }

  /** Sends the caller's own request. Any failure before this point proves that it wasn't sent. */
  private ClassicHttpResponse send(
      ClassicHttpRequest request,
      HttpClientConnection connection,
      @Nullable HttpResponseInformationCallback callback,
      HttpContext context)
      throws IOException, HttpException {
    Exchange exchange = (Exchange) context.getAttribute(EXCHANGE_ATTRIBUTE);
    exchange.setMayHaveBeenSent(true);
    try {
      return super.execute(request, connection, callback, context);
    } catch (SSLHandshakeException failure) {
      // In TLS 1.3, the client sends its request before the server has checked the client's
      // certificate. A server that then aborts the handshake has read none of the request.
      exchange.setMayHaveBeenSent(!ConnectionErrorMapper.isTlsAlert(failure));
      throw failure;
    }
  }

  /**
   * Builds the {@code sys/leader} request that verifies a connection. It copies the original
   * request's path prefix and headers, which a gateway or proxy needs, but not its token.
   */
  private static ClassicHttpRequest leaderRequest(ClassicHttpRequest request, String path) {
    String prefix = request.getPath().substring(0, request.getPath().length() - path.length());
    String leaderPath = prefix + VaultOperation.LEADER.path();
    BasicClassicHttpRequest probe =
        new BasicClassicHttpRequest("GET", request.getScheme(), request.getAuthority(), leaderPath);
    probe.setAbsoluteRequestUri(!request.getRequestUri().startsWith("/"));
    probe.setHeaders(request.getHeaders());
    List.of("Content-Length", "Content-Type", "Expect", "Connection", "X-Vault-Token")
        .forEach(probe::removeHeaders);
    return probe;
  }

  private static JsonObject jsonOf(ClassicHttpResponse response) throws IOException {
    if (response.getCode() != 200) {
      return Json.of();
    }
    byte[] body = EntityUtils.toByteArray(response.getEntity(), MAX_LEADER_RESPONSE_BYTES);
    return Json.parseObject(new String(body, StandardCharsets.UTF_8)).orElse(Json.of());
  }

  /** A 407 isn't a refusal if the HTTP client will retry with the proxy's password. */
  private boolean isTunnelRefused(ClassicHttpRequest request, ClassicHttpResponse response) {
    boolean willLogInToProxy =
        response.getCode() == 407
            && settings.proxy().userInfo().isPresent()
            && !request.containsHeader(HttpHeaders.PROXY_AUTHORIZATION);
    return response.getCode() >= 300 && !willLogInToProxy;
  }
}
