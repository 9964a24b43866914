package vaultsnapshot.core.secret;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import vaultsnapshot.core.config.ClientCertificate;
import vaultsnapshot.core.config.GatewayHeaders;
import vaultsnapshot.core.config.HostPattern;
import vaultsnapshot.core.config.IgnoredSettings;
import vaultsnapshot.core.config.ProxySettings;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InputProblems;

/**
 * The content of a cluster's Secrets Manager secret: how to connect and log in. {@code
 * docs/reference/secret.md} explains the fields.
 *
 * @param caCertificates the cluster's private CAs; empty if public CAs signed its certificates
 * @param ignoredSettings connection settings that this client can't use, such as an unparsable CA
 * @param unknownKeys the secret's unrecognized JSON keys, in a form that is safe to log
 */
public record ClusterSecret(
    Login login,
    List<X509Certificate> caCertificates,
    IgnoredSettings ignoredSettings,
    Optional<String> tlsServerName,
    List<HostPattern> allowedHosts,
    Optional<ClientCertificate> clientCertificate,
    GatewayHeaders headers,
    List<String> unknownKeys) {

  /**
   * Parses the secret's value, a JSON object of strings. Use the result only if {@code problems} is
   * empty. The problems never quote the secret's values.
   *
   * @param displayNameOf the function that maps a JSON key of the secret to the name that error
   *     messages show for it, such as VAULT_CACERT for ca_cert
   */
  public static ClusterSecret parse(
      String json, UnaryOperator<String> displayNameOf, InputProblems problems) {
    return ClusterSecretReader.read(json, displayNameOf, problems);
  }

  public ClusterSecret withIgnoredSettings(IgnoredSettings newIgnoredSettings) {
    return new ClusterSecret(
        login,
        caCertificates,
        newIgnoredSettings,
        tlsServerName,
        allowedHosts,
        clientCertificate,
        headers,
        unknownKeys);
  }

  public Optional<String> unknownKeysWarning() {
    return unknownKeys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Ignoring unknown keys in the Secrets Manager secret: %s. To clear this warning, remove them, or store them as tags of the secret."
                .formatted(InputProblems.joinFirstTen(unknownKeys, ", ")));
  }

  public VaultSettings toVaultSettings(List<URI> addresses, ProxySettings proxy) {
    return new VaultSettings(
        addresses,
        proxy,
        caCertificates,
        ignoredSettings,
        tlsServerName,
        allowedHosts,
        clientCertificate,
        headers,
        VaultSettings.Timeouts.DEFAULT);
  }
}
