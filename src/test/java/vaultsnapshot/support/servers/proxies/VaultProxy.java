package vaultsnapshot.support.servers.proxies;

import com.google.gson.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.LoopbackPorts;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** Vault Proxy or OpenBao Agent in front of the active node. By default, they retry every 500. */
public final class VaultProxy implements AutoCloseable {
  private final WorkFolder folder = WorkFolder.temporary("proxy");
  private final URI address = URI.create("http://127.0.0.1:" + LoopbackPorts.free(1).getFirst());
  private final LocalProcess process;

  public VaultProxy(LocalCluster cluster) {
    this(cluster, cluster.leader().address());
  }

  /** Starts a proxy that reaches the node at this address. */
  public VaultProxy(LocalCluster cluster, URI upstream) {
    JsonObject listener = Json.of("address", address.getAuthority(), "tls_disable", true);
    JsonObject configuration =
        Json.of(
            "vault",
            Json.of(
                "address", upstream.toString(),
                "ca_cert", cluster.ca().writePem(folder.resolve("ca.pem")).toString()),
            "api_proxy",
            Json.of("use_auto_auth_token", false),
            "listener",
            List.of(Json.of("tcp", listener)));
    Path file = folder.write("proxy.json", configuration.toString());
    Product product = Product.chosen();
    String mode = product == Product.VAULT ? "proxy" : "agent";
    List<String> command =
        List.of(product.program().toString(), mode, "-log-level=debug", "-config=" + file);
    process = LocalProcess.start(mode, folder, command, Map.of());
    process.awaitReady(() -> BaoApi.withoutTls(address).isHealthy(""));
  }

  public URI address() {
    return address;
  }

  /** Returns the log's lines about the requests that the proxy has retried. */
  public List<String> retries() {
    return process.log().lines().filter(line -> line.contains("retrying request")).toList();
  }

  @Override
  public void close() {
    folder.close();
  }
}
