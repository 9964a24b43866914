package vaultsnapshot.account;

import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.TlsTrustManagersProvider;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.secret.Pem;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.TlsSockets;
import vaultsnapshot.files.TextFile;

/** The additional CAs that AWS clients trust, such as that of a company's TLS proxy. */
public final class CaBundle {
  private CaBundle() {}

  /** Returns what to do if a request to AWS failed because of an unknown CA. */
  public static Optional<String> adviceFor(Throwable failure) {
    List<Throwable> causes = Failures.causeChain(failure);
    if (causes.stream().anyMatch(SdkException.class::isInstance)
        && causes.stream()
            .anyMatch(cause ->
                cause instanceof CertPathBuilderException
                    || cause instanceof CertPathValidatorException)) {
      return Optional.of(
          "If you reach AWS through a TLS proxy, set AWS_CA_BUNDLE to a PEM file with the proxy's CA.");
    }
    return Optional.empty();
  }

  /** Trusts the CA bundle and the JVM's CAs. Returns nothing if no bundle is configured. */
  static Optional<TlsTrustManagersProvider> loadTrustManagers(
      AwsVariables variables, ProfileFiles files, String profile) throws InvalidInputException {
    Optional<String> variableValue = variables.get("AWS_CA_BUNDLE");
    Optional<String> fileName = variableValue.or(() -> files.setting(profile, "ca_bundle"));
    if (fileName.isEmpty()) {
      return Optional.empty();
    }
    String origin =
        variableValue.isPresent()
            ? "AWS_CA_BUNDLE"
            : TerminalText.escapeLine("ca_bundle in the AWS profile '" + profile + "'");
    try {
      InputProblems problems = new InputProblems();
      String pem = TextFile.decode(Files.readAllBytes(variables.expandTilde(fileName.get())));
      List<X509Certificate> cas = Pem.parseCaBundle(origin, pem, problems).certificates();
      problems.throwIfAny("Configuration error");
      TrustManager[] managers = trustManagersWithJvmCas(cas);
      return Optional.of(() -> managers);
    } catch (InvalidInputException invalidInput) {
      // This is an IOException too, but already has its own message.
      throw invalidInput;
    } catch (TextFile.EncodingException wrongEncoding) {
      throw new InvalidInputException(
          "Configuration error", origin + " " + wrongEncoding.getMessage());
    } catch (IOException | GeneralSecurityException unreadable) {
      throw new InvalidInputException(
          "Configuration error",
          origin + " names a file that can't be read. Set it to the path of a PEM file.");
    }
  }

  /** The JVM can have a CA that the bundle lacks, such as that of an S3-compatible store. */
  private static TrustManager[] trustManagersWithJvmCas(List<X509Certificate> bundle)
      throws GeneralSecurityException, IOException {
    List<X509Certificate> cas = new ArrayList<>(bundle);
    cas.addAll(TlsSockets.jvmCas());
    return TlsSockets.trustManagers(TlsSockets.trustStore(cas));
  }
}
