package vaultsnapshot.support.servers.proxies;

import java.net.URI;
import java.util.stream.Collectors;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * A real nginx that takes a node out for a minute once it has responded with 500. It prefers the
 * active node.
 */
public final class EjectingNginx implements AutoCloseable {
  private static final String CONFIGURATION =
      """
      access_log off;
      upstream nodes { %s }
      server {
        listen 127.0.0.1:%d ssl;
        ssl_certificate server.pem;
        ssl_certificate_key server.pem;
        client_max_body_size 0;
        proxy_http_version 1.1;
        proxy_next_upstream error timeout http_500;
        location / { proxy_pass https://nodes; }
      }
      """;

  private final WorkFolder folder = WorkFolder.temporary("nginx");
  private final int port = LoopbackPorts.free(1).getFirst();

  public EjectingNginx(LocalCluster cluster) {
    HeldCertificate certificate = cluster.ca().serverCertificate();
    folder.write("server.pem", certificate.certificatePem() + certificate.privateKeyPkcs8Pem());
    URI active = cluster.leader().address();
    String nodes =
        cluster.addresses().stream()
            .map(node ->
                "server %s fail_timeout=60s%s;"
                    .formatted(node.getAuthority(), node.equals(active) ? "" : " backup"))
            .collect(Collectors.joining(" "));
    Nginx.start(folder, port, CONFIGURATION.formatted(nodes, port));
  }

  public URI address() {
    return URI.create("https://127.0.0.1:" + port);
  }

  @Override
  public void close() {
    folder.close();
  }
}
