package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.production.ProductionCluster;
import vaultsnapshot.support.production.SlowLink;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.Product;

/** Vault behind an HTTP round-robin balancer, where two of three uploads reach a standby. */
@Tag("vault")
final class BalancedRestoreIT {
  @TempDir private Path folder;

  /** The snapshot fits into the network's buffers, so only writing its end would fail. */
  @Test
  void uploadThatAStandbyCutsOffIsRepeated() throws Exception {
    try (ProductionCluster production =
            new ProductionCluster(
                Product.VAULT, HaProxy.Mode.HTTP_ROUND_ROBIN, SlowLink.VPN_ROUND_TRIP, _ -> {});
        VaultClient vault =
            new VaultClient(
                TestVaultClient.settings(
                    List.of(production.cluster().ca().certificate()),
                    List.of(production.link().address())),
                Instant.now().plus(Duration.ofMinutes(10)))) {
      production.fill(3);
      VaultSession session =
          new VaultSession(
              vault,
              vault.findActiveNode(),
              VaultToken.fromUser(new Secret(production.adminToken())));
      byte[] snapshot = Files.readAllBytes(production.admin().snapshot(folder.resolve("a.snap")));
      production.admin().post("apps/later", Json.of("a", "b"));
      NetworkSpeed network = NetworkSpeed.measure(session, snapshot.length, InstantSource.system());
      Restore restore =
          new Restore(session, TargetCluster.read(session), network, _ -> {}, PollTimer.REAL_TIME);
      AtomicInteger uploads = new AtomicInteger();

      restore.sendAndWait(
          () -> {
            if (uploads.incrementAndGet() == 1) {
              letStandbyBeNext(production);
            }
            return new ByteArrayInputStream(snapshot);
          },
          snapshot.length,
          false,
          () -> {});

      assertThat(uploads).hasValueGreaterThan(1);
      assertThat(restore.effect()).isEqualTo(RestoreEffect.APPLIED);
      assertThat(production.admin().statusOf("apps/later")).contains(404);
    }
  }

  private static void letStandbyBeNext(ProductionCluster production) {
    BaoApi balanced = production.admin().through(production.link().address());
    Waiting.until(
        "the active node's turn",
        Duration.ofMinutes(1),
        () -> balanced.statusOf("sys/health").equals(Optional.of(200)));
  }
}
