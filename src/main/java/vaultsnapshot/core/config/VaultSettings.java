package vaultsnapshot.core.config;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings for connections to a cluster.
 *
 * @param addresses at least one node, load balancer or gateway, each with a port
 * @param caCertificates the only trusted CAs; if empty, the client trusts the JVM's CAs
 * @param tlsServerName the name that certificates must contain, and that the client sends as SNI.
 *     If empty, this is the host in the address
 * @param allowedHosts more hosts to which the cluster may redirect the client
 * @param clientCertificate for listeners that require one, and for {@code cert} logins
 * @param headers are sent with each request
 */
public record VaultSettings(
    List<URI> addresses,
    ProxySettings proxy,
    List<X509Certificate> caCertificates,
    Optional<String> tlsServerName,
    List<HostPattern> allowedHosts,
    Optional<ClientCertificate> clientCertificate,
    GatewayHeaders headers,
    Timeouts timeouts) {
  /**
   * How long a client waits.
   *
   * @param connect the limit for connecting, and for each read during the TLS handshake
   * @param firstByte the maximum wait for the headers of a snapshot. Vault reads its whole database
   *     before it sends them
   * @param stall the maximum wait for more data, and for the response to most other calls
   */
  public record Timeouts(Duration connect, Duration firstByte, Duration stall) {
    public static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(5), Duration.ofMinutes(10), Duration.ofSeconds(60));
  }
}
