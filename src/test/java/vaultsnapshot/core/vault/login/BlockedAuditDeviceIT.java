package vaultsnapshot.core.vault.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.support.Explained;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** OpenBao still answers status requests while its audit device is blocked, but logins hang. */
final class BlockedAuditDeviceIT {
  @Test
  void hangingLoginNamesAuditDevices(@TempDir Path folder) throws Exception {
    String pipe = folder.resolve("audit").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    try (LocalCluster cluster =
            LocalCluster.builder()
                .configure(node -> node.addProperty("unsafe_allow_api_audit_creation", true))
                .start();
        RandomAccessFile _ = new RandomAccessFile(pipe, "rw");
        TestVaultClient vault =
            new TestVaultClient(
                TestVaultClient.settings(
                    List.of(cluster.ca().certificate()), cluster.addresses()))) {
      new BaoSetup(cluster.admin()).enableAuth("approle", "approle");
      cluster
          .admin()
          .post(
              "sys/audit/file",
              Json.of("type", "file", "options", Json.of("file_path", pipe, "log_raw", "true")));

      // The first login's audit entry overflows the pipe, which nobody reads.
      for (Login login :
          List.of(
              new Login.AppRole("approle", "x".repeat(100_000), Optional.empty()),
              new Login.Token(new Secret(cluster.keys().rootToken())))) {
        ActiveNode node = vault.findActiveNode();
        assertThatThrownBy(
                () -> vault.client().withDeadline(Instant.now().plusSeconds(2)).login(node, login))
            .is(Explained.TEMPORARY)
            .hasMessageContainingAll("no response", "audit devices");
      }
    }
  }
}
