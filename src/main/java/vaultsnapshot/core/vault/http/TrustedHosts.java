package vaultsnapshot.core.vault.http;

import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import vaultsnapshot.core.config.VaultAddressParser;
import vaultsnapshot.core.config.VaultSettings;

/**
 * Decides whether a host that a node reports as the leader may receive tokens and passwords.
 *
 * <p>A host is trusted if it is the host of a configured address, or matches allowed_hosts in the
 * Secrets Manager secret. If ca_cert contains only private CAs, including their roots, every host
 * is trusted, because a connection succeeds only if one of these CAs certified the host.
 *
 * <p>A gateway can serve other applications at its other paths. So an address with a path is
 * trusted only if it is configured, and the same host and port without that path isn't trusted.
 */
public record TrustedHosts(VaultSettings settings) {

  /** Returns the {@link #routesTo} of the leader, or throws if it is invalid or untrusted. */
  public List<URI> requireTrustedRoutes(String errorPrefix, URI node, String leaderText)
      throws VaultException {
    URI leader;
    try {
      leader = VaultAddressParser.parse(leaderText);
    } catch (VaultAddressParser.UnusableAddressException unusableAddress) {
      // Don't quote an address with an @, because it can contain a password.
      String quoted = leaderText.contains("@") ? "" : leaderText + " ";
      throw new VaultException(
          "%sthe leader's address %s%s. Correct api_addr in the leader's configuration"
              .formatted(errorPrefix, quoted, unusableAddress.getMessage()));
    }
    if (!leader.getScheme().equals(node.getScheme())) {
      throw new VaultException(
          "%sthe leader's address %s is not %s. Correct api_addr in the leader's configuration"
              .formatted(errorPrefix, leader, node.getScheme()));
    }
    List<URI> routes = routesTo(leader);
    // Several routes are all configured and differ only in their path, so one check covers them.
    if (!isTrusted(routes.getFirst())) {
      throw new VaultException(
          "%sthe request wasn't sent to the leader %s, because the CLI and the function only trust hosts that you have configured. If this node belongs to your cluster, add %s to VAULT_ADDR (a comma-separated list). For the function, add it to the stack parameter VaultAddr, or its host to allowed_hosts in the Secrets Manager secret"
              .formatted(errorPrefix, leader, leader));
    }
    return routes;
  }

  /**
   * Returns the addresses that can lead to a node, which is usually only the reported one. But a
   * node behind a gateway may be reported without the gateway's path prefix, because Vault's
   * redirects drop the path of api_addr, and many clusters don't set a path there. The result is
   * then all configured addresses that add a path to it.
   */
  public List<URI> routesTo(URI reportedAddress) {
    URI address = normalized(reportedAddress);
    List<URI> gatewayAddresses =
        settings.addresses().stream()
            .filter(configuredAddress -> configuredAddress.toString().startsWith(address + "/"))
            .toList();
    boolean lacksPrefix = address.getRawPath().isEmpty() && !settings.addresses().contains(address);
    return lacksPrefix && !gatewayAddresses.isEmpty() ? gatewayAddresses : List.of(reportedAddress);
  }

  private static URI normalized(URI address) {
    try {
      return VaultAddressParser.parse(address.toString());
    } catch (VaultAddressParser.UnusableAddressException unusableAddress) {
      return address;
    }
  }

  /**
   * The first rule that applies decides: no plaintext through a remote proxy, only configured
   * addresses at a gateway, only loopback without TLS, and otherwise any trusted host.
   */
  public boolean isTrusted(URI target) {
    URI address = normalized(target);
    if (settings.proxy().sendsPlaintextOffHost(address)) {
      return false;
    }
    if (!address.getRawPath().isEmpty() || !routesTo(target).contains(target)) {
      return settings.addresses().contains(address);
    }
    if (target.getScheme().equals("http")) {
      return VaultAddressParser.isLoopback(target);
    }
    String host = VaultAddressParser.host(target);
    return settings.addresses().stream().map(VaultAddressParser::host).anyMatch(host::equals)
        || settings.allowedHosts().stream().anyMatch(pattern -> pattern.matches(target))
        || hasOnlyPrivateCas();
  }

  /**
   * Returns whether all configured CAs are private, so that a valid certificate proves that its
   * host is trusted. A public CA, meaning one in the JVM's trust store, certifies anyone's host. An
   * intermediate certificate doesn't show whether its root is public, so the root must be
   * configured too.
   */
  private boolean hasOnlyPrivateCas() {
    List<X509Certificate> caCertificates = settings.caCertificates();
    Set<X500Principal> subjects =
        caCertificates.stream()
            .map(X509Certificate::getSubjectX500Principal)
            .collect(Collectors.toUnmodifiableSet());
    if (caCertificates.isEmpty()
        || !caCertificates.stream()
            .map(X509Certificate::getIssuerX500Principal)
            .allMatch(subjects::contains)) {
      return false;
    }
    Set<PublicKey> publicCaKeys = publicCaKeys();
    return caCertificates.stream()
        .map(X509Certificate::getPublicKey)
        .noneMatch(publicCaKeys::contains);
  }

  private static Set<PublicKey> publicCaKeys() {
    try {
      return TlsSockets.jvmCas().stream()
          .map(X509Certificate::getPublicKey)
          .collect(Collectors.toUnmodifiableSet());
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("The JVM's CAs can't be read", impossible);
    }
  }
}
