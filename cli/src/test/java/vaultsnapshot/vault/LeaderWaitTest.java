package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.support.Closeables;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.fakes.RecordedResponses;
import vaultsnapshot.support.fakes.RefusingPort;

final class LeaderWaitTest {
  private static final String FORWARDED = "/v1/sys/storage/raft/configuration";

  @AutoClose private final Closeables servers = new Closeables();
  private final URI stopped = servers.add(new RefusingPort()).address();
  private final FakeVault node = servers.add(FakeVault.startLeader());
  private Duration waited = Duration.ZERO;
  private int notes;
  private Runnable duringWait = () -> {};

  private final LeaderWait wait =
      new LeaderWait(
          () -> Instant.EPOCH.plus(waited),
          _ -> {
            waited = waited.plusSeconds(15);
            duringWait.run();
          });

  @Test
  void commandGivesUpAfterThirtySeconds() {
    node.asStandbyOf(stopped).answer(FORWARDED, FakeVault.redirect(307, stopped + FORWARDED));

    assertThatThrownBy(() -> choose(stopped, node.address()))
        .hasMessageContaining("quorum-lost.md")
        .hasMessageNotContaining("network.md");

    assertThat(waited).hasSeconds(30);
    assertThat(notes).isOne();
    assertThat(node.requests())
        .allMatch(request -> request.getHeaders().get("X-Vault-Token") == null);
  }

  @Test
  void standbyWithoutALeaderIsAskedOnceAndListedInTheError() {
    node.asStandbyOf(stopped).answer(FORWARDED, FakeVault.redirect(307, stopped + FORWARDED));

    assertThatThrownBy(client(node.address())::chooseDataAddress)
        .hasMessageContaining(node.address() + " is unsealed, but reaches no leader");

    assertThat(node.requests(FORWARDED)).hasSize(1);
  }

  @Test
  void balancerWithoutANodeIsAwaited() throws Exception {
    node.answer(FakeVault.HEALTH, LoopbackServer.text(503, "No server is available"));
    duringWait = node::asLeader;
    assertThat(choose(node.address())).isEqualTo(node.address());
    assertThat(notes).isOne();
  }

  @Test
  void failingGatewayGetsOneRequestForEachFurtherSearch() throws Exception {
    for (String path : List.of(FakeVault.HEALTH, FakeVault.LEADER)) {
      node.answer(path, LoopbackServer.text(502, "Bad Gateway"));
    }
    List<Integer> counts = new ArrayList<>();
    duringWait = () -> counts.add(node.requests().size());

    assertThatThrownBy(() -> choose(node.address())).hasMessageContaining("no healthy node");

    assertThat(counts).hasSize(2);
    assertThat(node.requests()).hasSize(counts.getFirst() + 2);
  }

  @Test
  void gatewayThatHasRecoveredIsSearchedAgain() throws Exception {
    VaultClient vault = client(node.address());
    MockResponse failure = LoopbackServer.text(502, "Bad Gateway");
    node.answer(FakeVault.HEALTH, failure).answer(FakeVault.LEADER, failure);
    assertThatThrownBy(vault::findActiveNode).hasMessageContaining("502");
    node.asLeader();
    vault.findActiveNode();

    node.answer(FakeVault.HEALTH, failure, RecordedResponses.answer("standby-health"));

    assertThat(vault.findActiveNode().address()).isEqualTo(node.address());
  }

  @Test
  void wrongAddressAndSealedClusterFailAtOnce() {
    assertThatThrownBy(() -> choose(stopped)).hasMessageContaining("no connection");
    assertThatThrownBy(() -> choose(node.asSealed().address(), stopped))
        .hasMessageContaining("is sealed");
    assertThat(waited).isZero();
  }

  @Test
  void forwardingStandbyIsUsedWithoutContactingItsLeader() throws Exception {
    FakeVault standby = servers.add(FakeVault.start()).asStandbyOf(node.address());
    standby.answer(FORWARDED, FakeVault.error(403, "permission denied"));

    assertThat(choose(stopped, standby.address())).isEqualTo(standby.address());

    assertThat(node.requests()).isEmpty();
    assertThat(waited).isZero();
  }

  @Test
  void listedLeaderIsPreferred() throws Exception {
    FakeVault standby = servers.add(FakeVault.start()).asStandbyOf(node.address());
    assertThat(choose(standby.address(), node.address())).isEqualTo(node.address());
  }

  @Test
  void leaderElectedDuringTheSearchIsFound() throws Exception {
    node.asStandbyOf(stopped)
        .answer(
            FORWARDED,
            _ -> {
              node.asLeader();
              return FakeVault.error(403, "permission denied");
            });
    assertThat(client(node.address()).findActiveNodeOrDiagnose().address())
        .isEqualTo(node.address());
  }

  @Test
  void serverWithoutRaftStillServesData() throws Exception {
    node.replaceInSealStatus("\"raft\"", "\"consul\"");
    assertThat(choose(stopped, node.address())).isEqualTo(node.address());
  }

  @Test
  void severalClustersAreRefused() {
    FakeVault other =
        servers
            .add(FakeVault.startLeader())
            .replaceInSealStatus(FakeVault.CLUSTER_ID, "another-id");
    assertThatThrownBy(() -> choose(node.address(), other.address()))
        .hasMessageContaining("several clusters");
  }

  private URI choose(URI... addresses) throws Exception {
    return wait.search(client(addresses)::chooseDataAddress, () -> notes++).address();
  }

  private VaultClient client(URI... addresses) {
    return servers.add(TestVaultClient.of(addresses)).client();
  }
}
