package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.clients.TestVaultClient.activeNode;
import static vaultsnapshot.support.fakes.FakeVault.SNAPSHOT;
import static vaultsnapshot.support.fakes.FakeVault.redirect;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import okhttp3.tls.HeldCertificate;
import okio.Buffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.vault.SnapshotDownload;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.Closeables;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RecordedResponses;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.fakes.SharedCertificates;

final class RedirectsTest {
  private static final VaultToken TOKEN = VaultToken.fromUser(new Secret("hvs.a-token"));

  @AutoClose private final Closeables closeables = new Closeables();
  private final FakeVault leader = closeables.add(FakeVault.start().answer(SNAPSHOT, archive()));
  private final FakeVault standby = closeables.add(FakeVault.start());

  @Test
  void redirectToLeaderKeepsToken() throws IOException, InterruptedException {
    standby.answer(SNAPSHOT, RecordedResponses.answer("standby-snapshot-307", leader.address()));
    try (SnapshotDownload download = download(TestVaultClient.settings(standby.address()))) {
      assertThat(download.nodeAddress()).isEqualTo(leader.address());
      assertThat(download.readAllBytes()).asString().isEqualTo("archive");
    }
    RecordedRequest atLeader = leader.requests(SNAPSHOT).getFirst();
    assertThat(atLeader.getMethod()).isEqualTo("GET");
    assertThat(atLeader.getHeaders().get("X-Vault-Token")).isEqualTo("hvs.a-token");
  }

  @Test
  void redirectAndSnapshotMayHaveAHeaderOf64Kilobytes() throws Exception {
    String name = "Content-Security-Policy";
    String value = "a".repeat(64 << 10);
    FakeVault active = closeables.add(FakeVault.start());
    active.answer(SNAPSHOT, archive().newBuilder().addHeader(name, value).build());
    standby.answer(
        SNAPSHOT,
        redirect(307, active.address() + SNAPSHOT).newBuilder().addHeader(name, value).build());

    try (SnapshotDownload download = download(TestVaultClient.settings(standby.address()))) {
      assertThat(download.readAllBytes()).asString().isEqualTo("archive");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void balancerChoosesAgainIfTheLeadersAddressIsUnusable(boolean isTrusted) throws Exception {
    URI unreachable = closeables.add(new RefusingPort()).address();
    MockResponse redirect =
        redirect(307, (isTrusted ? "https://" : "http://") + unreachable.getAuthority() + SNAPSHOT);
    standby.answer(SNAPSHOT, redirect, redirect, archive());

    try (SnapshotDownload download = download(TestVaultClient.settings(standby.address()))) {
      assertThat(download.readAllBytes()).asString().isEqualTo("archive");
    }
    assertThat(standby.requests()).map(RecordedRequest::getConnectionIndex).doesNotHaveDuplicates();
  }

  @Test
  void balancerChoosesAgainIfTheLeadersCertificateLacksItsAddress() throws Exception {
    HeldCertificate forService =
        SharedCertificates.CA.issue(
            new HeldCertificate.Builder().addSubjectAlternativeName("vault.example"));
    FakeVault pod = closeables.add(FakeVault.start(SharedCertificates.CA.sslContext(forService)));
    standby.answer(SNAPSHOT, redirect(307, pod.address() + SNAPSHOT), archive());

    try (SnapshotDownload download = download(TestVaultClient.settings(standby.address()))) {
      assertThat(download.nodeAddress()).isEqualTo(standby.address());
    }
    assertThat(pod.requests()).isEmpty();
  }

  @Test
  void redirectedLoginKeepsBody() throws IOException, InterruptedException {
    String path = "/v1/auth/approle/login";
    standby.answer(path, redirect(307, leader.address() + path));
    leader.answer(path, RecordedResponses.answer("approle-login"));
    Login login = new Login.AppRole("approle", "the-role", Optional.empty());
    TestVaultClient client = closeables.add(TestVaultClient.of(standby.address()));
    client.login(activeNode(standby.address()), login);
    RecordedRequest atLeader = leader.requests(path).getFirst();
    assertThat(atLeader.getMethod()).isEqualTo("POST");
    assertThat(FakeVault.body(atLeader)).isEqualTo("{\"role_id\":\"the-role\"}");
  }

  @Test
  void untrustedHostGetsNoRequest() {
    redirectTo(leader.addressAt("localhost") + SNAPSHOT);
    assertThatThrownBy(() -> download(TestVaultClient.withPublicCa(standby.address())))
        .is(TEMPORARY)
        .hasMessageContainingAll(
            "the leader " + leader.addressAt("localhost"),
            "to VAULT_ADDR",
            "VaultAddr",
            "allowed_hosts");
    assertThat(leader.requests()).isEmpty();
  }

  /** HashiCorp Vault's standbys do this if a load balancer spreads single requests. */
  @Test
  void redirectToUnreachableLeaderNamesTheHealthCheck() {
    URI unreachable = closeables.add(new RefusingPort()).address();
    redirectTo(unreachable + SNAPSHOT);
    assertThatThrownBy(() -> download(TestVaultClient.settings(standby.address())))
        .is(TEMPORARY)
        .hasMessageContainingAll(
            unreachable + " (snapshot): no connection",
            "redirected to that address by " + standby.address(),
            "route only to the active node: use /v1/sys/health without standbyok");
  }

  @Test
  void hostWithCertificateOfPrivateCaIsTrusted() throws IOException, InterruptedException {
    redirectTo(leader.addressAt("localhost") + SNAPSHOT);
    try (var download = download(TestVaultClient.settings(standby.address()))) {
      assertThat(download.nodeAddress()).isEqualTo(leader.addressAt("localhost"));
    }
  }

  @Test
  void redirectFromHttpsToHttpIsRefused() {
    FakeVault plain = closeables.add(FakeVault.startWithoutTls()).answer(SNAPSHOT, archive());
    redirectTo(plain.address() + SNAPSHOT);
    assertRefused("is not https");
    assertThat(plain.requests()).isEmpty();
  }

  @Test
  void redirectFromHttpToHttpIsFollowedOnLoopback() throws IOException, InterruptedException {
    FakeVault plainLeader = closeables.add(FakeVault.startWithoutTls()).answer(SNAPSHOT, archive());
    FakeVault plain = closeables.add(FakeVault.startWithoutTls());
    plain.answer(SNAPSHOT, redirect(307, plainLeader.addressAt("localhost") + SNAPSHOT));
    TestVaultClient client = closeables.add(TestVaultClient.of(plain.address()));
    try (var download = client.download(activeNode(plain.address()), TOKEN)) {
      assertThat(download.nodeAddress()).isEqualTo(plainLeader.addressAt("localhost"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 302, 303, 304})
  void otherRedirectStatusIsRefused(int status) {
    standby.answer(SNAPSHOT, redirect(status, leader.address() + SNAPSHOT));
    assertRefused("a redirect with status " + status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "https://user:word@127.0.0.1:1/v1/sys/storage/raft/snapshot|contains a user name or password",
        "https://127.0.0.1:1/v1/sys/raw/core|doesn't come from Vault",
        "https://127.0.0.1:1/v1/sys/storage/raft/snapshot?x=1|doesn't come from Vault",
        "https://127.0.0.1:65536/v1/sys/storage/raft/snapshot|has a port out of range",
        "https:///v1/sys/storage/raft/snapshot|is not a URL",
        "https://bad host/v1/sys/storage/raft/snapshot|is not a URL",
        "ftp://127.0.0.1/v1/sys/storage/raft/snapshot|is not https"
      })
  void invalidRedirectAddressIsRefused(String location, String reason) {
    redirectTo(location);
    assertRefused(reason);
  }

  @Test
  void redirectWithoutAddressIsRefused() {
    standby.answer(SNAPSHOT, new MockResponse.Builder().code(307).build());
    assertRefused("doesn't come from Vault");
  }

  @Test
  void redirectLoopEnds() {
    redirectTo(leader.address() + SNAPSHOT);
    leader.answer(SNAPSHOT, redirect(307, standby.address() + SNAPSHOT));
    assertThatThrownBy(() -> download(TestVaultClient.settings(standby.address())))
        .is(TEMPORARY)
        .hasMessageContainingAll("redirect to each other in a loop", "api_addr");
    assertThat(standby.requests(SNAPSHOT)).hasSize(1);
  }

  @Test
  void gatewaysPermanentRedirectIsFollowedToANewAddress() throws Exception {
    standby.answer(SNAPSHOT, redirect(308, leader.address() + SNAPSHOT));
    try (SnapshotDownload download = download(TestVaultClient.settings(standby.address()))) {
      assertThat(download.nodeAddress()).isEqualTo(leader.address());
    }
  }

  @Test
  void gatewaysPermanentRedirectToItselfIsRefused() {
    standby.answer(SNAPSHOT, redirect(308, standby.address() + SNAPSHOT));
    assertRefused("a redirect with status 308");
    assertThat(standby.requests(SNAPSHOT)).hasSize(1);
  }

  private void redirectTo(String location) {
    standby.answer(SNAPSHOT, redirect(307, location));
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(() -> download(TestVaultClient.settings(standby.address())))
        .hasMessageStartingWith(standby.address() + " (snapshot): ")
        .hasMessageContaining(reason)
        .hasMessageNotContaining("user:word");
    assertThat(standby.requests(SNAPSHOT)).hasSizeBetween(1, HttpTransport.MAX_BALANCER_TRIES);
    assertThat(leader.requests()).isEmpty();
  }

  private SnapshotDownload download(VaultSettings settings)
      throws IOException, InterruptedException {
    TestVaultClient client = closeables.add(new TestVaultClient(settings));
    URI address = standby.address();
    return client.download(activeNode(address), TOKEN);
  }

  private static MockResponse archive() {
    return new MockResponse.Builder()
        .setHeader("Content-Type", "application/gzip")
        .chunkedBody(new Buffer().writeUtf8("archive"), 4)
        .build();
  }
}
