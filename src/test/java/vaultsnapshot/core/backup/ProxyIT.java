package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.catalog.ReceiptStatus;
import vaultsnapshot.core.config.BackupRequest;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.ConnectProxy;
import vaultsnapshot.support.servers.LocalCluster;

/** A cluster whose name only the proxy can resolve. */
final class ProxyIT {
  private static final BackupRequest EVENT = BackupFixture.scheduled("2026-11-22T02:00:00Z");
  private static final URI NAME = URI.create("https://vault.invalid:8200");

  @Test
  void backupUsesTheProxy(@TempDir Path temporary) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1);
        ConnectProxy proxy = new ConnectProxy(NAME, cluster.leader().address());
        BackupFixture backup = new BackupFixture(1, temporary)) {
      BaoSetup setup = new BaoSetup(cluster.admin());
      setup.snapshotPolicy();
      setup.enableAuth("approle", "approle");
      BaoSetup.AppRole role =
          setup.appRole("approle", "backup", List.of(BaoSetup.SNAPSHOT_POLICY), Map.of());
      backup.secret().addProperty("role_id", role.roleId());
      backup.secret().addProperty("secret_id", role.secretId());
      backup.secret().addProperty("ca_cert", cluster.ca().pem());
      backup.secret().addProperty("tls_server_name", "localhost");
      backup.with("HTTPS_PROXY", proxy.variable()).with("VAULT_ADDR", NAME.toString());

      assertThat(backup.run(EVENT).status()).isEqualTo(ReceiptStatus.STORED);

      backup.with("VAULT_ADDR", "https://other.invalid:8200");
      assertThat(backup.failure(BackupFixture.scheduled("2026-11-22T03:00:00Z")))
          .hasMessageContainingAll(
              "through the proxy http://127.0.0.1", "the proxy answered 403", "NO_PROXY")
          .hasMessageNotContaining("me:pass");

      backup.with("HTTPS_PROXY", proxy.variable().replace("me:pass", "me:wrong"));
      assertThat(backup.failure(BackupFixture.scheduled("2026-11-22T04:00:00Z")))
          .hasMessageContaining("the proxy answered 407");
    }
  }
}
