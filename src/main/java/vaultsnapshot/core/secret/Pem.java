package vaultsnapshot.core.secret;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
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
import java.util.stream.Stream;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.ConnectionHelp;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.TerminalText;

/**
 * Reads certificates and private keys in PEM (RFC 7468).
 *
 * <p>The reader tolerates common distortions. Line breaks may have become spaces, as after pasting
 * into an input field, or {@code \\n} or {@code \\r\\n}, as in JSON that was escaped twice. The
 * whole text may be in base64, as in Kubernetes. Error messages never quote the PEM text.
 */
public final class Pem {
  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA");

  private static final Pattern CERTIFICATE_END = Pattern.compile("-----END CERTIFICATE-----");
  private static final String DAMAGED_MESSAGE =
      "contains a damaged certificate. Copy the whole PEM file again";

  private Pem() {}

  /** The certificates in a PEM text, and a description of each one that Java can't parse. */
  public record Bundle(List<X509Certificate> certificates, List<String> skipReasons) {
    static final Bundle EMPTY = new Bundle(List.of(), List.of());
  }

  /** If the text has no certificate or a damaged one, adds a problem and returns an empty list. */
  public static List<X509Certificate> parseCertificateChain(
      String settingName, String pem, InputProblems problems) {
    Bundle chain = parse(settingName, pem, problems);
    if (chain.skipReasons().isEmpty()) {
      return chain.certificates();
    }
    problems.add(settingName, DAMAGED_MESSAGE);
    return List.of();
  }

  /**
   * Parses a list of CAs, and skips those that Java can't parse. Go accepts more, such as a CA
   * without a subject. Adds a problem if none remains, because an empty list would make the client
   * trust the public CAs.
   */
  public static Bundle parseCaBundle(String settingName, String pem, InputProblems problems) {
    Bundle bundle = parse(settingName, pem, problems);
    if (bundle.certificates().isEmpty()) {
      return bundle;
    }
    // Each block that was found has one END line, so any further END line lacks its BEGIN line.
    Stream<String> missingBeginReasons =
        CERTIFICATE_END
            .matcher(normalize(pem))
            .results()
            .skip((long) bundle.certificates().size() + bundle.skipReasons().size())
            .map(_ -> "a certificate without its BEGIN line in " + settingName);
    return new Bundle(
        bundle.certificates(),
        Stream.concat(bundle.skipReasons().stream(), missingBeginReasons).toList());
  }

  private static Bundle parse(String settingName, String pem, InputProblems problems) {
    List<byte[]> blocks;
    try {
      blocks = decodeBlocks("CERTIFICATE", pem);
    } catch (IllegalArgumentException notBase64) {
      problems.add(settingName, DAMAGED_MESSAGE);
      return Bundle.EMPTY;
    }
    List<X509Certificate> certificates = new ArrayList<>();
    List<String> skipReasons = new ArrayList<>();
    for (int i = 0; i < blocks.size(); i++) {
      try {
        certificates.add(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(blocks.get(i))));
      } catch (CertificateException unreadable) {
        String reason =
            TerminalText.escapeLine(
                String.valueOf(Failures.causeChain(unreadable).getLast().getMessage()));
        skipReasons.add("certificate %d of %d (%s)".formatted(i + 1, blocks.size(), reason));
      }
    }
    if (certificates.isEmpty()) {
      problems.add(
          settingName,
          skipReasons.isEmpty()
              ? "contains no certificate. Use PEM with -----BEGIN CERTIFICATE-----"
              : "contains no certificate that Java can parse: %s. %s"
                  .formatted(
                      InputProblems.joinFirstTen(skipReasons, ", "),
                      ConnectionHelp.SEE_TROUBLESHOOTING));
      return Bundle.EMPTY;
    }
    return new Bundle(
        List.copyOf(certificates),
        skipReasons.stream().map(skipReason -> skipReason + " in " + settingName).toList());
  }

  /** Parses an unencrypted key in PKCS#8, PKCS#1 or SEC 1, or adds a problem and returns empty. */
  public static Optional<PrivateKey> parsePrivateKey(
      String settingName, Secret pem, InputProblems problems) {
    Optional<PrivateKey> key = Optional.empty();
    try {
      key =
          decodeBlocks("(?:RSA |EC )?PRIVATE KEY", pem.value()).stream()
              .flatMap(Pem::keysIn)
              .findFirst();
    } catch (IllegalArgumentException notBase64) {
      // The key stays empty, so the check below reports the problem.
    }
    if (key.isEmpty()) {
      problems.add(
          settingName,
          "isn't an unencrypted RSA, EC or Ed25519 private key in PEM. If it is encrypted, convert it with: openssl pkcs8 -topk8 -nocrypt -in key.pem -out key8.pem");
    }
    return key;
  }

  /** Tries each form, whatever the block's label says, as Go does. */
  private static Stream<PrivateKey> keysIn(byte[] der) {
    return Stream.concat(Stream.of(der, Pkcs8.wrapRsaKey(der)), Pkcs8.wrapEcKey(der).stream())
        .flatMap(
            pkcs8 -> KEY_ALGORITHMS.stream().flatMap(name -> tryDecodeKey(name, pkcs8).stream()));
  }

  private static List<byte[]> decodeBlocks(String labelRegex, String pem) {
    String begin = "-----BEGIN " + labelRegex + "-----";
    return Pattern.compile(begin + "(?:([^-]*)-----END " + labelRegex + "-----)?")
        .matcher(normalize(pem))
        .results()
        // A block without its END line gets invalid base64, so that the decoder throws.
        .map(block -> Optional.ofNullable(block.group(1)).orElse("(no end)"))
        .map(base64 -> Base64.getDecoder().decode(base64.replaceAll("[\\s\\p{Z}]", "")))
        .toList();
  }

  private static String normalize(String pem) {
    String text = pem.replaceAll("(\\\\+[rn])+", "\n");
    // This is how the five dashes of a BEGIN line start in base64.
    return text.stripLeading().startsWith("LS0tLS1")
        ? new String(Base64.getMimeDecoder().decode(text), StandardCharsets.US_ASCII)
        : text;
  }

  private static Optional<PrivateKey> tryDecodeKey(String algorithm, byte[] der) {
    try {
      return Optional.of(
          KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der)));
    } catch (InvalidKeySpecException wrongAlgorithm) {
      return Optional.empty();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("The JVM doesn't support " + algorithm + " keys", impossible);
    }
  }
}
