package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.function.InvocationResult;
import vaultsnapshot.support.servers.proxies.Relay;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/**
 * Backups of a cluster with three nodes, of which some fail. OpenBao standbys answer with old data,
 * even after they were removed from the cluster.
 */
@Tag("both-products-weekly")
final class ClusterIT {
  /** Bounds the search for an active node. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration REPAIR_LIMIT = Duration.ofSeconds(90);

  private static PreparedCluster cluster;
  private static FunctionSetup deployment;

  /** The only address of {@link #function}. */
  private static Relay entrance;

  private static RunningFunction function;

  @BeforeAll
  static void start() {
    cluster = PreparedCluster.start(3);
    deployment = FunctionSetup.create(cluster.secret());
    entrance = Relay.to(openBao().leader().address());
    function = startFunction(entrance);
  }

  @AfterAll
  static void stop() {
    function.close();
    entrance.close();
    cluster.close();
  }

  /** Another test may have caused an election. */
  @BeforeEach
  void awaitWholeCluster() {
    Waiting.until("three voters with one leader", REPAIR_LIMIT, ClusterIT::isWhole);
  }

  @Test
  void activeNodeIsFoundThroughAStandby() {
    entrance.switchTo(openBao().standbys().getFirst().address());

    JsonObject receipt = backUp(function, "through-standby");

    assertThat(activeNode(receipt)).isEqualTo(openBao().leader().address());
  }

  @Test
  void nodeWithoutQuorumIsNotBackedUp() {
    assertRefusedWhileOthersAreFrozen(openBao().leader());
  }

  @Test
  void nextLeaderIsBackedUpWhenTheLeaderDiesDuringTheDownload() {
    LocalNode old = openBao().leader();
    try (Relay toLeader = Relay.to(old.address());
        Relay toOne = Relay.closed(openBao().standbys().getFirst().address());
        Relay toOther = Relay.closed(openBao().standbys().getLast().address());
        RunningFunction withAllNodes = startFunction(toLeader, toOne, toOther)) {
      toLeader.cutAnswerAfter(
          10_000,
          () -> {
            old.kill();
            toOne.open();
            toOther.open();
          });

      JsonObject receipt = backUp(withAllNodes, "next-leader");

      assertThat(activeNode(receipt)).isNotEqualTo(toLeader.address());
      assertThat(receipt.get("attempts").getAsInt()).isEqualTo(2);
    } finally {
      if (!old.isRunning()) {
        openBao().startNode(old);
      }
    }
  }

  @Test
  void removedNodeIsNotBackedUp() throws IOException {
    LocalNode removed = openBao().standbys().getFirst();
    openBao().removePeer(removed);
    try {
      assertRefusedWhileOthersAreFrozen(removed);
    } finally {
      joinAgain(removed);
    }
  }

  private static void assertRefusedWhileOthersAreFrozen(LocalNode node) {
    List<LocalNode> others = new ArrayList<>(openBao().nodes());
    others.remove(node);
    List<String> before = deployment.keys();
    entrance.switchTo(node.address());
    // On a busy machine, the first invocation would need all of the short timeout.
    function.answer(Events.file("check.json").toString());
    others.forEach(LocalNode::freeze);
    try {
      InvocationResult result = function.process().invoke(Events.labelled("stale"), SHORT_TIMEOUT);

      assertThat(result).isInstanceOf(InvocationResult.Failure.class);
      assertThat(((InvocationResult.Failure) result).message())
          .contains(entrance.address().toString());
      assertThat(deployment.keys()).isEqualTo(before);
    } finally {
      others.forEach(LocalNode::unfreeze);
    }
  }

  /** A removed node can join only without its data. */
  private static void joinAgain(LocalNode node) throws IOException {
    node.kill();
    Files.move(node.dataFolder(), node.dataFolder().resolveSibling("removed"));
    Files.createDirectory(node.dataFolder());
    node.start();
    Waiting.until("a leader that can write", REPAIR_LIMIT, () -> canWrite(openBao().admin()));
    node.api()
        .post(
            "sys/storage/raft/join",
            Json.of(
                "leader_api_addr",
                openBao().leader().address().toString(),
                "leader_ca_cert",
                openBao().ca().pem()));
    node.unseal(openBao().keys());
    node.awaitUnsealed();
  }

  private static boolean isWhole() {
    BaoApi admin = openBao().admin();
    BaoAnswer raft = admin.call("GET", "sys/storage/raft/configuration", Optional.empty());
    Optional<String> leader = Optional.of(openBao().leader().address().toString());
    return raft.isSuccess()
        && Json.objects(raft.data().getAsJsonObject("config"), "servers").stream()
                .filter(server -> server.get("voter").getAsBoolean())
                .count()
            == 3
        && canWrite(admin)
        && openBao().nodes().stream()
            .map(node -> node.api().call("GET", "sys/leader", Optional.empty()).body())
            .allMatch(status -> Json.text(status, "leader_address").equals(leader));
  }

  /** For a moment after a freeze, a node still reports that it leads. */
  private static boolean canWrite(BaoApi admin) {
    return admin.call("POST", "cubbyhole/probe", Optional.of(Json.of("a", "b"))).isSuccess();
  }

  private static JsonObject backUp(RunningFunction by, String label) {
    JsonObject receipt = by.answer(Events.labelled(label));
    assertThat(Json.text(receipt, "status")).contains("stored");
    return receipt;
  }

  private static RunningFunction startFunction(Relay... relays) {
    String addresses =
        Arrays.stream(relays)
            .map(relay -> relay.address().toString())
            .collect(Collectors.joining(","));
    return deployment.with("VAULT_ADDR", addresses).start();
  }

  private static URI activeNode(JsonObject receipt) {
    return URI.create(Json.text(receipt, "activeNode").orElseThrow());
  }

  private static LocalCluster openBao() {
    return cluster.openBao();
  }
}
