package vaultsnapshot.core.secret;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.Problems;

/**
 * Reads and writes certificates and private keys in PEM (RFC 7468).
 *
 * <p>The reader tolerates common distortions. Line breaks may have become spaces, as after pasting
 * into an input field, or {@code \\n} or {@code \\r\\n}, as in JSON that was escaped twice. The
 * whole text may be in base64, as in Kubernetes. Error messages never quote the PEM text.
 */
public final class Pem {
  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA");

  private Pem() {}

  /**
   * Parses all certificates in a PEM text. If the text has no certificate or a damaged one, adds a
   * problem about the setting named {@code subject}, and returns an empty list.
   */
  public static List<X509Certificate> certificates(String subject, String pem, Problems problems) {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      List<X509Certificate> certificates = new ArrayList<>();
      for (byte[] der : blocks("CERTIFICATE", pem)) {
        certificates.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
      }
      if (!certificates.isEmpty()) {
        return List.copyOf(certificates);
      }
      problems.add(subject, "contains no certificate. Use PEM with -----BEGIN CERTIFICATE-----");
    } catch (CertificateException | IllegalArgumentException unreadable) {
      problems.add(subject, "contains a damaged certificate. Copy the whole PEM file again");
    }
    return List.of();
  }

  /**
   * Parses an unencrypted PKCS#8 private key. If the PEM text has no such key, adds a problem about
   * the setting named {@code subject}, and returns empty.
   */
  public static Optional<PrivateKey> privateKey(String subject, Secret pem, Problems problems) {
    Optional<PrivateKey> key = Optional.empty();
    try {
      key =
          blocks("PRIVATE KEY", pem.value()).stream()
              .flatMap(der -> KEY_ALGORITHMS.stream().flatMap(name -> key(name, der).stream()))
              .findFirst();
    } catch (IllegalArgumentException notBase64) {
      // The key stays empty, so the check below reports the problem.
    }
    if (key.isEmpty()) {
      problems.add(
          subject,
          "isn't an unencrypted PKCS#8 key (-----BEGIN PRIVATE KEY-----). Convert it with: openssl pkcs8 -topk8 -nocrypt -in key.pem -out key8.pem");
    }
    return key;
  }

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

  private static String encode(String label, byte[] der) {
    Base64.Encoder encoder = Base64.getMimeEncoder(64, new byte[] {'\n'});
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, encoder.encodeToString(der), label);
  }

  private static List<byte[]> blocks(String label, String pem) {
    String begin = "-----BEGIN " + label + "-----";
    return Pattern.compile(begin + "(?:([^-]*)-----END " + label + "-----)?")
        .matcher(plainText(pem))
        .results()
        .map(block -> Optional.ofNullable(block.group(1)).orElse("(no end)"))
        .map(base64 -> Base64.getDecoder().decode(base64.replaceAll("[\\s\\p{Z}]", "")))
        .toList();
  }

  private static String plainText(String pem) {
    String text = pem.replaceAll("(\\\\+[rn])+", "\n");
    return text.stripLeading().startsWith("LS0tLS1")
        ? new String(Base64.getMimeDecoder().decode(text), StandardCharsets.US_ASCII)
        : text;
  }

  private static Optional<PrivateKey> key(String algorithm, byte[] der) {
    try {
      return Optional.of(
          KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der)));
    } catch (InvalidKeySpecException otherAlgorithm) {
      return Optional.empty();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("The JVM doesn't support " + algorithm + " keys", impossible);
    }
  }
}
