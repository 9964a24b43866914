package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterBuilder;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A listener that demands a client certificate, whatever the login method is. */
final class ClientCertificateIT {
  private static final BackupRequest EVENT = BackupFixture.scheduled("2026-11-22T02:00:00Z");

  /** A second CA that the listener trusts. Unlike the cluster's, it may sign intermediates. */
  private static final HeldCertificate ROOT =
      new HeldCertificate.Builder().certificateAuthority(1).build();

  private static LocalCluster cluster;
  private static BaoSetup.AppRole role;
  @TempDir private Path temporary;
  @AutoClose private BackupFixture backup;

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.builder().configure(ClientCertificateIT::demandClientCertificate).start();
    role = new BaoSetup(cluster.admin()).createSnapshotAppRole("backup");
  }

  private static void demandClientCertificate(JsonObject node) {
    JsonObject listener = ClusterBuilder.listenerOf(node);
    listener.addProperty("tls_require_and_verify_client_cert", "true");
    Path ca = Path.of(listener.get("tls_cert_file").getAsString()).resolveSibling("ca.pem");
    Path clientCas = ca.resolveSibling("client-cas.pem");
    Unchecked.run(() -> Files.writeString(clientCas, Files.readString(ca) + ROOT.certificatePem()));
    listener.addProperty("tls_client_ca_file", clientCas.toString());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void create() {
    backup = new BackupFixture(1, temporary);
    backup.useAppRole(cluster, role);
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

  @RepeatedTest(3)
  void expiredClientCertificateIsNamed() {
    use(
        cluster
            .ca()
            .issue(new HeldCertificate.Builder().commonName("old").validityInterval(0, 1000)));
    assertThat(backup.failure(EVENT))
        .hasMessageContainingAll("'CN=old' expired at 1970-01-01T00:00:01Z", "client_cert")
        .hasMessageNotContainingAny("port uses TLS", "If the listener");
  }

  @Test
  void expiredIntermediateIsNamed() {
    HeldCertificate issuer = intermediate().validityInterval(0, 1000).build();
    use(new HeldCertificate.Builder().signedBy(issuer).build(), issuer);
    assertThat(backup.failure(EVENT)).hasMessageContainingAll("'CN=issuer' expired", "client_cert");
  }

  @Test
  void keyOfAnotherCertificateIsNamed() {
    use(cluster.ca().clientCertificate("backup"));
    for (HeldCertificate.Builder other :
        List.of(
            new HeldCertificate.Builder().ecdsa256(), new HeldCertificate.Builder().rsa2048())) {
      backup.secret().addProperty("client_key", other.build().privateKeyPkcs8Pem());
      assertThat(backup.failure(EVENT))
          .hasMessageContaining("'CN=backup' doesn't match the private key")
          .hasMessageNotContainingAny("port uses TLS", "If the listener");
    }
  }

  @Test
  void repeatedIntermediateIsAccepted() throws Exception {
    HeldCertificate issuer = intermediate().build();
    use(new HeldCertificate.Builder().signedBy(issuer).build(), issuer, issuer);
    assertThat(backup.run(EVENT).status()).isNotNull();
  }

  @Test
  void crossSignedIntermediateIsAcceptedEvenIfItHasExpired() throws Exception {
    HeldCertificate issuer = intermediate().build();
    HeldCertificate crossSigned =
        new LocalCa().issue(intermediate().keyPair(issuer.keyPair()).validityInterval(0, 1000));
    use(new HeldCertificate.Builder().signedBy(issuer).build(), crossSigned, issuer);
    assertThat(backup.run(EVENT).status()).isNotNull();
  }

  private static HeldCertificate.Builder intermediate() {
    return new HeldCertificate.Builder()
        .commonName("issuer")
        .certificateAuthority(0)
        .signedBy(ROOT);
  }

  private void use(HeldCertificate certificate, HeldCertificate... issuers) {
    String chain =
        Stream.of(issuers).map(HeldCertificate::certificatePem).collect(Collectors.joining());
    backup.secret().addProperty("client_cert", certificate.certificatePem() + chain);
    backup.secret().addProperty("client_key", certificate.privateKeyPkcs8Pem());
  }
}
