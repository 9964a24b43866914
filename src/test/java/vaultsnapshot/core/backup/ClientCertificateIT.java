package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.config.BackupRequest;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.LocalCluster;

/** A listener that demands a client certificate, whatever the login method is. */
final class ClientCertificateIT {
  private static final BackupRequest EVENT = BackupFixture.scheduled("2026-11-22T02:00:00Z");

  private static LocalCluster cluster;
  private static BaoSetup.AppRole role;
  @TempDir private Path temporary;
  @AutoClose private BackupFixture backup;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(1, ClientCertificateIT::demandClientCertificate);
    BaoSetup setup = new BaoSetup(cluster.admin());
    setup.snapshotPolicy();
    setup.enableAuth("approle", "approle");
    role = setup.appRole("approle", "backup", List.of(BaoSetup.SNAPSHOT_POLICY), Map.of());
  }

  private static void demandClientCertificate(JsonObject node) {
    JsonObject listener =
        node.getAsJsonArray("listener").get(0).getAsJsonObject().getAsJsonObject("tcp");
    listener.addProperty("tls_require_and_verify_client_cert", "true");
    String certificate = listener.get("tls_cert_file").getAsString();
    listener.addProperty("tls_client_ca_file", certificate.replace("server.pem", "ca.pem"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void create() {
    backup = new BackupFixture(1, temporary);
    backup.secret().addProperty("role_id", role.roleId());
    backup.secret().addProperty("secret_id", role.secretId());
    backup.secret().addProperty("ca_cert", cluster.ca().pem());
    backup.with("VAULT_ADDR", cluster.vaultAddress());
  }

  @Test
  void appRoleLoginSendsTheClientCertificate() throws Exception {
    use(cluster.ca().clientCertificate("backup"));
    assertThat(backup.run(EVENT).status()).isNotNull();
  }

  /** The error depends on who closes the connection first. */
  @RepeatedTest(3)
  void missingClientCertificateIsExplained() {
    assertThatThrownBy(() -> backup.run(EVENT)).hasMessageContaining("client_cert and client_key");
  }

  @RepeatedTest(3)
  void clientCertificateOfAnotherCaIsExplained() {
    use(new LocalCa().clientCertificate("backup"));
    assertThatThrownBy(() -> backup.run(EVENT)).hasMessageContaining("client_cert and client_key");
  }

  private void use(HeldCertificate certificate) {
    backup.secret().addProperty("client_cert", certificate.certificatePem());
    backup.secret().addProperty("client_key", certificate.privateKeyPkcs8Pem());
  }
}
