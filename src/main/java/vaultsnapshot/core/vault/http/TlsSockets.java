package vaultsnapshot.core.vault.http;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.DefaultHostnameVerifier;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.config.ClientCertificate;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.Failures;

/** Creates TLS sockets with the configured certificates. Host names are always verified. */
public final class TlsSockets {
  private static final char[] NO_PASSWORD = {};

  private TlsSockets() {}

  /** The peer closed a new connection without a byte, as a TCP balancer without nodes does. */
  static final class ClosedSilently extends SSLHandshakeException {
    ClosedSilently(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** {@code onCertificateRequest} receives each address that asks for a client certificate. */
  static TlsSocketStrategy newStrategy(VaultSettings settings, Consumer<URI> onCertificateRequest) {
    SSLContext context = newSslContext(settings.caCertificates(), settings.clientCertificate());
    TlsSocketStrategy jvmStrategy =
        new DefaultClientTlsStrategy(context, HostnameVerificationPolicy.BUILTIN, null);
    // The JVM's verification rejects every host name with an underscore, unlike Apache's.
    TlsSocketStrategy apacheStrategy =
        new DefaultClientTlsStrategy(
            context, HostnameVerificationPolicy.CLIENT, new DefaultHostnameVerifier());
    return (socket, host, port, attachment, httpContext) -> {
      // The JVM sends this name as SNI and compares it with the server's certificate.
      String serverName = settings.tlsServerName().orElse(host);
      long bytesBeforeHandshake = ((BufferedSocket) socket).receivedBytes();
      URI address =
          ((Exchange) httpContext.getAttribute(RequestExecutor.EXCHANGE_ATTRIBUTE)).address();
      TlsSocketStrategy strategy = serverName.contains("_") ? apacheStrategy : jvmStrategy;
      try {
        return ScopedValue.where(
                ReportingKeyManager.ON_CERTIFICATE_REQUEST,
                () -> onCertificateRequest.accept(address))
            .call(() -> strategy.upgrade(socket, serverName, port, attachment, httpContext));
      } catch (SSLException | SocketException failure) {
        Throwable root = Failures.causeChain(failure).getLast();
        if ((root instanceof EOFException || root instanceof SocketException)
            && ((BufferedSocket) socket).receivedBytes() == bytesBeforeHandshake) {
          throw new ClosedSilently(failure);
        }
        // Only this exception type tells the caller that no request was sent.
        throw new SSLHandshakeException(failure.getMessage(), failure);
      }
    };
  }

  private static SSLContext newSslContext(
      List<X509Certificate> caCertificates, Optional<ClientCertificate> clientCertificate) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      KeyStore trustStore = caCertificates.isEmpty() ? null : trustStore(caCertificates);
      TrustManager trustManager = trustManagers(trustStore)[0];
      context.init(
          new KeyManager[] {new ReportingKeyManager(keyManager(clientCertificate))},
          new TrustManager[] {new ReportingTrustManager((X509ExtendedTrustManager) trustManager)},
          null);
      return context;
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("TLS can't be set up in this JVM", impossible);
    }
  }

  private static X509KeyManager keyManager(Optional<ClientCertificate> clientCertificate)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    if (clientCertificate.isPresent()) {
      Certificate[] chain = clientCertificate.get().chain().toArray(Certificate[]::new);
      store.setKeyEntry("client", clientCertificate.get().key(), NO_PASSWORD, chain);
    }
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return (X509KeyManager) factory.getKeyManagers()[0];
  }

  public static KeyStore trustStore(List<X509Certificate> caCertificates)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (X509Certificate ca : caCertificates) {
      store.setCertificateEntry("ca-" + store.size(), ca);
    }
    return store;
  }

  /** Returns trust managers for the CAs in {@code store}, or for the JVM's CAs if it is null. */
  public static TrustManager[] trustManagers(@Nullable KeyStore store)
      throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  /** Returns the CAs that the JVM trusts by default. */
  public static List<X509Certificate> jvmCas() throws GeneralSecurityException {
    return List.of(((X509TrustManager) trustManagers(null)[0]).getAcceptedIssuers());
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    // Unlike Vault, a PKCS12 store rejects a chain with a cross-signed or repeated intermediate.
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, NO_PASSWORD);
    return store;
  }
}
