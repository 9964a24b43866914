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
 * @param confirmedVaultAddresses the client's shared set of addresses at which Vault itself, rather
 *     than a gateway, has responded so far. It selects the advice if a gateway responds
 */
public record OpenResponse(
    VaultRequest request,
    URI address,
    HttpUriRequestBase exchange,
    ClassicHttpResponse response,
    Set<URI> confirmedVaultAddresses)
    implements Closeable {
  /**
   * The largest response body that is read into memory, in MiB. It matches Vault's default limit
   * for a request, and so for a secret. Most responses are small.
   */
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

  /**
   * Reads the body and closes the response.
   *
   * @throws VaultException if a gateway responded instead of Vault
   */
  public VaultResponse readAndClose() throws IOException {
    try {
      byte[] bodyBytes = body().readNBytes((MAX_BODY_MIB << 20) + 1);
      if (bodyBytes.length > MAX_BODY_MIB << 20) {
        throw new IOException(
            "the response has more than "
                + MAX_BODY_MIB
                + " MiB, which is too large for vault-snapshot. You can't raise this limit, so use the Vault CLI for this data");
      }
      VaultResponse fullResponse =
          new VaultResponse(
              request,
              address,
              status(),
              retryAfter(),
              sentBySuffix(),
              new String(bodyBytes, StandardCharsets.UTF_8));
      if (!confirmedVaultAddresses.contains(address) && fullResponse.looksLikeVault()) {
        confirmedVaultAddresses.add(address);
      }
      return fullResponse.requireFromVault(confirmedVaultAddresses.contains(address));
    } finally {
      close();
    }
  }

  /**
   * Returns the exception that says that this response came from a gateway or another server, and
   * not from Vault.
   *
   * @param description a description of the response, such as "a web page"
   */
  public VaultException notFromVaultError(String description) {
    return request
        .operation()
        .notFromVaultError(
            address, description + sentBySuffix(), confirmedVaultAddresses.contains(address));
  }

  /** Returns the exception for a redirect that isn't a standby's. */
  VaultException nonVaultRedirectError() {
    // Show only the scheme, host and port, because the rest can contain a session's secrets.
    Matcher origin = ORIGIN.matcher(header("Location").orElse(""));
    String target = origin.lookingAt() ? " to " + request.redact(origin.group()) : "";
    return notFromVaultError("a redirect with status " + status() + target);
  }

  /**
   * Returns a text such as ", sent by nginx", if the Server header names a gateway. Vault has none.
   */
  private String sentBySuffix() {
    return header("Server")
        .filter(name -> name.matches("[\\w./() -]{1,40}"))
        .map(name -> ", sent by " + request.redact(name))
        .orElse("");
  }

  /**
   * Throws if this response says that the node is sealed, uninitialized or removed. Otherwise, the
   * body can still be read.
   */
  OpenResponse requireServingNode() throws IOException {
    if (status() == 500 || status() == 503) {
      VaultResponse error = peek();
      if (error.cannotServe()) {
        throw error.toException();
      }
    }
    return this;
  }

  private VaultResponse peek() throws IOException {
    VaultResponse fullResponse = readAndClose();
    response.setEntity(new StringEntity(fullResponse.body(), StandardCharsets.UTF_8));
    return fullResponse;
  }

  /**
   * Returns whether a rate limit has rejected the request. The body can still be read afterwards.
   *
   * <p>This method reads the body of a 429 to its end, so that the connection can be reused. Behind
   * a load balancer, a new connection could lead to a standby.
   */
  boolean isRateLimited() throws IOException {
    if (status() != 429) {
      return false;
    }
    VaultResponse rejection = peek();
    // For sys/health, a 429 without an "errors" field isn't a rate limit. It is a standby's normal
    // status.
    return !request.path().equals(VaultOperation.HEALTH.path()) || rejection.hasErrorList();
  }

  /**
   * Closes the connection and unblocks a pending read. This method is thread-safe and idempotent.
   */
  public void abort() {
    exchange.abort();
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

  /**
   * Returns the delay in the Retry-After header, or zero. Only a number of seconds is supported,
   * which is what Vault sends. A date, which some proxies send, is ignored.
   */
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
