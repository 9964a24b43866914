package vaultsnapshot.core.config;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings for connections to a cluster.
 *
 * @param addresses the addresses of at least one node, load balancer or gateway, each with a port
 * @param caCertificates the only trusted CAs; if empty, the client trusts the JVM's CAs
 * @param tlsServerName the name that server certificates must contain, and that the client sends as
 *     SNI. If empty, the host in the address is used
 * @param allowedHosts the hosts to which the cluster may redirect the client, besides the hosts in
 *     {@code addresses}
 * @param clientCertificate the TLS client certificate, which some listeners and the cert auth
 *     method require
 */
public record VaultSettings(
    List<URI> addresses,
    ProxySettings proxy,
    List<X509Certificate> caCertificates,
    IgnoredSettings ignoredSettings,
    Optional<String> tlsServerName,
    List<HostPattern> allowedHosts,
    Optional<ClientCertificate> clientCertificate,
    GatewayHeaders headers,
    Timeouts timeouts) {
  /**
   * The timeouts of requests to Vault.
   *
   * @param connect the timeout for connecting, and for each read during the TLS handshake
   * @param firstByte the maximum wait for the response headers of a snapshot download or a restore.
   *     Vault reads its whole database before it responds to a download
   * @param idle the maximum wait for the next bytes of a response body, and for the response
   *     headers of most other requests
   */
  public record Timeouts(Duration connect, Duration firstByte, Duration idle) {
    public static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(5), Duration.ofMinutes(10), Duration.ofSeconds(60));
  }
}
