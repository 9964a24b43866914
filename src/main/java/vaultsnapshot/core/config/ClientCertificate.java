package vaultsnapshot.core.config;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** A TLS client certificate. The chain starts with the certificate, followed by any issuers. */
public record ClientCertificate(List<X509Certificate> chain, PrivateKey key) {

  @Override
  public String toString() {
    return "client certificate of " + chain.getFirst().getSubjectX500Principal();
  }
}
