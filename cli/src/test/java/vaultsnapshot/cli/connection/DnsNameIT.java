package vaultsnapshot.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.proxies.Relay;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/** One DNS name for all nodes, which is also the api_addr of each node. */
final class DnsNameIT {
  private static final List<String> IP_ADDRESSES = List.of("127.0.0.2", "127.0.0.3", "127.0.0.4");

  private static Result withLeaderLast;
  private static Result withSealedNodeFirst;
  private static Result withUnavailableGatewayFirst;
  private static Result withClosingServerFirst;

  @BeforeAll
  static void listPeers(@TempDir Path folder) throws IOException {
    Machine.assumeLinux("more loopback addresses than 127.0.0.1");
    Path hosts =
        Files.writeString(
            folder.resolve("hosts"),
            String.join(" vault.lab\n", IP_ADDRESSES) + " vault.lab\n127.0.0.1 localhost\n");
    List<Relay> relays = new ArrayList<>();
    int port = 0;
    for (String address : IP_ADDRESSES) {
      Relay relay = Relay.closedAt(InetAddress.ofLiteral(address), port);
      port = relay.address().getPort();
      relays.add(relay);
    }
    URI name = URI.create("https://vault.lab:" + port);
    try (LocalCluster cluster =
        LocalCluster.builder().nodes(IP_ADDRESSES.size()).advertising(name).start()) {
      CommandLineProcess cli =
          new CommandLineProcess(
              folder,
              cluster.variables(
                  Map.of(
                      "JAVA_TOOL_OPTIONS",
                      "-Djdk.net.hosts.file=" + hosts,
                      "VAULT_ADDR",
                      name.toString(),
                      "VAULT_TLS_SERVER_NAME",
                      "localhost")));
      List<LocalNode> leaderLast = new ArrayList<>(cluster.standbys());
      leaderLast.add(cluster.leader());
      for (int i = 0; i < relays.size(); i++) {
        relays.get(i).switchTo(leaderLast.get(i).address());
        relays.get(i).open();
      }

      withLeaderLast = cli.run("raft", "peers");

      // A restarted node is sealed.
      LocalNode first = leaderLast.getFirst();
      first.kill();
      first.start();
      withSealedNodeFirst = cli.run("raft", "peers");

      LocalCa ca = cluster.ca();
      try (FakeVault broken = FakeVault.start(ca.sslContext(ca.serverCertificate()))) {
        relays.getFirst().switchTo(broken.address());
        broken.answerStatusRequests(LoopbackServer.text(503, "No server is available"));
        withUnavailableGatewayFirst = cli.run("raft", "peers");
        broken.answerStatusRequests(LoopbackServer.lostAnswer());
        withClosingServerFirst = cli.run("raft", "peers");
      }
    } finally {
      relays.forEach(Relay::close);
    }
  }

  @Test
  void leaderIsFoundAtTheLastIpAddress() {
    assertWorks(withLeaderLast);
  }

  @Test
  void sealedNodeIsSkipped() {
    assertWorks(withSealedNodeFirst);
  }

  @Test
  void addressThatReturns503IsSkipped() {
    assertWorks(withUnavailableGatewayFirst);
  }

  @Test
  void addressThatClosesTheConnectionIsSkipped() {
    assertWorks(withClosingServerFirst);
  }

  private static void assertWorks(Result peers) {
    peers.assertExitCode(ExitCode.SUCCESS);
    assertThat(peers.out()).contains("leader", "follower");
  }
}
