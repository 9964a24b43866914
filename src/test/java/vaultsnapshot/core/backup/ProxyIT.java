package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.catalog.ReceiptStatus;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.servers.proxies.ConnectProxy;

/** A cluster whose name only the proxy can resolve. */
final class ProxyIT {
  private static final BackupRequest EVENT = BackupFixture.scheduled("2026-11-22T02:00:00Z");
  private static final URI NAME = URI.create("https://vault.invalid:8200");

  private final PreparedCluster cluster = PreparedCluster.shared();

  @AutoClose
  private final ConnectProxy proxy = new ConnectProxy(NAME, cluster.openBao().leader().address());

  @AutoClose private BackupFixture backup;

  @BeforeEach
  void create(@TempDir Path temporary) {
    backup = new BackupFixture(1, temporary);
    for (String field : List.of("role_id", "secret_id", "ca_cert")) {
      backup.secret().add(field, cluster.secret().get(field));
    }
    backup.secret().addProperty("tls_server_name", "localhost");
    backup.with("HTTPS_PROXY", proxy.variable()).with("VAULT_ADDR", NAME.toString());
  }

  @Test
  void backupUsesTheProxy() throws Exception {
    assertThat(backup.run(EVENT).status()).isEqualTo(ReceiptStatus.STORED);
  }

  @Test
  void refusedAddressIsExplainedWithoutThePassword() {
    backup.with("VAULT_ADDR", "https://other.invalid:8200");

    assertThat(backup.failure(EVENT))
        .hasMessageContainingAll(
            "through the proxy http://127.0.0.1", "the proxy returned 403", "NO_PROXY")
        .hasMessageNotContaining("me:pass");
  }

  @Test
  void wrongPasswordIsExplained() {
    backup.with("HTTPS_PROXY", proxy.variable().replace("me:pass", "me:wrong"));

    assertThat(backup.failure(EVENT)).hasMessageContaining("the proxy returned 407");
  }
}
