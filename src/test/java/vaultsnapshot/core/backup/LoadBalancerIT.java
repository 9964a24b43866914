package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.config.Login;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.TestVaultClient;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.lambda.check.SetupReport;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.Restore;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Relay;

/**
 * Backups and restores through load balancers that also use standbys. The nodes' own addresses
 * can't be reached.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LoadBalancerIT {
  @TempDir private static Path folder;
  @AutoClose private static final RefusingPort UNREACHABLE = new RefusingPort();
  private static LocalCluster cluster;
  private static BaoSetup.AppRole role;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.startAdvertising(UNREACHABLE.address(), 3);
    BaoSetup setup = new BaoSetup(cluster.admin());
    setup.snapshotPolicy();
    setup.enableAuth("approle", "approle");
    role = setup.appRole("approle", "backup", List.of(BaoSetup.SNAPSHOT_POLICY), Map.of());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @RepeatedTest(3)
  void connectionsAreBalanced() throws Exception {
    try (Relay balancer = Relay.balancing(cluster.addresses())) {
      assertWorks(balancer.address());
    }
  }

  @RepeatedTest(3)
  void requestsAreBalanced() throws Exception {
    try (FaultProxy balancer =
        new FaultProxy(
            cluster.addresses(),
            cluster.ca().sslContext(),
            cluster.ca().sslContext(cluster.ca().serverCertificate()))) {
      assertWorks(balancer.address());
    }
  }

  /** For some seconds after a restore, standbys redirect requests instead of forwarding them. */
  @Test
  @Order(Integer.MAX_VALUE)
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
        Restore restore = new Restore(session, target, _ -> {}, Polling.REAL_TIME);
        restore.apply(() -> new ByteArrayInputStream(snapshot), snapshot.length, false);
        assertThat(restore.sealedItself()).isFalse();
      }
    }
  }

  private static void assertWorks(URI balancer) throws Exception {
    try (BackupFixture backup = new BackupFixture(1, folder)) {
      JsonObject secret = backup.secret();
      secret.addProperty("role_id", role.roleId());
      secret.addProperty("secret_id", role.secretId());
      secret.addProperty("ca_cert", cluster.ca().pem());
      backup.with("VAULT_ADDR", balancer.toString());
      SetupReport check = backup.check(BackupFixture.scheduled("2026-11-22T02:00:00Z"));
      assertThat(check.passed()).as(check.toJson()).isTrue();
      assertThat(
              backup.run(
                  BackupFixture.scheduled(Instant.now().toString(), UUID.randomUUID().toString())))
          .isNotNull();
    }
  }
}
