package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.ReceiptStatus;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.lambda.check.SetupReport;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.proxies.Relay;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * Backups and restores through load balancers that also use standbys. The nodes' own addresses
 * can't be reached.
 */
final class LoadBalancerIT {
  @TempDir private static Path folder;
  @AutoClose private static final RefusingPort UNREACHABLE = new RefusingPort();
  private static LocalCluster cluster;
  private static BaoSetup.AppRole role;

  private static final List<Outcome> BY_CONNECTION = new ArrayList<>();
  private static final List<Outcome> BY_REQUEST = new ArrayList<>();

  private record Outcome(SetupReport check, Receipt backup) {}

  /** For some seconds after a restore, standbys redirect requests instead of forwarding them. */
  @BeforeAll
  static void backUpBeforeAnyRestore() throws Exception {
    cluster = LocalCluster.builder().nodes(3).advertising(UNREACHABLE.address()).start();
    role = new BaoSetup(cluster.admin()).createSnapshotAppRole("backup");
    for (int i = 0; i < 3; i++) {
      try (Relay ofConnections = Relay.balancing(cluster.addresses());
          FaultProxy ofRequests =
              new FaultProxy(
                  cluster.addresses(),
                  cluster.ca().sslContext(),
                  cluster.ca().sslContext(cluster.ca().serverCertificate()))) {
        BY_CONNECTION.add(checkAndBackUp(ofConnections.address()));
        BY_REQUEST.add(checkAndBackUp(ofRequests.address()));
      }
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void connectionsAreBalanced() {
    assertThat(BY_CONNECTION).allSatisfy(LoadBalancerIT::assertWorked);
  }

  @Test
  void requestsAreBalanced() {
    assertThat(BY_REQUEST).allSatisfy(LoadBalancerIT::assertWorked);
  }

  @Test
  void restoreWorksAfterTheIdleTime() throws Exception {
    Path file = cluster.admin().snapshot(folder.resolve("cluster.snap"));
    byte[] snapshot = Files.readAllBytes(file);
    try (Relay balancer = Relay.balancing(cluster.addresses());
        VaultClient vault =
            new VaultClient(
                TestVaultClient.settings(
                    List.of(cluster.ca().certificate()), List.of(balancer.address())),
                Instant.now().plus(Duration.ofMinutes(2)))) {
      VaultSession session =
          vault.login(
              vault.findActiveNode(), new Login.Token(new Secret(cluster.keys().rootToken())));
      TargetCluster target = TargetCluster.read(session);
      for (int i = 0; i < 3; i++) {
        balancer.drop();
        Thread.sleep(Duration.ofSeconds(1));
        Restore restore =
            new Restore(session, target, NetworkSpeed.LOCAL, _ -> {}, PollTimer.REAL_TIME);
        restore.sendAndWait(
            () -> new ByteArrayInputStream(snapshot), snapshot.length, false, () -> {});
        assertThat(restore.nodeSealedItself()).isFalse();
      }
    }
  }

  private static void assertWorked(Outcome outcome) {
    assertThat(outcome.check().passed()).as(outcome.check().toJson()).isTrue();
    assertThat(outcome.backup().status()).isEqualTo(ReceiptStatus.STORED);
  }

  private static Outcome checkAndBackUp(URI balancer) throws Exception {
    try (BackupFixture backup = new BackupFixture(1, folder)) {
      backup.useAppRole(cluster, role);
      backup.with("VAULT_ADDR", balancer.toString());
      return new Outcome(
          backup.check(BackupFixture.scheduled("2026-11-22T02:00:00Z")),
          backup.run(
              BackupFixture.scheduled(Instant.now().toString(), UUID.randomUUID().toString())));
    }
  }
}
