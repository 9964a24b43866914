package vaultsnapshot.core.config;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The certificate that the client presents during the TLS handshake.
 *
 * @param chain the certificate, followed by its issuers if the PEM text contains them
 */
public record ClientCertificate(List<X509Certificate> chain, PrivateKey key) {

  @Override
  public String toString() {
    return "client certificate of " + chain.getFirst().getSubjectX500Principal();
  }
}
