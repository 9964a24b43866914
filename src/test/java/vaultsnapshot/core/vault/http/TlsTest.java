package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.clients.TestVaultClient.activeNode;
import static vaultsnapshot.support.fakes.SharedCertificates.CA;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.support.Closeables;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RecordedResponses;

final class TlsTest {
  @AutoClose private final Closeables closeables = new Closeables();

  @Test
  void expiredCertificateIsReportedWithDate() throws IOException {
    FakeVault node =
        leaderWith(
            certificateFor("127.0.0.1")
                .commonName("vault")
                .validityInterval(0, TimeUnit.DAYS.toMillis(365)));
    assertFails(
        TestVaultClient.settings(node.address()),
        "NotAfter",
        "In the server's certificate chain, 'CN=vault' expired at 1971-01-01T00:00:00Z");
  }

  @ParameterizedTest
  @CsvSource({"0, expired at 1970", "4102444800000, isn't valid until 2100"})
  void intermediateOutsideItsValidityIsNamed(long start, String problem) throws IOException {
    HeldCertificate root = new HeldCertificate.Builder().certificateAuthority(1).build();
    HeldCertificate issuer =
        new HeldCertificate.Builder()
            .commonName("issuer\033[2J")
            .certificateAuthority(0)
            .validityInterval(start, start + 1000)
            .signedBy(root)
            .build();
    HandshakeCertificates tls =
        new HandshakeCertificates.Builder()
            .heldCertificate(
                certificateFor("127.0.0.1").signedBy(issuer).build(), issuer.certificate())
            .build();
    URI address = closeables.add(FakeVault.start(tls.sslContext())).address();
    VaultSettings settings =
        TestVaultClient.settings(List.of(root.certificate()), List.of(address));

    assertThatThrownBy(closeables.add(new TestVaultClient(settings))::findActiveNode)
        .is(PERMANENT)
        .hasMessageContainingAll("server's certificate chain, 'CN=issuer", problem)
        .hasMessageNotContaining("\033");
  }

  @Test
  void expiredClientCertificateIsNotBlamedForTheServersFault() throws IOException {
    HeldCertificate expired = CA.issue(new HeldCertificate.Builder().validityInterval(0, 1000));
    URI plain = rawServer("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n");
    URI misnamed = leaderWith(certificateFor("vault.example")).address();
    assertFails(
        TestVaultClient.withClientCertificate(expired, TestVaultClient.settings(plain, misnamed)),
        "Unsupported or unrecognized SSL message",
        "VAULT_TLS_SERVER_NAME");
  }

  @Test
  void wrongHostNameIsReportedWithSetting() throws IOException {
    FakeVault node = leaderWith(certificateFor("vault.example"));
    assertFails(
        TestVaultClient.settings(node.address()),
        "No subject alternative",
        "VAULT_TLS_SERVER_NAME");
  }

  /** The JVM itself refuses such names, but Vault's own client accepts them. */
  @Test
  void serverNameWithAnUnderscoreIsVerified() throws IOException, InterruptedException {
    FakeVault node = leaderWith(certificateFor("vault_1.example"));
    VaultSettings settings = TestVaultClient.settings(node.address());
    assertThat(
            closeables
                .add(
                    new TestVaultClient(
                        TestVaultClient.withServerName("vault_1.example", settings)))
                .findActiveNode()
                .address())
        .isEqualTo(node.address());
    assertFails(TestVaultClient.withServerName("vault_2.example", settings), "doesn't match");
  }

  @Test
  void configuredServerNameIsSentAndVerified() throws IOException, InterruptedException {
    FakeVault node = leaderWith(certificateFor("vault.example"));
    VaultSettings settings =
        TestVaultClient.withServerName("vault.example", TestVaultClient.settings(node.address()));
    assertThat(closeables.add(new TestVaultClient(settings)).findActiveNode().address())
        .isEqualTo(node.address());
    assertThat(node.requests().getFirst().getHandshakeServerNames())
        .containsExactly("vault.example");
  }

  @Test
  void certificateWithoutConfiguredServerNameIsRefused() throws IOException {
    FakeVault node = closeables.add(FakeVault.startLeader());
    VaultSettings settings =
        TestVaultClient.withServerName("vault.example", TestVaultClient.settings(node.address()));
    assertFails(settings, "VAULT_TLS_SERVER_NAME");
  }

  @Test
  void certificateOfUnknownCaIsRefused() throws IOException {
    FakeVault node = closeables.add(FakeVault.startLeader());
    X509Certificate otherCa =
        new HeldCertificate.Builder().certificateAuthority(0).build().certificate();
    assertFails(
        TestVaultClient.settings(List.of(), List.of(node.address())),
        "store the CA's root certificate as ca_cert");
    assertFails(
        TestVaultClient.settings(List.of(otherCa), List.of(node.address())),
        "or root certificate to ca_cert");
  }

  @Test
  void missingIntermediateCertificateIsReported() throws IOException, InterruptedException {
    HeldCertificate root = new HeldCertificate.Builder().certificateAuthority(1).build();
    HeldCertificate intermediate =
        new HeldCertificate.Builder().certificateAuthority(0).signedBy(root).build();
    URI address = leaderSignedBy(intermediate).address();
    assertFails(
        TestVaultClient.settings(List.of(root.certificate()), List.of(address)),
        "Add the missing intermediate or root certificate to ca_cert");
    List<X509Certificate> both = List.of(root.certificate(), intermediate.certificate());
    assertThat(
            closeables
                .add(new TestVaultClient(TestVaultClient.settings(both, List.of(address))))
                .findActiveNode()
                .address())
        .isEqualTo(address);
  }

  @Test
  void certificateThatIsNoCaIsReported() throws IOException {
    HeldCertificate notCa = new HeldCertificate.Builder().commonName("not a CA").build();
    assertFails(
        TestVaultClient.settings(
            List.of(notCa.certificate()), List.of(leaderSignedBy(notCa).address())),
        "is not a CA certificate");
  }

  @Test
  void leaderAddressThatItsCertificateLacksIsReported() throws IOException {
    FakeVault leader = leaderWith(certificateFor("vault.example"));
    FakeVault standby = closeables.add(FakeVault.start()).asStandbyOf(leader.address());
    assertThatThrownBy(() -> closeables.add(TestVaultClient.of(standby.address())).findActiveNode())
        .hasMessageContainingAll(
            leader.address() + " (health): TLS failed", "advertises this address as its api_addr");
  }

  private FakeVault leaderSignedBy(HeldCertificate issuer) {
    HeldCertificate server = certificateFor("127.0.0.1").signedBy(issuer).build();
    HandshakeCertificates tls = new HandshakeCertificates.Builder().heldCertificate(server).build();
    return closeables.add(FakeVault.start(tls.sslContext()).asLeader());
  }

  @Test
  void serverWithoutTlsIsReported() throws IOException {
    // A Go server answers like this if a TLS handshake reaches a port without TLS.
    URI address = rawServer("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n");
    assertFails(TestVaultClient.settings(address), "Unsupported or unrecognized SSL message");
  }

  @Test
  void interruptedHandshakeIsRetryable() throws IOException {
    URI address = rawServer("");
    assertThatThrownBy(() -> closeables.add(TestVaultClient.of(address)).findActiveNode())
        .is(TEMPORARY);
  }

  @Test
  void unknownHostNameIsReported() {
    // RFC 2606: 'invalid' never resolves.
    VaultSettings settings = TestVaultClient.settings(URI.create("https://vault.invalid:8200"));
    assertThatThrownBy(() -> closeables.add(new TestVaultClient(settings)).findActiveNode())
        .is(TEMPORARY)
        .hasMessageContainingAll("the name vault.invalid can't be resolved", "DNS");
  }

  @Test
  void connectionWithClientCertificateIsReused() throws IOException, InterruptedException {
    HeldCertificate client = CA.clientCertificate("backup");
    FakeVault node = closeables.add(FakeVault.startLeader());
    node.answer("/v1/auth/cert/login", RecordedResponses.answer("approle-login"));
    TestVaultClient underTest =
        closeables.add(
            new TestVaultClient(
                TestVaultClient.withClientCertificate(
                    client, TestVaultClient.settings(node.address()))));
    underTest.findActiveNode();
    underTest.login(activeNode(node.address()), new Login.Cert("cert", Optional.empty()));
    assertThat(node.requests())
        .hasSize(4)
        .allSatisfy(request -> {
          assertThat(request.getHandshake())
              .extracting(handshake -> handshake.peerCertificates().getFirst())
              .isEqualTo(client.certificate());
          assertThat(request.getConnectionIndex()).isZero();
        });
  }

  private void assertFails(VaultSettings settings, String... parts) throws IOException {
    TestVaultClient client = closeables.add(new TestVaultClient(settings));
    assertThatThrownBy(client::findActiveNode).is(PERMANENT).hasMessageContainingAll(parts);
  }

  private FakeVault leaderWith(HeldCertificate.Builder builder) {
    HeldCertificate certificate = CA.issue(builder);
    return closeables.add(FakeVault.start(CA.sslContext(certificate))).asLeader();
  }

  private static HeldCertificate.Builder certificateFor(String name) {
    return new HeldCertificate.Builder().addSubjectAlternativeName(name);
  }

  /** Starts a server that sends {@code response} on each connection and closes it. */
  private URI rawServer(String response) throws IOException {
    ServerSocket server = closeables.add(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    Thread.ofPlatform().daemon().start(() -> serve(server, response));
    return URI.create("https://127.0.0.1:" + server.getLocalPort());
  }

  private static void serve(ServerSocket server, String response) {
    while (!server.isClosed()) {
      try (Socket connection = server.accept()) {
        connection.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
        connection.shutdownOutput();
        // Read everything. Otherwise the close resets the connection, and the client may miss the
        // response.
        connection.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException closed) {
        // The client closed the connection, as the tests expect.
      }
    }
  }
}
