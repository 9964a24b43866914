package vaultsnapshot.support.servers.proxies;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.Product;

/**
 * A real proxy in front of a cluster, which reads each request completely before it passes it on.
 */
public final class ReverseProxy implements AutoCloseable {
  private final WorkFolder folder = WorkFolder.temporary("proxy");
  private final int port = LoopbackPorts.free(1).getFirst();

  /** Returns the address. It is known before the start, so nodes can advertise it. */
  public URI address() {
    return URI.create("https://127.0.0.1:" + port);
  }

  /** Starts {@code vault proxy} or {@code bao proxy}, which repeats a failed request. */
  public void startVaultProxy(LocalCa ca, URI server, int retries) {
    Path file =
        folder.write(
            "proxy.hcl",
            """
            vault {
              address = "%1$s"
              ca_cert = "%2$s"
              retry { num_retries = %3$d }
            }
            api_proxy {}
            listener "tcp" {
              address = "127.0.0.1:%4$d"
              tls_cert_file = "%5$s"
              tls_key_file = "%5$s"
            }
            """
                .formatted(
                    server,
                    ca.writePem(folder.resolve("ca.pem")),
                    retries == 0 ? -1 : retries,
                    port,
                    writeCertificate(ca)));
    List<String> command =
        List.of(Product.chosen().program().toString(), "proxy", "-config=" + file);
    LocalProcess.start("proxy", folder, command, Map.of())
        .awaitReady(() -> LoopbackPorts.isListening(port));
  }

  /**
   * Starts nginx, which sends requests to the servers in turn. Directives can use the upstream
   * {@code others}, which counts its turns separately.
   */
  public void startNginx(LocalCa ca, List<URI> servers, String directives) {
    String upstream =
        servers.stream()
            .map(server -> "server " + server.getAuthority() + " max_fails=0;")
            .collect(Collectors.joining(" "));
    Nginx.start(
        folder,
        port,
        """
        access_log access.log;
        client_max_body_size 0;
        upstream nodes { %1$s }
        upstream others { %1$s }
        server {
          listen 127.0.0.1:%2$d ssl;
          ssl_certificate %3$s;
          ssl_certificate_key %3$s;
          %4$s
          location / { proxy_pass https://nodes; }
        }
        """
            .formatted(upstream, port, writeCertificate(ca), directives));
  }

  /** Returns nginx's access log. */
  public Path accessLog() {
    return folder.resolve("access.log");
  }

  private Path writeCertificate(LocalCa ca) {
    HeldCertificate certificate = ca.serverCertificate();
    return folder.write(
        "server.pem", certificate.certificatePem() + certificate.privateKeyPkcs8Pem());
  }

  @Override
  public void close() {
    folder.close();
  }
}
