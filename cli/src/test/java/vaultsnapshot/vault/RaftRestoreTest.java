package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.fakes.LoopbackServer.lostAnswer;
import static vaultsnapshot.support.fakes.LoopbackServer.noAnswer;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.stream.BulkReadInputStream;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.servers.proxies.Relay;

final class RaftRestoreTest {
  private static final String RESTORE = "/v1/sys/storage/raft/snapshot";

  /** Larger than all socket buffers between client and server. */
  private static final int SIZE_BYTES = 20_000_000;

  @AutoClose private final FakeVault node = FakeVault.startLeader();

  @Test
  void snapshotIsSentAfterServerAcceptsRequest() throws Exception {
    node.answer(RESTORE, FakeVault.json(204, ""));
    restore(SIZE_BYTES);
    RecordedRequest request = node.requests(RESTORE).getFirst();
    assertThat(request.getBodySize()).isEqualTo(SIZE_BYTES);
    assertThat(request.getHeaders().get("Content-Length")).isEqualTo("" + SIZE_BYTES);
    assertThat(request.getHeaders().get("Expect")).isEqualTo("100-continue");
  }

  @Test
  void forcedRestoreUsesOwnPath() {
    node.answer(RESTORE + "-force", FakeVault.error(403, "permission denied"));
    VaultSettings settings = TestVaultClient.settings(node.address());
    assertThatThrownBy(() -> restore(settings, SIZE_BYTES, true))
        .is(PERMANENT)
        .hasMessageContainingAll(
            CliOperations.FORCE_RESTORE.errorPrefix(node.address()),
            "\"sys/storage/raft/snapshot-force\"");
  }

  @Test
  void untrustedCertificateIsPermanentFailure() {
    VaultSettings settings = TestVaultClient.settings(List.of(), List.of(node.address()));
    assertThatThrownBy(() -> restore(settings, SIZE_BYTES, false))
        .is(PERMANENT)
        .hasMessageNotContaining("was cut off");
  }

  @Test
  void interruptedUploadReportsSentBytes() {
    try (Relay relay = Relay.to(node.address()).cutRequestAfter(SIZE_BYTES / 20)) {
      VaultSettings settings = TestVaultClient.settings(relay.address());
      assertThatThrownBy(() -> restore(settings, SIZE_BYTES, false))
          .is(PERMANENT)
          .hasMessageMatching("(?s).*was cut off after [1-9]\\d* of 20000000 bytes.*");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void gatewayThatCutsOffTheUploadIsNamed(boolean usesTls) throws Exception {
    try (FakeVault leader = (usesTls ? FakeVault.start() : FakeVault.startWithoutTls()).asLeader();
        Relay gateway = Relay.to(leader.address()).cutRequestAfter(SIZE_BYTES / 20);
        TestVaultClient client =
            TestVaultClient.of(
                URI.create(
                    leader.address().getScheme() + "://" + gateway.address().getAuthority()))) {
      RaftApi raft =
          RaftApi.of(client.session(client.findActiveNode(), VaultToken.fromUser(new Secret("t"))));

      assertThatThrownBy(
              () -> raft.restore(new ByteArrayInputStream(new byte[SIZE_BYTES]), SIZE_BYTES, false))
          .hasMessageContaining("request body limit")
          .hasMessageNotContainingAny("https:// address", "client certificate");
    }
  }

  @Test
  void missingResponseIsUnclear() {
    node.answer(RESTORE, noAnswer());
    VaultSettings shortTimeout =
        TestVaultClient.withTimeouts(Duration.ofSeconds(3), Duration.ofSeconds(50), node.address());
    assertThatThrownBy(() -> restore(shortTimeout, 100_000, false))
        .isInstanceOf(UnclearChangeException.class)
        .hasMessageContainingAll("no response within", "may have been restored despite the error");
  }

  @Test
  void closedConnectionAfterUploadIsUnclear() {
    node.answer(RESTORE, lostAnswer());
    assertThatThrownBy(() -> restore(SIZE_BYTES))
        .isInstanceOf(UnclearChangeException.class)
        .hasMessageContaining("may have been restored despite the error");
  }

  @Test
  void archiveReadErrorIsNotReportedAsVaultError() {
    assertThatThrownBy(() ->
            restore(
                TestVaultClient.settings(node.address()),
                new BulkReadInputStream() {
                  @Override
                  public int read(byte[] buffer, int offset, int length) throws IOException {
                    throw new IOException("s3 broke");
                  }
                },
                10,
                false))
        .isInstanceOf(IOException.class)
        .hasMessage("s3 broke");
  }

  /** A load balancer can time out while the node is still restoring. */
  @ParameterizedTest
  @ValueSource(ints = {500, 502, 503, 504})
  void gatewayErrorAfterUploadIsUnclear(int status) {
    node.answer(RESTORE, FakeVault.json(status, "<html>gateway</html>"));
    assertThatThrownBy(() -> restore(100_000))
        .isInstanceOf(UnclearChangeException.class)
        .hasMessageContainingAll("returned " + status, "may have been restored despite the error");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 500, 503})
  void vaultErrorMeansNothingWasRestored(int status) {
    node.answer(RESTORE, FakeVault.error(status, "no"));
    assertThatThrownBy(() -> restore(100_000))
        .isInstanceOf(VaultException.class)
        .hasMessageContaining("returned " + status);
  }

  /**
   * Only Vault's own refusal settles an upload, and "internal error" may come after the restore.
   */
  @ParameterizedTest
  @ValueSource(ints = {200, 302, 307, 403, 413, 500})
  void responseThatProvesNothingIsUnclear(int status) {
    node.answer(
        RESTORE,
        status == 500 ? FakeVault.error(500, "internal error") : FakeVault.json(status, "<html>"));
    assertThatThrownBy(() -> restore(100_000)).isInstanceOf(UnclearChangeException.class);
  }

  /** Like a proxy, this server reads the body before it rejects the request. */
  @Test
  void uploadWhoseBodyWasReadIsNotRepeated() {
    try (FakeVault server = FakeVault.startWithoutTls();
        VaultClient client =
            new VaultClient(
                    TestVaultClient.settings(server.address()), Instant.now().plusSeconds(60))
                .withRateLimitWait(RateLimitWait.upTo(Duration.ofDays(1)))) {
      server.answer(FakeVault.SNAPSHOT, FakeVault.error(429, "rate limit quota exceeded"));
      ActiveNode node = new ActiveNode(server.address(), "id", "", 0, "shamir", 1, 1);
      RaftApi raft =
          RaftApi.of(new VaultSession(client, node, VaultToken.fromUser(new Secret("token"))));

      assertThatThrownBy(() -> raft.restore(new ByteArrayInputStream(new byte[9]), 9, false))
          .hasMessageContaining("rate limit quota");
      assertThat(server.requests()).hasSize(1);
    }
  }

  private void restore(int sizeBytes) throws IOException, InterruptedException {
    restore(TestVaultClient.settings(node.address()), sizeBytes, false);
  }

  private static void restore(VaultSettings settings, int sizeBytes, boolean force)
      throws IOException, InterruptedException {
    restore(settings, new ByteArrayInputStream(new byte[sizeBytes]), sizeBytes, force);
  }

  private static void restore(
      VaultSettings settings, InputStream snapshot, int sizeBytes, boolean force)
      throws IOException, InterruptedException {
    try (TestVaultClient client = new TestVaultClient(settings)) {
      RaftApi.of(
              client.session(
                  TestVaultClient.activeNode(settings.addresses().getFirst()),
                  VaultToken.fromUser(new Secret("t"))))
          .restore(snapshot, sizeBytes, force);
    }
  }
}
