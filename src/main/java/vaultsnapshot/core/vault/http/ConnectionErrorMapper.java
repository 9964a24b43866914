package vaultsnapshot.core.vault.http;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.core5.http.MalformedChunkCodingException;
import org.apache.hc.core5.http.NoHttpResponseException;
import vaultsnapshot.core.config.VaultAddressParser;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.BoundedCall;

/**
 * Turns errors of connections to Vault into exceptions whose messages say how to fix the problem.
 */
public final class ConnectionErrorMapper {
  private static final String CLIENT_CERTIFICATE =
      "If the listener requires a client certificate, store a trusted one as client_cert and client_key in the Secrets Manager secret (command line: VAULT_CLIENT_CERT, VAULT_CLIENT_KEY)";

  private static final String CHECK_AUDIT_DEVICES =
      "This address has just responded to a status request, so check whether one of Vault's audit devices is blocked, or an auth method is waiting for another server";
  private static final String CHECK_LOGS =
      "Check the logs of the node and of any load balancer or firewall in front of it";

  private ConnectionErrorMapper() {}

  static VaultException explain(
      VaultSettings settings,
      URI address,
      VaultRequest request,
      IOException failure,
      boolean hasResponded) {
    Optional<URI> proxy = settings.proxy().proxyFor(address);
    String prefix =
        request.operation().at(address)
            + proxy.map(uri -> "through the proxy " + uri + ": ").orElse("");
    if (failure instanceof TlsSockets.ClosedSilently) {
      String observed = prefix + "the connection was closed before the TLS handshake";
      return new VaultException.NoTarget(
          VaultException.broken(observed + ". " + CHECK_LOGS, failure).withObservation(observed));
    }
    if (failure instanceof SSLException
        && !(failure instanceof SSLHandshakeException)
        && hasResponded) {
      return VaultException.broken(
          "%sthe TLS connection broke (%s). %s".formatted(prefix, failure.getMessage(), CHECK_LOGS),
          failure);
    }
    if (failure instanceof SSLException tls) {
      return explain(settings, address, prefix, tls);
    }
    if (failure instanceof UnknownHostException) {
      String reason =
          "the name %s can't be resolved. Check its spelling and the DNS settings"
              .formatted(VaultAddressParser.host(proxy.orElse(address)));
      return VaultException.broken(prefix + reason, failure);
    }
    if (failure instanceof ConnectTimeoutException
        || failure instanceof ConnectException
        || failure instanceof NoRouteToHostException) {
      String hint =
          proxy.isPresent()
              ? "Check HTTPS_PROXY, or add Vault's host to NO_PROXY"
              : "Check that Vault listens on this port, and that routes, firewalls and security groups allow the connection";
      String observed = "%sno connection (%s)".formatted(prefix, failure.getMessage());
      return VaultException.broken(observed + ". " + hint, failure).withObservation(observed);
    }
    IOException safe = withoutContent(failure);
    String reason = unanswered(settings, address, request.operation(), safe, hasResponded);
    if (hasResponded && isHangingLogin(request.operation(), safe)) {
      return VaultException.broken(prefix + reason + ". " + CHECK_AUDIT_DEVICES, safe)
          .withObservation(prefix + reason);
    }
    return VaultException.broken(prefix + reason, safe);
  }

  /**
   * Returns whether a login, or the check of a token that replaces it, timed out. Unlike the status
   * requests just before them, both wait for the audit devices.
   */
  private static boolean isHangingLogin(VaultOperation operation, IOException failure) {
    return (operation == VaultOperation.LOGIN || operation == VaultOperation.LOOK_UP_WRAPPING)
        && (failure instanceof SocketTimeoutException || failure instanceof BoundedCall.TimedOut);
  }

  private static String unanswered(
      VaultSettings settings,
      URI address,
      VaultOperation operation,
      IOException failure,
      boolean hasResponded) {
    String closed = "the server closed the connection (%s). ".formatted(failure.getMessage());
    String late = "no response within %s s".formatted(operation.timeout(settings).toSeconds());
    return switch (failure) {
      case SocketTimeoutException _ when operation == VaultOperation.SNAPSHOT ->
          late
              + ". A busy node or a large database can delay the start of a snapshot download. Check the load on the node";
      case SocketTimeoutException _ -> late;
      case BoundedCall.TimedOut _ when !operation.transfersSnapshot() ->
          "no response before the run timed out";
      case NoHttpResponseException _ ->
          "the server closed the connection without a response. " + CHECK_LOGS;
      // An earlier response shows that the scheme and the client certificate are right.
      case SocketException _ when hasResponded -> closed + CHECK_LOGS;
      // Suggest https, because a TLS server closes the connection when it receives a long plaintext
      // request.
      case SocketException _ when address.getScheme().equals("http") ->
          closed + "If the server uses TLS, set VAULT_ADDR to its https:// address";
      // Suggest a client certificate, because a server can reject a missing or untrusted
      // certificate by closing the connection after the TLS handshake.
      case SocketException _ when !operation.transfersSnapshot() -> closed + clientHint(settings);
      default -> "the request failed: " + failure.getMessage();
    };
  }

  private static VaultException explain(
      VaultSettings settings, URI address, String prefix, SSLException failure) {
    Throwable rootCause = Failures.chain(failure).getLast();
    String message = String.valueOf(rootCause.getMessage()).replaceFirst("\\.$", "");
    String hint =
        switch (rootCause) {
          case EOFException _, SocketTimeoutException _ -> CHECK_LOGS;
          case SocketException _ -> clientHint(settings);
          // The description of the server's chain, below, says it all.
          case CertificateExpiredException _, CertificateNotYetValidException _ -> "";
          // The JDK has no separate exception for a certificate that doesn't match the host name,
          // but those messages begin with "No ".
          case CertificateException _ when message.startsWith("No ") ->
              wrongName(settings, address);
          case SSLPeerUnverifiedException _ -> wrongName(settings, address);
          // The key exchange and the ciphers throw these exceptions too, and no CA fixes them.
          case GeneralSecurityException _ when ServerTrust.rejectedChain(failure).isEmpty() ->
              "A cryptographic operation failed in Java " + Runtime.version();
          case GeneralSecurityException _ when message.contains("not a CA certificate") ->
              "The certificate in ca_cert can't sign other certificates, because it lacks CA:TRUE. Create a new CA, or store the server's own certificate as ca_cert in the Secrets Manager secret (command line: VAULT_CACERT)";
          case GeneralSecurityException _ when !settings.caCertificates().isEmpty() ->
              "The server's certificate wasn't signed by any CA that you configured. Add the missing intermediate or root certificate to ca_cert in the Secrets Manager secret (command line: VAULT_CACERT)";
          case GeneralSecurityException _ when settings.emptyCaFile().isPresent() ->
              "VAULT_CACERT is '%s', which is an empty file. Save the CA's root certificate in it"
                  .formatted(settings.emptyCaFile().orElseThrow());
          case GeneralSecurityException _ ->
              "If a private CA signed the server's certificate, store the CA's root certificate as ca_cert in the Secrets Manager secret (command line: VAULT_CACERT). If a public CA signed it, add the CA's intermediate certificate to Vault's tls_cert_file";
          // An alert shows that the server speaks TLS.
          case SSLException _ when isAlert(rootCause) -> clientHint(settings);
          default -> "Check that the port uses TLS. " + CLIENT_CERTIFICATE;
        };
    String text =
        Stream.of(message, CertificateProblems.ofServer(failure).orElse(""), hint)
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(". "));
    return rootCause instanceof IOException && !(rootCause instanceof SSLException)
        ? VaultException.broken(prefix + "the TLS connection was interrupted: " + text, failure)
        : new VaultException(prefix + "TLS failed: " + text, failure);
  }

  /** Returns whether the server has ended the connection with a TLS alert. */
  static boolean isAlert(Throwable failure) {
    return String.valueOf(failure.getMessage()).contains("Received fatal alert");
  }

  private static String clientHint(VaultSettings settings) {
    return CertificateProblems.ofClient(settings).orElse(CLIENT_CERTIFICATE);
  }

  private static String wrongName(VaultSettings settings, URI address) {
    return (settings.addresses().contains(address)
            ? "In VAULT_ADDR, use a name from the certificate"
            : "A node advertises this address as its api_addr, but the certificate doesn't match it. Correct api_addr, or add the address to the certificate")
        + ". Or set tls_server_name in the Secrets Manager secret (command line: VAULT_TLS_SERVER_NAME)";
  }

  /**
   * Returns an exception that is safe to show. An HTTP parsing error is replaced with a generic
   * one, because it quotes received data, which can contain a secret or a part of a snapshot. Other
   * exceptions are returned unchanged.
   */
  public static IOException withoutContent(IOException failure) {
    return failure instanceof ClientProtocolException
            || failure instanceof MalformedChunkCodingException
        ? new IOException("the response isn't valid HTTP. Check that the address is Vault's API")
        : failure;
  }
}
