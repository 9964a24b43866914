package vaultsnapshot.core.vault.http;

import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.config.ClientCertificate;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.text.TerminalText;

/**
 * Finds what is wrong with a certificate chain. Use it only to explain a failure: a chain with an
 * expired certificate still works if it has another path, or if the server doesn't ask for it.
 */
public final class CertificateProblems {
  private CertificateProblems() {}

  /** Returns what is wrong with the configured client certificate, and how to fix it. */
  public static Optional<String> describeClientProblem(VaultSettings settings) {
    return settings
        .clientCertificate()
        .flatMap(clientCertificate ->
            leafMatchesKey(clientCertificate)
                ? findValidityProblem(clientCertificate.chain())
                : Optional.of(
                    displayName(clientCertificate.chain().getFirst())
                        + " doesn't match the private key"))
        .map(problem ->
            "In the client certificate chain, %s. Update client_cert and client_key in the Secrets Manager secret (command line: VAULT_CLIENT_CERT, VAULT_CLIENT_KEY)"
                .formatted(problem));
  }

  /** Returns which of the server's certificates isn't valid now, if that caused the failure. */
  static Optional<String> describeServerProblem(Throwable failure) {
    return ReportingTrustManager.findRejectedChain(failure)
        .flatMap(CertificateProblems::findValidityProblem)
        .map(problem ->
            "In the server's certificate chain, %s. Replace that certificate".formatted(problem));
  }

  private static Optional<String> findValidityProblem(List<X509Certificate> chain) {
    Instant now = Instant.now();
    for (X509Certificate certificate : chain) {
      Instant start = certificate.getNotBefore().toInstant();
      Instant end = certificate.getNotAfter().toInstant();
      if (now.isAfter(end)) {
        return Optional.of(displayName(certificate) + " expired at " + end);
      }
      if (now.isBefore(start)) {
        return Optional.of(
            "%s isn't valid until %s, and this machine's clock says %s"
                .formatted(displayName(certificate), start, now.truncatedTo(ChronoUnit.SECONDS)));
      }
    }
    return Optional.empty();
  }

  private static boolean leafMatchesKey(ClientCertificate clientCertificate) {
    String algorithm =
        switch (clientCertificate.key().getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> "EdDSA";
        };
    byte[] message = {0};
    try {
      Signature signer = Signature.getInstance(algorithm);
      signer.initSign(clientCertificate.key());
      signer.update(message);
      Signature verifier = Signature.getInstance(algorithm);
      verifier.initVerify(clientCertificate.chain().getFirst().getPublicKey());
      verifier.update(message);
      return verifier.verify(signer.sign());
    } catch (GeneralSecurityException incompatibleKey) {
      return false;
    }
  }

  private static String displayName(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    return subject.isEmpty()
        ? "serial number " + certificate.getSerialNumber().toString(16)
        : "'" + TerminalText.escapeLine(subject) + "'";
  }
}
