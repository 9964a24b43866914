package vaultsnapshot.support.servers.proxies;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/** A real HAProxy in front of a cluster. */
public final class HaProxy implements AutoCloseable {
  private final WorkFolder folder = WorkFolder.temporary("haproxy");
  private final URI address = URI.create("https://127.0.0.1:" + LoopbackPorts.free(1).getFirst());

  /** TCP mode chooses a node for each connection, and HTTP mode for each request. */
  public enum Mode {
    TCP_ACTIVE,
    TCP_ROUND_ROBIN,
    HTTP_ACTIVE,
    HTTP_ROUND_ROBIN,
    HTTP_RANDOM;

    /** Returns the mode that the system property {@code balancer} selects. */
    public static Mode chosen() {
      return valueOf(
          System.getProperty("balancer", "tcp-round-robin")
              .toUpperCase(Locale.ROOT)
              .replace('-', '_'));
    }

    boolean isHttp() {
      return this != TCP_ACTIVE && this != TCP_ROUND_ROBIN;
    }

    boolean usesStandbys() {
      return this != TCP_ACTIVE && this != HTTP_ACTIVE;
    }
  }

  public HaProxy(LocalCluster cluster, Mode mode) {
    this(cluster, cluster.nodes(), mode, true);
  }

  /** Like an ingress, it only tries another node if a node refuses the connection. */
  public static HaProxy withoutHealthChecks(
      LocalCluster cluster, List<LocalNode> nodes, Mode mode) {
    return new HaProxy(cluster, nodes, mode, false);
  }

  private HaProxy(LocalCluster cluster, List<LocalNode> nodes, Mode mode, boolean checksHealth) {
    HeldCertificate certificate = cluster.ca().serverCertificate();
    folder.write("server.pem", certificate.certificatePem() + certificate.privateKeyPkcs8Pem());
    folder.write("ca.pem", cluster.ca().pem());
    folder.write("haproxy.cfg", configuration(nodes, mode, checksHealth));
    Path installed = InstalledTools.haproxy();
    List<String> command =
        List.of(
            installed.resolve("usr/sbin/haproxy").toString(),
            "-db",
            "-C",
            folder.path().toString(),
            "-f",
            "haproxy.cfg");
    LocalProcess.start(
            "haproxy",
            folder,
            command,
            Map.of("LD_LIBRARY_PATH", installed.resolve("libraries").toString()))
        .awaitReady(() -> checksHealth ? isReady(cluster, mode) : responds(cluster));
  }

  private boolean responds(LocalCluster cluster) {
    return BaoApi.at(address, cluster.ca().sslContext()).statusOf("sys/seal-status").isPresent();
  }

  /** HAProxy uses every node until its first health check. */
  private boolean isReady(LocalCluster cluster, Mode mode) {
    return cluster.nodes().stream()
        .allMatch(_ ->
            BaoApi.at(address, cluster.ca().sslContext())
                .isHealthy(mode.usesStandbys() ? "?standbyok=true" : ""));
  }

  private String configuration(List<LocalNode> nodes, Mode mode, boolean checksHealth) {
    String servers =
        nodes.stream()
            .map(node -> "  server %s %s\n".formatted(node.id(), node.address().getAuthority()))
            .collect(Collectors.joining());
    return """
    global
      maxconn 400
      nbthread 1
    listen vault
      mode %s
      bind %s %s
      balance %s
      option redispatch 1
      timeout connect 10s
      timeout check 10s
      timeout client 10m
      timeout server 10m
      option httpchk GET /v1/sys/health%s
      default-server %s %s weight 100 ca-file ca.pem inter 2s downinter 500ms rise 1 fall 3
    %s\
    """
        .formatted(
            mode.isHttp() ? "http" : "tcp",
            address.getAuthority(),
            mode.isHttp() ? "ssl crt server.pem" : "",
            mode == Mode.HTTP_RANDOM ? "random(1)" : "roundrobin",
            mode.usesStandbys() ? "?standbyok=true" : "",
            checksHealth ? "check" : "no-check",
            mode.isHttp() ? "ssl" : "check-ssl",
            servers);
  }

  public URI address() {
    return address;
  }

  @Override
  public void close() {
    folder.close();
  }
}
