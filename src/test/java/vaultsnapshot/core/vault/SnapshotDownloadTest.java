package vaultsnapshot.core.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.clients.TestVaultClient.activeNode;
import static vaultsnapshot.support.fakes.FakeVault.SNAPSHOT;
import static vaultsnapshot.support.fakes.FakeVault.error;
import static vaultsnapshot.support.fakes.LoopbackServer.cut;
import static vaultsnapshot.support.fakes.LoopbackServer.noAnswer;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import okio.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.login.SessionEndResult;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RecordedResponses;

final class SnapshotDownloadTest {
  private static final VaultToken TOKEN =
      new VaultToken(new Secret("hvs.a-token"), VaultToken.Kind.SERVICE);

  private final FakeVault node = FakeVault.startLeader();
  private TestVaultClient client = TestVaultClient.of(node.address());

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @Test
  void snapshotIsReturnedUnchanged() throws IOException, InterruptedException {
    node.answer(SNAPSHOT, archive());
    try (SnapshotDownload download = download()) {
      assertThat(download.readAllBytes()).asString().isEqualTo("snapshot");
    }
    RecordedRequest request = node.requests(SNAPSHOT).getFirst();
    assertThat(request.getMethod()).isEqualTo("GET");
    assertThat(request.getHeaders().get("X-Vault-Token")).isEqualTo("hvs.a-token");
    assertThat(request.getHeaders().get("Accept-Encoding")).isEqualTo("identity");
    assertThat(request.getHeaders().get("X-Vault-Request")).isEqualTo("true");
  }

  @Test
  void allRequestsOfOneRunShareConnection() throws IOException, InterruptedException {
    node.answer(SNAPSHOT, archive());
    ActiveNode found = client.findActiveNode();
    client.client().recheckActiveNode(found);
    try (SnapshotDownload download = client.download(found, TOKEN)) {
      assertThat(download.readAllBytes()).isNotEmpty();
    }
    client.client().recheckActiveNode(found);
    assertThat(node.requests()).hasSize(6);
    assertThat(node.requests().stream().map(RecordedRequest::getConnectionIndex).distinct())
        .hasSize(1);
  }

  @Test
  void deniedSnapshotShowsMissingPolicy() {
    node.answer(SNAPSHOT, RecordedResponses.answer("no-token-snapshot"));
    assertThatThrownBy(this::download)
        .is(PERMANENT)
        .hasMessageContainingAll(
            "returned 403: 'permission denied",
            "path \"sys/storage/raft/snapshot\" { capabilities = [\"read\"] }");
    assertThat(node.requests(SNAPSHOT)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "400|operation unavailable in namespaces|adds an X-Vault-Namespace header",
        "404|enterprise-only feature|Vault Enterprise isn't required",
        "400|raft storage is not in use|storage is not Raft",
        "500|not supported|storage is not Raft"
      })
  void refusalIsPermanentAndSaysWhatToChange(int status, String error, String hint) {
    node.answer(SNAPSHOT, error(status, error));
    assertThatThrownBy(this::download).is(PERMANENT).hasMessageContainingAll(error, hint);
    assertThat(node.requests(SNAPSHOT)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"429", "500", "502", "503", "504"})
  void serverErrorIsRetryable(int status) {
    node.answer(SNAPSHOT, error(status, "later"));
    assertThatThrownBy(this::download)
        .is(TEMPORARY)
        .hasMessageContaining("returned " + status + ": 'later");
    assertThat(node.requests(SNAPSHOT)).hasSize(1);
  }

  @Test
  void htmlPageIsNotSnapshot() {
    node.answer(SNAPSHOT, text(200, "<html>Welcome to the proxy</html>"));
    assertThatThrownBy(this::download)
        .is(PERMANENT)
        .hasMessageContaining("the response has no snapshot (application/gzip)")
        .hasMessageNotContaining("Welcome");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void stalledDownloadFailsAfterStallTimeout() throws IOException, InterruptedException {
    useTimeouts(Duration.ofMinutes(10), Duration.ofSeconds(2));
    node.answer(SNAPSHOT, stalled());
    try (SnapshotDownload download = download()) {
      assertThatThrownBy(() -> download.readAllBytes())
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll(
              "stopped after 5 bytes: no data for", "Check the load on the node");
    }
  }

  @Test
  void headersMayTakeLongerThanStallTimeout() throws IOException, InterruptedException {
    useTimeouts(Duration.ofSeconds(20), Duration.ofSeconds(2));
    node.answer(SNAPSHOT, archive().newBuilder().headersDelay(3, TimeUnit.SECONDS).build());
    try (SnapshotDownload download = download()) {
      assertThat(download.readAllBytes()).asString().isEqualTo("snapshot");
    }
  }

  @Test
  void missingHeadersFailAfterFirstByteTimeout() throws IOException {
    useTimeouts(Duration.ofSeconds(2), Duration.ofSeconds(20));
    node.answer(SNAPSHOT, noAnswer());
    assertThatThrownBy(this::download)
        .is(TEMPORARY)
        .hasMessageContainingAll("no response within", "network.md");
  }

  @Test
  void callEndsAtDeadlineAndFreesConnection() throws IOException, InterruptedException {
    node.answer(SNAPSHOT, noAnswer());
    // The client has eight connections for each address.
    for (int i = 0; i < 8; i++) {
      Instant soon = Instant.now().plusMillis(100);
      assertThatThrownBy(() ->
              client.session(activeNode(node.address()), TOKEN).withDeadline(soon).startDownload())
          .is(TEMPORARY)
          .hasMessageContaining("run timed out");
    }
    node.answer(SNAPSHOT, archive());
    try (var download =
        client
            .session(activeNode(node.address()), TOKEN)
            .withDeadline(inFiveSeconds())
            .startDownload()) {
      assertThat(download.nodeAddress()).isEqualTo(node.address());
    }
  }

  @Test
  void abortFromAnotherThreadEndsBlockedRead()
      throws IOException, InterruptedException, TimeoutException {
    node.answer(SNAPSHOT, stalled());
    try (SnapshotDownload download = download()) {
      InputStream body = download;
      assertThat(body.readNBytes(5)).hasSize(5);
      CompletableFuture<Integer> blocked = new CompletableFuture<>();
      Thread reader =
          Thread.ofPlatform()
              .daemon()
              .start(() -> {
                try {
                  blocked.complete(body.read());
                } catch (IOException ended) {
                  blocked.completeExceptionally(ended);
                }
              });
      while (reader.getState() == Thread.State.NEW) {
        Thread.onSpinWait();
      }
      download.abort();
      // Less than the client's stall timeout.
      assertThatThrownBy(() -> blocked.get(10, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void closeDoesNotWaitForRestOfBody() throws IOException, InterruptedException {
    node.answer(SNAPSHOT, stalled());
    SnapshotDownload download = download();
    CompletableFuture<Void> closed = CompletableFuture.runAsync(download::close);
    assertThat(closed).succeedsWithin(Duration.ofSeconds(10));
  }

  @Test
  void tokenCanBeRevokedDuringDownload() throws IOException, InterruptedException {
    node.answer(SNAPSHOT, stalled());
    node.answer(FakeVault.REVOKE, RecordedResponses.answer("revoke-self"));
    try (var _ = download()) {
      assertThat(client.revoke(activeNode(node.address()), TOKEN))
          .isEqualTo(new SessionEndResult.Revoked());
    }
  }

  @Test
  void closedConnectionFailsDownload() throws IOException, InterruptedException {
    node.answer(
        SNAPSHOT, archive().newBuilder().onResponseBody(new SocketEffect.CloseSocket()).build());
    try (SnapshotDownload download = download()) {
      assertThatThrownBy(() -> download.readAllBytes())
          .isInstanceOf(IOException.class)
          .hasMessageContaining("stopped after");
    }
  }

  private void useTimeouts(Duration firstByte, Duration stall) throws IOException {
    client.close();
    client = new TestVaultClient(TestVaultClient.withTimeouts(firstByte, stall, node.address()));
  }

  private SnapshotDownload download() throws IOException, InterruptedException {
    return client.download(activeNode(node.address()), TOKEN);
  }

  /** Ends before the 10 s that the client waits for a free connection. */
  private static Instant inFiveSeconds() {
    return Instant.now().plusSeconds(5);
  }

  private static MockResponse archive() {
    return new MockResponse.Builder()
        .setHeader("Content-Type", "application/gzip")
        .setHeader("Content-Disposition", "attachment")
        .chunkedBody(new Buffer().writeUtf8("snapshot"), 3)
        .build();
  }

  private static MockResponse stalled() {
    MockResponse whole =
        new MockResponse.Builder()
            .setHeader("Content-Type", "application/gzip")
            .body("first, and then nothing more")
            .build();
    return cut(whole, "first".length(), SocketEffect.Stall.INSTANCE);
  }
}
