package vaultsnapshot.support.servers.proxies;

import com.google.gson.JsonObject;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** One real server with many listeners, and an nginx with many servers in front of it. */
public final class Listeners implements AutoCloseable {
  private final WorkFolder folder = WorkFolder.temporary("listeners");
  private final List<JsonObject> added = new ArrayList<>();
  private final StringBuilder gateways = new StringBuilder();
  private final LocalCluster cluster =
      LocalCluster.builder()
          .configure(node -> added.forEach(node.getAsJsonArray("listener")::add))
          .start();
  private int lastGatewayPort;
  private int files;

  public LocalCluster cluster() {
    return cluster;
  }

  /** Returns the name of a new file with this text. */
  public String file(String text) {
    String name = ++files + ".pem";
    folder.write(name, text);
    return folder.resolve(name).toString();
  }

  /** Adds a listener with the cluster's CA, which {@link #start} opens. */
  public URI add(JsonObject settings) {
    return add(certificateAndKey(), settings);
  }

  public URI add(String certificateAndKey, JsonObject settings) {
    List<Integer> ports = LoopbackPorts.free(2);
    String file = file(certificateAndKey);
    settings.addProperty("address", "127.0.0.1:" + ports.getFirst());
    settings.addProperty("cluster_address", "127.0.0.1:" + ports.getLast());
    settings.addProperty("tls_cert_file", file);
    settings.addProperty("tls_key_file", file);
    added.add(Json.of("tcp", settings));
    return URI.create("https://127.0.0.1:" + ports.getFirst());
  }

  /** Adds a server to nginx that handles all requests with one directive. */
  public URI addGateway(String scheme, String directive) {
    lastGatewayPort = LoopbackPorts.free(1).getFirst();
    gateways.append(
        "server { listen 127.0.0.1:%d %s; location / { %s; } }\n"
            .formatted(lastGatewayPort, scheme.equals("https") ? "ssl" : "", directive));
    return URI.create(scheme + "://127.0.0.1:" + lastGatewayPort);
  }

  /** Restarts the server with the added listeners, and starts nginx. */
  public void start() {
    cluster.restartWithNewConfig();
    Nginx.start(
        folder,
        lastGatewayPort,
        """
        access_log off;
        ssl_certificate %1$s;
        ssl_certificate_key %1$s;
        %2$s
        """
            .formatted(file(certificateAndKey()), gateways));
  }

  private String certificateAndKey() {
    HeldCertificate server = cluster.ca().serverCertificate(SocksProxy.NAME);
    return server.certificatePem() + server.privateKeyPkcs8Pem();
  }

  @Override
  public void close() {
    folder.close();
    cluster.close();
  }
}
