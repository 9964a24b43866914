package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterBuilder;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/** A node is down while a restore brings back the TLS key from before the daily rotation. */
@Tag("both-products-weekly")
final class MissedRestoreIT {
  private static final String TLS_KEYRING = "sys/raw/core/raft/tls";
  private static final Map<String, String> GOOD = Map.of("password", "good");
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** Longer than the leader's longest wait between two attempts to reach a node. */
  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(15);

  @AutoClose
  private final LocalCluster cluster =
      LocalCluster.builder().nodes(3).withAutopilot().withRawStorage().start();

  @Test
  void clusterSurvivesAFailoverAfterThePrintedSteps(@TempDir Path folder) throws Exception {
    Operator operator = new Operator(cluster, folder);
    new BaoSetup(cluster.admin()).kv("app").write("db", GOOD);
    String snapshot = operator.snapshot("yesterday.snap");
    rotateTlsKey();
    new KvStore(cluster.admin(), "app").write("db", Map.of("password", "bad"));
    LocalNode absent = cluster.standbys().getFirst();
    long lastIndex = appliedIndex(cluster.leader());
    Waiting.until("a current standby", LIMIT, () -> appliedIndex(absent) >= lastIndex);
    absent.kill();

    String output =
        operator.confirmed(List.of(), "restore", snapshot, "--no-backup").assertExitCode(0).out();
    cluster.startNode(absent);
    boolean mustReplace = output.contains("'Raft Applied Index'") && staysBehind(absent);
    if (mustReplace) {
      replace(absent);
    }
    cluster.leader().kill();

    assertThat(new KvStore(cluster.admin(), "app").read("db")).contains(GOOD);
    assertThat(mustReplace).as("the node stayed behind").isTrue();
    assertThat(output)
        .containsSubsequence(
            "unreachable from this machine: " + absent.id(),
            "may never catch up, although autopilot calls it healthy",
            "before you confirm",
            "Restored.",
            "docs/outage/node-lost.md",
            "replace it before you restart any node",
            "Restart these nodes");
  }

  /** A new leader rotates a key that is a day old, and drops the old one a minute later. */
  private void rotateTlsKey() {
    String keyring = readKeyring();
    String backdated =
        keyring.replaceFirst(
            "(\"created_time\":\")[^\"]+", "$1" + Instant.now().minus(Duration.ofDays(2)));
    assertThat(backdated).isNotEqualTo(keyring);
    cluster.admin().post(TLS_KEYRING, Json.of("value", backdated));
    cluster.restart(cluster.leader());

    String oldKeyId = keyring.replaceFirst("(?s).*?\"id\":\"([^\"]+).*", "$1");
    assertThat(oldKeyId).startsWith("raft-");
    Waiting.until("a new TLS key", LIMIT, () -> !readKeyring().contains(oldKeyId));
  }

  private String readKeyring() {
    return cluster.admin().get(TLS_KEYRING).text("value");
  }

  private boolean staysBehind(LocalNode node) throws InterruptedException {
    long activeIndex = appliedIndex(cluster.leader());
    Thread.sleep(CATCH_UP_TIME);
    return appliedIndex(node) < activeIndex;
  }

  /** Follows node-lost.md. */
  private void replace(LocalNode node) {
    cluster.removePeer(node);
    node.kill();
    LocalNode empty = cluster.startEmptyNode(ClusterBuilder::runAutopilot);
    JsonObject join =
        Json.of(
            "leader_api_addr", cluster.leader().address().toString(),
            "leader_ca_cert", cluster.ca().pem());
    empty.api().post("sys/storage/raft/join", join);
    empty.unseal(cluster.keys());
    Waiting.until("three voters", LIMIT, () -> countVoters() == 3);
  }

  private long countVoters() {
    JsonObject peers = cluster.admin().get("sys/storage/raft/configuration").data();
    return Json.objects(Json.objectOrEmpty(peers, "config"), "servers").stream()
        .filter(server -> server.get("voter").getAsBoolean())
        .count();
  }

  private static long appliedIndex(LocalNode node) {
    return node.api().get("sys/leader").body().get("raft_applied_index").getAsLong();
  }
}
