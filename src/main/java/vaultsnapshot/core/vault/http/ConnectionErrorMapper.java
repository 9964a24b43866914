package vaultsnapshot.core.vault.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.PKIXReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.core5.http.MalformedChunkCodingException;
import org.apache.hc.core5.http.NoHttpResponseException;
import vaultsnapshot.core.config.VaultAddressParser;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.ConnectionHelp;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.DeadlineCall;

/**
 * Turns errors of connections to Vault into exceptions that say what was observed. A message names
 * a cause only if the error shows it. All other causes belong in the manual's table.
 */
public record ConnectionErrorMapper(
    VaultSettings settings, URI address, VaultOperation operation, ConnectionProgress progress) {
  private static final String CLIENT_CERTIFICATE_ADVICE =
      "The server had asked for a client certificate. If it requires one, store a trusted one as client_cert and client_key in the Secrets Manager secret (command line: VAULT_CLIENT_CERT, VAULT_CLIENT_KEY)";

  private static final String AUDIT_DEVICES_ADVICE =
      "This address has just responded to a status request, so check whether one of Vault's audit devices is blocked, or an auth method is waiting for another server";

  /** The furthest stage that a connection to an address has ever reached. */
  enum ConnectionProgress {
    NONE,
    ASKED_FOR_CERTIFICATE,
    /** The scheme and both certificates are right. */
    RESPONDED
  }

  VaultException toException(IOException rawFailure) {
    IOException failure = withoutResponseData(rawFailure);
    String observation =
        operation.errorPrefix(address)
            + proxy().map(uri -> "through the proxy " + uri + ": ").orElse("")
            + describeFailure(failure);
    List<String> sentences = new ArrayList<>(List.of(observation));
    sentences.add(adviceFor(failure).orElse(ConnectionHelp.SEE_TROUBLESHOOTING));
    if (progress != ConnectionProgress.RESPONDED) {
      sentences.addAll(settings.ignoredSettings().describe());
    }
    String message = String.join(". ", sentences);

    if (isPermanentTlsError(failure)) {
      return new VaultException(message, failure);
    }
    VaultException connectionFailure =
        VaultException.connectionFailed(message, failure).setMessageWithoutAdvice(observation);
    // A TCP load balancer without nodes closes the connection, so an election may be running.
    return failure instanceof TlsSockets.ClosedSilently
        ? new VaultException.NoTarget(connectionFailure)
        : connectionFailure;
  }

  private Optional<URI> proxy() {
    return settings.proxy().proxyFor(address);
  }

  private String describeFailure(IOException failure) {
    String detail = String.valueOf(rootCauseOf(failure).getMessage()).replaceFirst("\\.$", "");
    return switch (failure) {
      case TlsSockets.ClosedSilently _ -> "the connection was closed before the TLS handshake";
      case SSLException _ when isPermanentTlsError(failure) -> "TLS failed: " + detail;
      case SSLException _ -> "the TLS connection broke (%s)".formatted(detail);
      case UnknownHostException _ ->
          "the name %s can't be resolved by DNS"
              .formatted(VaultAddressParser.host(proxy().orElse(address)));
      case ConnectTimeoutException _, ConnectException _, NoRouteToHostException _ ->
          // With SOCKS, the HTTP client lists the target's unknown IP addresses as null.
          "no connection (%s)"
              .formatted(String.valueOf(failure.getMessage()).replace(" [null]", ""));
      case SocketTimeoutException _ ->
          "no response within %s s".formatted(operation.timeout(settings).toSeconds());
      case DeadlineCall.TimedOut _ when !operation.transfersSnapshot() ->
          "no response before the run timed out";
      case NoHttpResponseException _ -> "the server closed the connection without a response";
      case SocketException _ -> "the server closed the connection (%s)".formatted(detail);
      default -> "the request failed: " + failure.getMessage();
    };
  }

  /** Returns whether TLS has failed in a way that another connection won't fix. */
  private boolean isPermanentTlsError(IOException failure) {
    Throwable root = rootCauseOf(failure);
    boolean isIoError = root instanceof IOException && !(root instanceof SSLException);
    boolean mayBeSetupError =
        failure instanceof SSLHandshakeException || progress != ConnectionProgress.RESPONDED;
    return failure instanceof SSLException && mayBeSetupError && !isIoError;
  }

  private Optional<String> adviceFor(IOException failure) {
    Throwable root = rootCauseOf(failure);
    if (ReportingTrustManager.findRejectedChain(failure).isPresent()
        || root instanceof SSLPeerUnverifiedException) {
      return CertificateProblems.describeServerProblem(failure).or(() -> trustAdvice(failure));
    }
    if (failure instanceof ConnectException && proxy().isPresent()) {
      Optional<String> variable = settings.proxy().forcedByVariable();
      return Optional.of(
          variable.isPresent()
              ? "To connect without the proxy, unset " + variable.get()
              : "To connect without the proxy in HTTPS_PROXY, add Vault's host to NO_PROXY");
    }
    // A server that rejects a certificate sends an alert and closes the connection. The client
    // notices either one first.
    boolean isClosed = root instanceof SocketException || root instanceof NoHttpResponseException;
    if (progress == ConnectionProgress.ASKED_FOR_CERTIFICATE
        && (isTlsAlert(root) || isClosed)
        && !(failure instanceof ConnectException)) {
      return CertificateProblems.describeClientProblem(settings)
          .or(() -> Optional.of(CLIENT_CERTIFICATE_ADVICE));
    }
    return isHangingLogin(failure) ? Optional.of(AUDIT_DEVICES_ADVICE) : Optional.empty();
  }

  private Optional<String> trustAdvice(IOException failure) {
    Throwable root = rootCauseOf(failure);
    // The JDK has no separate exception for a certificate that doesn't match the host name.
    if (root instanceof SSLPeerUnverifiedException
        || String.valueOf(root.getMessage()).matches("No (subject alternative|name matching).*")) {
      return Optional.of(hostNameMismatchAdvice());
    }
    // A signature fails if a configured CA has the issuer's name, but another key.
    if (!(root instanceof CertPathBuilderException
        || root instanceof SignatureException
        || (root instanceof CertPathValidatorException pathFailure
            && pathFailure.getReason() == PKIXReason.NO_TRUST_ANCHOR))) {
      return Optional.empty();
    }
    if (settings.ignoredSettings().emptyCaFile().isPresent()) {
      return Optional.of("Save the CA's root certificate in the file that VAULT_CACERT names");
    }
    return Optional.of(
        settings.caCertificates().isEmpty()
            ? "If a private CA signed the server's certificate, store the CA's root certificate as ca_cert in the Secrets Manager secret (command line: VAULT_CACERT). If a public CA signed it, add the CA's intermediate certificate to Vault's tls_cert_file"
            : "No CA that you configured verifies the server's certificate. Add the missing intermediate or root certificate to ca_cert in the Secrets Manager secret (command line: VAULT_CACERT)");
  }

  /**
   * Returns whether a login, or the wrapping lookup of a supplied token, timed out. Unlike the
   * status requests just before them, both wait for the audit devices.
   */
  private boolean isHangingLogin(IOException failure) {
    return progress == ConnectionProgress.RESPONDED
        && (operation.equals(VaultOperation.LOGIN)
            || operation.equals(VaultOperation.LOOK_UP_WRAPPING))
        && !(failure instanceof ConnectTimeoutException)
        && (failure instanceof SocketTimeoutException || failure instanceof DeadlineCall.TimedOut);
  }

  private static Throwable rootCauseOf(IOException failure) {
    return Failures.causeChain(failure).getLast();
  }

  static boolean isTlsAlert(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    return message.contains("Received fatal alert");
  }

  private String hostNameMismatchAdvice() {
    return (settings.addresses().contains(address)
            ? "In VAULT_ADDR, use a name from the certificate"
            : "A node advertises this address as its api_addr, but the certificate doesn't match it. Correct api_addr, or add the address to the certificate")
        + ". Or set tls_server_name in the Secrets Manager secret (command line: VAULT_TLS_SERVER_NAME)";
  }

  /** An HTTP parsing error quotes received data, which can be a secret or part of a snapshot. */
  public static IOException withoutResponseData(IOException failure) {
    return failure instanceof ClientProtocolException
            || failure instanceof MalformedChunkCodingException
        ? new IOException("the response isn't valid HTTP")
        : failure;
  }
}
