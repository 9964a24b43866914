package vaultsnapshot.core.vault.http;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import vaultsnapshot.core.errors.Failures;

/**
 * Leaves all verification to the JVM, and attaches the server's chain to a failure, because the
 * JVM's errors don't say which certificate they mean. This client uses only the Socket overload.
 */
final class ReportingTrustManager extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager delegate;

  ReportingTrustManager(X509ExtendedTrustManager delegate) {
    this.delegate = delegate;
  }

  /** Returns the certificates that the server sent, if their rejection caused the failure. */
  static Optional<List<X509Certificate>> findRejectedChain(Throwable failure) {
    return Failures.causeChain(failure).stream()
        .filter(Rejected.class::isInstance)
        .map(cause -> ((Rejected) cause).chain)
        .findFirst();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    delegate.checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    try {
      delegate.checkServerTrusted(chain, type, socket);
    } catch (CertificateException failure) {
      throw new Rejected(List.of(chain), failure);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    delegate.checkServerTrusted(chain, type, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    delegate.checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    delegate.checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    delegate.checkClientTrusted(chain, type, engine);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return delegate.getAcceptedIssuers();
  }

  private static final class Rejected extends CertificateException {
    private final transient List<X509Certificate> chain;

    Rejected(List<X509Certificate> chain, CertificateException cause) {
      super(cause.getMessage(), cause);
      this.chain = chain;
    }
  }
}
