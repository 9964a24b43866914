package vaultsnapshot.support.servers.proxies;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * A real nginx before a cluster. It demands a header, and has the active node at {@code /vault} and
 * all nodes in turn at {@code /any}. At {@code /small}, it limits request bodies, and at {@code
 * /picky} it drops {@code sys/leader}. Another program has the rest of the host.
 */
public final class NginxGateway implements AutoCloseable {
  public static final String HEADER = "CF-Access-Client-Secret";
  public static final String PASSWORD = "gateway-canary-4711";

  private final WorkFolder folder = WorkFolder.temporary("nginx");
  private final int port = LoopbackPorts.free(1).getFirst();

  /** Returns the address of a path. It is known before the start, so nodes can advertise it. */
  public URI address(String path) {
    return URI.create("https://127.0.0.1:" + port + path);
  }

  public void start(LocalCluster cluster) {
    HeldCertificate certificate = cluster.ca().serverCertificate();
    folder.write("server.pem", certificate.certificatePem() + certificate.privateKeyPkcs8Pem());
    String nodes =
        cluster.addresses().stream()
            .map(node -> "server " + node.getAuthority() + ";")
            .collect(Collectors.joining(" "));
    Nginx.start(folder, port, configuration(nodes, cluster.leader().address()));
  }

  private String configuration(String nodes, URI active) {
    return """
    access_log off;
    upstream nodes { %1$s }
    server {
      listen 127.0.0.1:%2$d ssl;
      ssl_certificate server.pem;
      ssl_certificate_key server.pem;
      client_max_body_size 0;
      proxy_http_version 1.1;
      proxy_buffering off;
      proxy_request_buffering off;
      if ($http_cf_access_client_secret = "") { return 302 /login?next=$uri; }
      if ($http_cf_access_client_secret != "%3$s") { return 403; }
      location /vault/ { proxy_pass %4$s/; }
      location /small/ { client_max_body_size 4k; proxy_pass %4$s/; }
      location /picky/ { proxy_pass %4$s/; }
      location = /picky/v1/sys/leader { return 444; }
      location /any/ { proxy_pass https://nodes/; }
      location / {
        access_log other-program.log;
        default_type text/html;
        return 200 "<html>Another program</html>";
      }
    }
    """
        .formatted(nodes, port, PASSWORD, active);
  }

  /** Returns the requests since the last call that have passed the gateway, but not to Vault. */
  public List<String> requestsToOtherProgram() {
    try {
      List<String> requests = Files.readAllLines(folder.resolve("other-program.log"));
      folder.write("other-program.log", "");
      return requests;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    folder.close();
  }
}
