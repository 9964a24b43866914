package vaultsnapshot.core.vault.http;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Leaves the choice of a client certificate to the JVM, and reports that a server has asked for
 * one. Neither a TLS session nor its errors show that.
 */
final class ReportingKeyManager extends X509ExtendedKeyManager {
  /** {@link TlsSockets} binds it. The JVM calls a key manager on the thread of the handshake. */
  static final ScopedValue<Runnable> ON_CERTIFICATE_REQUEST = ScopedValue.newInstance();

  private final X509KeyManager delegate;

  ReportingKeyManager(X509KeyManager delegate) {
    this.delegate = delegate;
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    ON_CERTIFICATE_REQUEST.orElse(() -> {}).run();
    return delegate.chooseClientAlias(types, issuers, socket);
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return delegate.getClientAliases(type, issuers);
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return delegate.chooseServerAlias(type, issuers, socket);
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return delegate.getServerAliases(type, issuers);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return delegate.getCertificateChain(alias);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return delegate.getPrivateKey(alias);
  }
}
