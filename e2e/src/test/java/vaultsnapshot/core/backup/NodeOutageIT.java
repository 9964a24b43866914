package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.core.backup.OutageCommands.ALL;
import static vaultsnapshot.core.backup.OutageCommands.RECOVER;
import static vaultsnapshot.core.backup.OutageCommands.through;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.backup.OutageCommands.Outage;
import vaultsnapshot.core.backup.OutageCommands.Route;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Closeables;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.support.servers.proxies.HaProxy.Mode;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.vault.SessionPinning;

/**
 * Backs up and recovers three nodes behind HAProxy without health checks, while one of them can't
 * serve. The nodes' own addresses can't be reached.
 *
 * <p>{@code -Dbackups} sets the number of backups for each state of the node and each route. {@code
 * -Doutages=all} runs each command on each route, instead of a sample.
 */
@Tag("both-products-weekly")
final class NodeOutageIT {
  private static final int BACKUPS = Integer.getInteger("backups", 2);

  @TempDir private static Path folder;
  @AutoClose private static final Closeables SERVERS = new Closeables();
  private static LocalCluster cluster;
  private static BaoSetup.AppRole role;

  /** VAULT_ADDR by the name of the route. */
  private static final Map<String, String> ROUTES = new LinkedHashMap<>();

  private static final List<Outcome> WITH_OUTAGE = new ArrayList<>();
  private static final List<Outcome> DURING_RESTART = new ArrayList<>();
  private static final List<String> WITHOUT_QUORUM = new ArrayList<>();
  private static final List<String> FAILED_COMMANDS = new ArrayList<>();
  private static OutageCommands commands;
  private static Result interrupted;
  private static Result repeated;
  private static List<String> recovered;
  private static boolean probeNoticedSealedNode;

  /** The result of one invocation. */
  private record Outcome(String situation, Optional<Receipt> receipt, String failure) {}

  /** A removed node can't easily rejoin, so the states have this order. */
  @BeforeAll
  static void takeTheThirdNodeThroughEachState() throws Exception {
    start();
    runSampleOfCommands();
    restartEachNodeDuringBackups();
    // Round-robin sends the download to this node, because the active node has the request before.
    LocalNode third = cluster.nodes().get((cluster.nodes().indexOf(cluster.leader()) + 1) % 3);
    backUpOnEachRoute("healthy");

    third.kill();
    backUpOnEachRoute("stopped");

    third.start();
    backUpOnEachRoute("sealed");
    probeBalancerOf(List.of(cluster.leader(), third));

    loseQuorum();

    third.unseal(cluster.keys());
    third.awaitUnsealed();
    cluster.removePeer(third);
    backUpOnEachRoute("removed");

    third.kill();
    Files.move(third.dataFolder(), third.dataFolder().resolveSibling("old-data"));
    Files.createDirectory(third.dataFolder());
    third.start();
    backUpOnEachRoute("uninitialized");
  }

  @Test
  void eachBackupIsStoredByOneInvocation() {
    assertThat(WITH_OUTAGE)
        .hasSize(5 * 4 * BACKUPS)
        .filteredOn(outcome -> outcome.receipt().isEmpty())
        .isEmpty();
  }

  @Test
  void eachTokenIsRevoked() {
    assertThat(WITH_OUTAGE)
        .allSatisfy(outcome ->
            assertThat(outcome.receipt().flatMap(receipt -> receipt.run().tokenRevoked()))
                .as(outcome.situation())
                .contains(true));
  }

  @Test
  void rollingRestartFailsNoBackup() {
    assertThat(DURING_RESTART)
        .isNotEmpty()
        .filteredOn(outcome -> outcome.receipt().isEmpty())
        .isEmpty();
  }

  @Test
  void commandsWorkDespiteASealedNodeOrAnElection() {
    assertThat(FAILED_COMMANDS).isEmpty();
  }

  /** These nodes advertise their real addresses, so a standby leads to the leader. */
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("requestedOutages")
  void everyCommandWorksOnEveryRoute(Outage outage) throws Exception {
    try (LocalCluster reachable = LocalCluster.start(3)) {
      reachable.admin().post("sys/mounts/secret", Json.of("type", "kv"));
      OutageCommands all = new OutageCommands(reachable, folder);
      List<String> failures = new ArrayList<>(all.failures(outage, all.list(), all.standby(ALL)));
      for (Mode mode : Mode.values()) {
        try (HaProxy balancer =
            mode == Mode.TCP_ACTIVE || mode == Mode.HTTP_ACTIVE
                ? new HaProxy(reachable, mode)
                : HaProxy.withoutHealthChecks(reachable, reachable.nodes(), mode)) {
          failures.addAll(all.failures(outage, through(mode.name(), balancer, ALL)));
        }
      }
      assertThat(failures).isEmpty();
    }
  }

  /** A pause must be refused there, because the balancer routes each request anew. */
  @Test
  void sealedNodeCountsAsAnotherNodeBeforeAPause() {
    assertThat(probeNoticedSealedNode).isTrue();
  }

  @Test
  void lostQuorumIsNamedInsteadOfTheNetwork() {
    assertThat(WITHOUT_QUORUM)
        .isNotEmpty()
        .allSatisfy(error ->
            assertThat(error)
                .contains("quorum may be lost", "docs/outage/quorum-lost.md")
                .doesNotContain("network.md", "standbyok"));
  }

  @Test
  void secondRunFinishesAfterTheLeaderIsLostBetweenWrites() {
    assertThat(interrupted.exitCode()).isEqualTo(3);
    assertThat(interrupted.err())
        .contains("lost its leader", "run the same command again")
        .doesNotContain("network.md", "standbyok");
    repeated.assertExitCode(0);
    assertThat(recovered).containsExactly("a", "b", "c");
  }

  /** Kills the leader between two writes while another node is sealed, and then starts it again. */
  private static void loseQuorum() throws Exception {
    LocalNode leader = cluster.leader();
    List<String> secrets = List.of("secret/app/a", "secret/app/b", "secret/app/c");
    secrets.forEach(secret -> cluster.admin().post(secret, Json.of("password", "first")));
    String[] recover = {
      "recover", "secret/app/", "--snapshot", commands.snapshot(), "--yes", "--parallelism", "1"
    };
    secrets.forEach(commands::delete);
    LocalNode standby = commands.unsealedStandbys().getFirst();
    LocalCa ca = cluster.ca();
    try (FaultProxy proxy =
        new FaultProxy(standby.address(), ca.sslContext(), ca.sslContext(ca.serverCertificate()))) {
      proxy.fault(
          1,
          request -> request.getMethod().equals("POST") && request.getTarget().endsWith("/app/b"),
          request -> {
            leader.kill();
            return proxy.forward(request);
          });
      interrupted =
          commands.cli(proxy.address().toString()).answer(cluster.keys().unsealKeys(), recover);
    }
    try (BackupFixture function = function(cluster.vaultAddress())) {
      WITHOUT_QUORUM.add(
          function.failure(BackupFixture.scheduled(Instant.now().toString())).getMessage());
    }
    if ("all".equals(System.getProperty("outages"))) {
      WITHOUT_QUORUM.add(commands.cli(cluster.vaultAddress()).run("raft", "peers").err());
    }
    cluster.startNode(leader);
    commands.awaitStandbys();
    repeated = commands.cli(cluster.vaultAddress()).answer(cluster.keys().unsealKeys(), recover);
    recovered = cluster.admin().list("secret/app");
  }

  private static BackupFixture function(String address) {
    BackupFixture function = new BackupFixture(1, folder);
    function.useAppRole(cluster, role);
    return function.with("VAULT_ADDR", address);
  }

  private static void runSampleOfCommands() throws Exception {
    Route roundRobin =
        new Route("round-robin", _ -> ROUTES.get(Mode.HTTP_ROUND_ROBIN.name()), RECOVER);
    FAILED_COMMANDS.addAll(
        commands.failures(
            Outage.STANDBY_SEALED, commands.list(), commands.standby(RECOVER), roundRobin));
    try (HaProxy tcp = new HaProxy(cluster, Mode.TCP_ACTIVE)) {
      FAILED_COMMANDS.addAll(
          commands.failures(
              Outage.LEADER_KILLED,
              commands.list(),
              commands.standby(RECOVER),
              through("TCP_ACTIVE", tcp, RECOVER)));
    }
  }

  private static void start() {
    // Without HAProxy, this skips the tests before the cluster starts.
    InstalledTools.haproxy();
    cluster =
        SERVERS.add(
            LocalCluster.builder()
                .nodes(3)
                .advertising(SERVERS.add(new RefusingPort()).address())
                .start());
    role = new BaoSetup(cluster.admin()).createSnapshotAppRole("backup");
    cluster.admin().post("sys/mounts/secret", Json.of("type", "kv"));
    commands = new OutageCommands(cluster, folder);
    ROUTES.put("listed nodes", cluster.vaultAddress());
    for (Mode mode : List.of(Mode.TCP_ROUND_ROBIN, Mode.HTTP_ROUND_ROBIN, Mode.HTTP_RANDOM)) {
      HaProxy balancer = SERVERS.add(HaProxy.withoutHealthChecks(cluster, cluster.nodes(), mode));
      ROUTES.put(mode.name(), balancer.address().toString());
    }
  }

  /** As in an upgrade, the active node is the last. Each node stays sealed for one whole backup. */
  private static void restartEachNodeDuringBackups() throws Exception {
    List<LocalNode> order = new ArrayList<>(cluster.standbys());
    order.add(cluster.leader());
    String address = ROUTES.get(Mode.HTTP_ROUND_ROBIN.name());
    for (LocalNode node : order) {
      backUpDuring(
          "restart of " + node.id(),
          address,
          () -> {
            node.kill();
            node.start();
          });
      DURING_RESTART.add(backUp(node.id() + " is sealed", address));
      backUpDuring(
          "unsealing of " + node.id(),
          address,
          () -> {
            node.unseal(cluster.keys());
            node.awaitUnsealed();
          });
    }
  }

  private static void backUpDuring(String situation, String address, Runnable change)
      throws Exception {
    CompletableFuture<Void> running =
        CompletableFuture.runAsync(change, Thread::startVirtualThread);
    do {
      DURING_RESTART.add(backUp(situation, address));
    } while (!running.isDone());
    running.get();
  }

  private static void backUpOnEachRoute(String state) throws Exception {
    for (Map.Entry<String, String> route : ROUTES.entrySet()) {
      for (int i = 0; i < BACKUPS; i++) {
        WITH_OUTAGE.add(backUp(state + ", " + route.getKey(), route.getValue()));
      }
    }
  }

  private static Outcome backUp(String situation, String address)
      throws IOException, InterruptedException {
    try (BackupFixture function = function(address)) {
      // A real pause outlasts an election.
      function.onPause(() -> {
        cluster.leader();
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      });
      Receipt receipt =
          function.run(
              BackupFixture.scheduled(Instant.now().toString(), UUID.randomUUID().toString()));
      return new Outcome(situation, Optional.of(receipt), "");
    } catch (BackupException failure) {
      return new Outcome(situation, Optional.empty(), failure.toString());
    }
  }

  private static void probeBalancerOf(List<LocalNode> nodes) throws Exception {
    try (HaProxy balancer = HaProxy.withoutHealthChecks(cluster, nodes, Mode.HTTP_ROUND_ROBIN);
        TestVaultClient client =
            new TestVaultClient(
                TestVaultClient.settings(
                    List.of(cluster.ca().certificate()), List.of(balancer.address())))) {
      probeNoticedSealedNode =
          SessionPinning.detectsPerRequestBalancing(
              client.client(), TestVaultClient.activeNode(balancer.address()));
    }
  }

  /** Returns the outages of the whole matrix, which only {@code -Doutages=all} asks for. */
  static Stream<Outage> requestedOutages() {
    return Stream.of(Outage.values()).filter(_ -> "all".equals(System.getProperty("outages")));
  }
}
