package vaultsnapshot.core.vault.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.fakes.FakeVault.CLUSTER_ID;
import static vaultsnapshot.support.fakes.FakeVault.HEALTH;
import static vaultsnapshot.support.fakes.FakeVault.LEADER;
import static vaultsnapshot.support.fakes.FakeVault.json;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.support.Closeables;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.fakes.RecordedResponses;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.proxies.Relay;

final class ClusterDiscoveryTest {
  @AutoClose private final Closeables closeables = new Closeables();

  @Test
  void leaderIsFoundAtItsAddress() throws IOException, InterruptedException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    ActiveNode found = client(leader.address()).findActiveNode();
    assertThat(found)
        .isEqualTo(
            new ActiveNode(leader.address(), FakeVault.CLUSTER_ID, "1.21.4", 135, "shamir", 5, 3));
  }

  @Test
  void serverWithoutARaftIndexIsTooOld() throws IOException {
    FakeVault old = closeables.add(FakeVault.startLeader());
    String status = "{\"ha_enabled\":true,\"is_self\":true,\"leader_address\":\"\"}";
    old.answer(LEADER, new MockResponse.Builder().body(status).build());
    assertThatThrownBy(() -> client(old.address()).findActiveNode())
        .hasMessageContaining("Vault 1.4.2 or later");
  }

  @Test
  void searchSendsNoToken() throws IOException, InterruptedException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    client(leader.address()).findActiveNode();
    assertThat(leader.requests())
        .hasSize(3)
        .allSatisfy(request -> assertThat(request.getHeaders().get("X-Vault-Token")).isNull());
  }

  @Test
  void leaderIsFoundThroughStandby() throws IOException, InterruptedException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    FakeVault standby = closeables.add(FakeVault.start()).asStandbyOf(leader.address());
    assertThat(client(standby.address()).findActiveNode().address()).isEqualTo(leader.address());
  }

  @Test
  void unreachableAddressIsSkipped() throws IOException, InterruptedException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    TestVaultClient client = client(unreachableAddress(), leader.address());
    assertThat(client.findActiveNode().address()).isEqualTo(leader.address());
  }

  @Test
  void messageNamesTheFirstUnreachableNodes() {
    URI[] addresses =
        Stream.generate(this::unreachableAddress).distinct().limit(12).toArray(URI[]::new);
    assertThatThrownBy(() -> client(addresses).findActiveNode())
        .hasMessageContaining(addresses[9].toString())
        .hasMessageNotContaining(addresses[10].toString())
        .hasMessageEndingWith("(and 2 more)");
  }

  @Test
  void leaderIsFoundIfListenersHideAddresses() throws IOException, InterruptedException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    FakeVault standby = closeables.add(FakeVault.start()).asStandbyOf(leader.address());
    standby.answer(LEADER, leaderStatus(false, "", 100));
    leader.answer(LEADER, leaderStatus(true, "", 135));
    ActiveNode found = client(standby.address(), leader.address()).findActiveNode();
    assertThat(found.address()).isEqualTo(leader.address());
  }

  /** The health status comes from a standby, and the leader status from several nodes. */
  @Test
  void leaderIsFoundBehindLoadBalancer() throws IOException, InterruptedException {
    FakeVault balancer = closeables.add(FakeVault.start()).asStandbyOf(unreachableAddress());
    MockResponse standby = leaderStatus(false, unreachableAddress().toString(), 135);
    balancer.answer(LEADER, standby, standby, leaderStatus(true, "", 135));

    assertThat(client(balancer.address()).findActiveNode().address()).isEqualTo(balancer.address());

    assertThat(balancer.requests(LEADER).stream().map(r -> r.getConnectionIndex()).distinct())
        .as("each connection can lead to another node")
        .hasSizeGreaterThanOrEqualTo(2);
  }

  static Stream<MockResponse> quickFailures() {
    return Stream.of(
        text(503, "No server is available"),
        FakeVault.error(503, "local node not active"),
        LoopbackServer.lostAnswer());
  }

  @ParameterizedTest
  @MethodSource("quickFailures")
  void leaderIsFoundBesideABrokenServer(MockResponse failure) throws Exception {
    FakeVault broken = closeables.add(FakeVault.start()).answerStatusRequests(failure);
    FakeVault leader = closeables.add(FakeVault.startLeader());
    URI shared = balancerOf(broken, broken, leader);

    assertThat(client(shared).client().findActiveNodeOrDiagnose().address()).isEqualTo(shared);
  }

  @ParameterizedTest
  @MethodSource("quickFailures")
  void standbyBesideABrokenServerLeadsToTheLeader(MockResponse failure) throws Exception {
    FakeVault broken = closeables.add(FakeVault.start()).answerStatusRequests(failure);
    FakeVault leader = closeables.add(FakeVault.startLeader());
    FakeVault standby = closeables.add(FakeVault.start()).asStandbyOf(leader.address());

    assertThat(client(balancerOf(broken, broken, standby)).findActiveNode().address())
        .isEqualTo(leader.address());
  }

  @Test
  void rateLimitedAddressIsNotAskedAgain() {
    FakeVault node =
        closeables.add(FakeVault.start()).answerStatusRequests(FakeVault.error(429, "quota"));

    assertThatThrownBy(client(node.address())::findActiveNode).hasMessageContaining("rate limit");
    assertThat(node.requests()).hasSize(1);
  }

  @Test
  void onlyStandbysBehindLoadBalancerNameTheHealthCheck() throws IOException {
    FakeVault balancer = closeables.add(FakeVault.start()).asStandbyOf(unreachableAddress());
    assertThatThrownBy(() -> client(balancer.address()).findActiveNode())
        .is(TEMPORARY)
        .hasMessageContaining(
            "route only to the active node: use /v1/sys/health without standbyok as the health check");
  }

  @Test
  void highestAppliedIndexOfAllNodesIsExpected() throws IOException, InterruptedException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    FakeVault standby = closeables.add(FakeVault.start()).asStandbyOf(leader.address());
    standby.answer(LEADER, leaderStatus(false, leader.address().toString(), 140));
    ActiveNode found = client(leader.address(), standby.address()).findActiveNode();
    assertThat(found.highestRaftIndex()).isEqualTo(140);
  }

  @Test
  void committedIndexOfFormerLeaderIsIgnored() throws IOException, InterruptedException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    FakeVault formerLeader = closeables.add(FakeVault.start()).asStandbyOf(leader.address());
    formerLeader.answer(LEADER, FakeVault.leader(false, leader.address().toString(), 139, 130));

    ActiveNode found = client(leader.address(), formerLeader.address()).findActiveNode();

    assertThat(found.highestRaftIndex()).isEqualTo(135);
  }

  @Test
  void leaderWithHigherIndexWins() throws IOException, InterruptedException {
    FakeVault cutOff = closeables.add(FakeVault.startLeader());
    FakeVault leader = closeables.add(FakeVault.startLeader());
    cutOff.answer(LEADER, leaderStatus(true, cutOff.address().toString(), 90));
    ActiveNode found = client(cutOff.address(), leader.address()).findActiveNode();
    assertThat(found.address()).isEqualTo(leader.address());
    assertThat(found.highestRaftIndex()).isEqualTo(135);
  }

  @Test
  void electionIsRetryableDespiteRemovedNode() {
    FakeVault removed = closeables.add(FakeVault.start());
    removed.answer(HEALTH, json(530, "{}"));
    FakeVault standby = closeables.add(FakeVault.startLeader());
    standby.answer(HEALTH, RecordedResponses.answer("standby-health"));
    standby.answer(LEADER, leaderStatus(false, "", 135));

    assertThatThrownBy(() -> client(removed.address(), standby.address()).findActiveNode())
        .is(TEMPORARY);
  }

  @Test
  void addressesOfSeveralClustersAreRefused() {
    FakeVault one = closeables.add(FakeVault.startLeader());
    FakeVault other = closeables.add(FakeVault.startLeader());
    other.replaceInSealStatus(CLUSTER_ID, "another-id");
    assertThatThrownBy(() -> client(one.address(), other.address()).findActiveNode())
        .is(PERMANENT)
        .hasMessageContainingAll(
            "addresses of several clusters", other.address() + " belongs to another-id");
  }

  @Test
  void otherStorageThanRaftIsPermanentFailure() {
    FakeVault node = closeables.add(FakeVault.startLeader());
    node.replaceInSealStatus("\"raft\"", "\"consul\"");
    assertThatThrownBy(() -> client(node.address()).findActiveNode())
        .is(PERMANENT)
        .hasMessageContaining("storage is 'consul', but only Raft storage has snapshots");
  }

  @Test
  void onlySealedNodesArePermanentFailure() {
    FakeVault node = closeables.add(FakeVault.start()).asSealed();
    TestVaultClient client = client(node.address());
    assertThatThrownBy(client::findActiveNode)
        .is(PERMANENT)
        .hasMessage(
            "No active node was found. "
                + node.address()
                + " (health): the node is sealed (503). Unseal it");
  }

  @ParameterizedTest
  @CsvSource({"501,vault operator init", "530,removed from its cluster", "472,disaster recovery"})
  void unusableNodeIsPermanentFailure(int status, String hint) {
    FakeVault node = closeables.add(FakeVault.start());
    node.answer(HEALTH, json(status, "{\"initialized\":true}"));
    assertThatThrownBy(() -> client(node.address()).findActiveNode())
        .is(PERMANENT)
        .hasMessageContaining(hint);
  }

  @Test
  void failureListsEveryAddress() throws IOException {
    FakeVault sealed = closeables.add(FakeVault.start()).asSealed();
    URI unreachable = unreachableAddress();
    assertThatThrownBy(() -> client(sealed.address(), unreachable).findActiveNode())
        .is(TEMPORARY)
        .hasMessageContainingAll(
            sealed.address() + " (health): the node is sealed",
            unreachable + " (health): no connection");
  }

  @Test
  void contentOfOtherServersIsNotReported() {
    FakeVault node = closeables.add(FakeVault.start());
    node.answer(HEALTH, text(200, "<html>welcome</html>"));
    assertThatThrownBy(() -> client(node.address()).findActiveNode())
        .is(PERMANENT)
        .hasMessageContaining("the response (a web page) doesn't come from Vault")
        .hasMessageNotContaining("welcome");
  }

  @Test
  void untrustedLeaderGetsNoRequest() throws IOException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    FakeVault standby =
        closeables.add(FakeVault.start()).asStandbyOf(leader.addressAt("localhost"));
    VaultSettings settings = TestVaultClient.withPublicCa(standby.address());
    TestVaultClient client = closeables.add(new TestVaultClient(settings));
    assertThatThrownBy(client::findActiveNode)
        .hasMessageContainingAll("the leader " + leader.addressAt("localhost"), "to VAULT_ADDR");
    assertThat(leader.requests()).isEmpty();
  }

  /** {@code kubectl port-forward} to a pod without TLS. Its api_addr is right. */
  @Test
  void tunnelToStandbyIsExplained() {
    FakeVault standby = closeables.add(FakeVault.start());
    standby.asStandbyOf(URI.create("http://vault.invalid:8200"));
    assertThatThrownBy(() -> client(standby.address()).findActiveNode())
        .hasMessageContainingAll(
            "Its leader is http://vault.invalid:8200",
            "kubectl port-forward service/vault-active 8200")
        .hasMessageNotContainingAny("api_addr", "load balancer");
  }

  @Test
  void formerLeaderIsNotConfirmed() throws IOException, InterruptedException {
    FakeVault leader = closeables.add(FakeVault.startLeader());
    TestVaultClient client = client(leader.address());
    ActiveNode found = client.findActiveNode();
    leader.answer(LEADER, leaderStatus(true, "", 150), leaderStatus(false, "", 150));
    assertThat(client.client().recheckActiveNode(found).highestRaftIndex()).isEqualTo(150);
    assertThatThrownBy(() -> client.client().recheckActiveNode(found))
        .is(TEMPORARY)
        .hasMessageContaining("no longer the leader");
  }

  private TestVaultClient client(URI... addresses) {
    return closeables.add(TestVaultClient.of(addresses));
  }

  private URI balancerOf(FakeVault... servers) {
    List<URI> addresses = Stream.of(servers).map(FakeVault::address).toList();
    return closeables.add(Relay.balancing(addresses)).address();
  }

  private static MockResponse leaderStatus(boolean isLeader, String leader, long index) {
    return FakeVault.leader(isLeader, leader, index, index);
  }

  private URI unreachableAddress() {
    return closeables.add(new RefusingPort()).address();
  }
}
