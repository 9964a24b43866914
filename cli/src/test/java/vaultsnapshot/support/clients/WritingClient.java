package vaultsnapshot.support.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Writes one secret after the other, and remembers those that the cluster confirmed. */
public final class WritingClient implements AutoCloseable {
  private final List<String> confirmed = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> writing;
  private final String folder;
  private volatile boolean stopped;

  /** Starts to write to all nodes in turn, into a folder of a KV v1 engine. */
  public WritingClient(LocalCluster cluster, String folder) {
    this.folder = folder;
    List<BaoApi> nodes =
        cluster.nodes().stream()
            .map(node -> node.api().withToken(cluster.keys().rootToken()))
            .toList();
    writing = CompletableFuture.runAsync(() -> write(nodes), Thread.ofPlatform()::start);
  }

  private void write(List<BaoApi> nodes) {
    for (int i = 0; !stopped; i++) {
      if (nodes
          .get(i % nodes.size())
          .call("POST", folder + i, Json.parseObject("{\"a\":1}"))
          .isSuccess()) {
        confirmed.add(Integer.toString(i));
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  /** Stops, and checks that the cluster has all confirmed writes. */
  public void assertNothingIsLost(BaoApi admin) {
    close();
    assertThat(confirmed).isNotEmpty().isSubsetOf(admin.list(folder));
  }

  @Override
  public void close() {
    stopped = true;
    writing.join();
  }
}
