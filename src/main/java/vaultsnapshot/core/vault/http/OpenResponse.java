package vaultsnapshot.core.vault.http;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.StringEntity;

/**
 * An HTTP response whose body hasn't been read yet.
 *
 * @param knownVaultAddresses the client's shared set of addresses at which Vault itself, rather
 *     than a gateway, has responded so far. It selects the advice if a gateway responds
 */
public record OpenResponse(
    VaultRequest request,
    URI address,
    HttpUriRequestBase httpRequest,
    ClassicHttpResponse response,
    Set<URI> knownVaultAddresses)
    implements Closeable {
  /** Matches Vault's default limit for a request, and so for a secret. */
  private static final int MAX_BODY_MIB = 32;

  private static final Pattern ORIGIN = Pattern.compile("https?://[\\w.:\\[\\]-]{1,260}(?=/|$)");

  public int status() {
    return response.getCode();
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(response.getFirstHeader(name)).map(Header::getValue);
  }

  public InputStream body() throws IOException {
    HttpEntity entity = response.getEntity();
    return entity == null ? InputStream.nullInputStream() : entity.getContent();
  }

  /** Throws if a gateway responded instead of Vault, or else confirms the address as Vault's. */
  public VaultResponse readAndClose() throws IOException {
    try {
      byte[] bodyBytes = body().readNBytes((MAX_BODY_MIB << 20) + 1);
      if (bodyBytes.length > MAX_BODY_MIB << 20) {
        throw new IOException(
            "the response has more than %s MiB, which is too large for vault-snapshot. You can't raise this limit, so use the Vault CLI for this data"
                .formatted(MAX_BODY_MIB));
      }
      String body = new String(bodyBytes, StandardCharsets.UTF_8);
      VaultResponse fullResponse =
          new VaultResponse(request, address, status(), retryAfter(), sentBySuffix(), body);
      if (!knownVaultAddresses.contains(address) && fullResponse.looksLikeVault()) {
        knownVaultAddresses.add(address);
      }
      return fullResponse.requireFromVault(knownVaultAddresses.contains(address));
    } finally {
      close();
    }
  }

  /** Returns a copy whose error doesn't suggest that a pause has caused a 429. */
  OpenResponse outsidePause() {
    return new OpenResponse(
        request.outsidePause(), address, httpRequest, response, knownVaultAddresses);
  }

  /** Takes a description of the response, such as "a web page". */
  public VaultException notFromVaultError(String description) {
    boolean isKnown = knownVaultAddresses.contains(address);
    return request.operation().notFromVaultError(address, description + sentBySuffix(), isKnown);
  }

  /** Returns the exception for a redirect that isn't a standby's. */
  VaultException nonVaultRedirectError() {
    // Show only the scheme, host and port, because the rest can contain a session's secrets.
    Matcher origin = ORIGIN.matcher(header("Location").orElse(""));
    String target = origin.lookingAt() ? " to " + request.redact(origin.group()) : "";
    return notFromVaultError("a redirect with status " + status() + target);
  }

  /** Returns a text such as ", sent by nginx". Vault itself sends no Server header. */
  private String sentBySuffix() {
    return header("Server")
        .filter(name -> name.matches("[\\w./() -]{1,40}"))
        .map(name -> ", sent by " + request.redact(name))
        .orElse("");
  }

  /** Throws if the node is sealed, uninitialized or removed. The body stays readable. */
  OpenResponse requireInService() throws IOException {
    if (status() == 500 || status() == 503) {
      VaultResponse error = bufferBody();
      if (error.isOutOfService()) {
        throw error.toException();
      }
    }
    return this;
  }

  private VaultResponse bufferBody() throws IOException {
    VaultResponse fullResponse = readAndClose();
    response.setEntity(new StringEntity(fullResponse.body(), StandardCharsets.UTF_8));
    return fullResponse;
  }

  /**
   * Returns whether a rate limit or a pause has rejected the request. The body can still be read
   * afterwards.
   *
   * <p>This method reads the body of a 429 to its end, so that the connection can be reused. Behind
   * a load balancer, a new connection could lead to a standby.
   */
  boolean isRateLimited() throws IOException {
    if (status() == 500) {
      return bufferBody().isRefusedByPause();
    }
    if (status() != 429) {
      return false;
    }
    VaultResponse rejection = bufferBody();
    // For sys/health, a 429 without an "errors" field is a standby's normal status.
    return !request.path().equals(VaultOperation.HEALTH.path()) || rejection.hasVaultErrors();
  }

  /** Closes the connection and unblocks a pending read. It is thread-safe and idempotent. */
  public void abort() {
    httpRequest.abort();
  }

  /**
   * Closes the response. If the body wasn't read completely, this closes the connection too,
   * because the HTTP client would otherwise download the rest of the body.
   */
  @Override
  public void close() {
    abort();
    try {
      response.close();
    } catch (IOException alreadyClosed) {
      // Closing the response can fail, because abort() has already closed the connection.
    }
  }

  /** Vault sends a number of seconds. A date, which some proxies send, is ignored. */
  private Duration retryAfter() {
    return header("Retry-After")
        .map(String::strip)
        .filter(value -> value.matches("\\d{1,6}"))
        .map(value -> Duration.ofSeconds(Long.parseLong(value)))
        .orElse(Duration.ZERO);
  }

  /** Describes only the request's operation and path, because the headers can contain a token. */
  @Override
  public String toString() {
    return request.toString();
  }
}
