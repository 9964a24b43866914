package vaultsnapshot.vault;

import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import vaultsnapshot.core.config.Secret;

/** Writes certificates and keys in PEM. */
public final class PemEncoder {
  private PemEncoder() {}

  public static String encode(X509Certificate certificate) {
    try {
      return encode("CERTIFICATE", certificate.getEncoded());
    } catch (CertificateEncodingException impossible) {
      throw new IllegalStateException("Can't encode a certificate", impossible);
    }
  }

  /** Returns the private key in PEM (PKCS#8). */
  public static Secret encode(PrivateKey key) {
    return new Secret(encode("PRIVATE KEY", key.getEncoded()));
  }

  private static String encode(String blockLabel, byte[] der) {
    Base64.Encoder encoder = Base64.getMimeEncoder(64, new byte[] {'\n'});
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(blockLabel, encoder.encodeToString(der), blockLabel);
  }
}
