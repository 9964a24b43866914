package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.LocalNode;
import vaultsnapshot.support.servers.Relay;
import vaultsnapshot.support.servers.function.InvocationResult;

/**
 * Backups of a cluster with three nodes, of which some fail. OpenBao standbys answer with old data,
 * even after they were removed from the cluster.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("both-products")
final class ClusterIT {
  /** Bounds the search for an active node. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(15);

  private static PreparedCluster cluster;
  private static FunctionSetup deployment;

  @BeforeAll
  static void start() {
    cluster = PreparedCluster.start(3);
    deployment = FunctionSetup.create(cluster.secret());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  @Order(1)
  void activeNodeIsFoundThroughAStandby() {
    JsonObject receipt = backUp(openBao().standbys().getFirst().address());
    assertThat(activeNode(receipt)).isEqualTo(openBao().leader().address());
  }

  @Test
  @Order(2)
  void nodeWithoutQuorumIsNotBackedUp() {
    LocalNode alone = openBao().leader();
    assertRefusedWhileOthersAreFrozen(alone);
  }

  @Test
  @Order(3)
  void nextLeaderIsBackedUpWhenTheLeaderDiesDuringTheDownload() {
    LocalNode old = openBao().leader();
    try (Relay toLeader = Relay.to(old.address());
        Relay toOne = Relay.closed(openBao().standbys().getFirst().address());
        Relay toOther = Relay.closed(openBao().standbys().getLast().address())) {
      toLeader.cutAnswerAfter(
          10_000,
          () -> {
            old.kill();
            toOne.open();
            toOther.open();
          });
      JsonObject receipt = backUp(toLeader.address(), toOne.address(), toOther.address());
      assertThat(activeNode(receipt)).isNotEqualTo(toLeader.address());
      assertThat(receipt.get("attempts").getAsInt()).isEqualTo(2);
    } finally {
      openBao().startNode(old);
    }
  }

  /** The last test: the node stays out of the cluster. */
  @Test
  @Order(4)
  void removedNodeIsNotBackedUp() {
    LocalNode removed = openBao().standbys().getFirst();
    openBao().removePeer(removed);
    assertRefusedWhileOthersAreFrozen(removed);
  }

  private static void assertRefusedWhileOthersAreFrozen(LocalNode node) {
    List<LocalNode> others = new ArrayList<>(openBao().nodes());
    others.remove(node);

    List<String> before = deployment.keys();
    try (RunningFunction function = start(node.address())) {
      // On a busy machine, the first invocation would need all of the short timeout.
      function.answer(Events.file("check.json").toString());
      others.forEach(LocalNode::freeze);
      InvocationResult result =
          function
              .process()
              .invoke(Events.labelled("stale"), SHORT_TIMEOUT, UUID.randomUUID().toString());
      assertThat(result).isInstanceOf(InvocationResult.Failure.class);
      assertThat(((InvocationResult.Failure) result).message()).contains(node.address().toString());
      assertThat(deployment.keys()).isEqualTo(before);
    } finally {
      others.forEach(LocalNode::unfreeze);
    }
  }

  private static JsonObject backUp(URI... addresses) {
    try (RunningFunction function = start(addresses)) {
      JsonObject receipt = function.answer(Events.scheduledAt(Instant.now()));
      assertThat(Json.text(receipt, "status")).contains("stored");
      return receipt;
    }
  }

  private static RunningFunction start(URI... addresses) {
    String list = Arrays.stream(addresses).map(URI::toString).collect(Collectors.joining(","));
    return deployment.with("VAULT_ADDR", list).start();
  }

  private static URI activeNode(JsonObject receipt) {
    return URI.create(Json.text(receipt, "activeNode").orElseThrow());
  }

  private static LocalCluster openBao() {
    return cluster.openBao();
  }
}
