package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;

final class RateLimitWaitTest {
  private static final URI NODE = URI.create("https://127.0.0.1:8200");

  private final Instant now = Instant.now();
  private final Instant deadline = now.plus(Duration.ofDays(2));
  private final RateLimitWait wait = RateLimitWait.upTo(Duration.ofDays(1));

  @Test
  void noRequestWaitsAfterOneHasWaitedInVain() {
    assertThat(wait.decideOnRetry(NODE, now, deadline)).isTrue();
    assertThat(wait.decideOnRetry(NODE, now.minus(Duration.ofDays(1)), deadline)).isFalse();
    assertThat(wait.decideOnRetry(NODE, now, deadline)).isFalse();
  }

  @Test
  void requestKeepsWaitingWhileOthersGetThrough() throws Exception {
    try (FakeVault server = FakeVault.startWithoutTls();
        VaultClient client = connect(server)) {
      server.answer(
          FakeVault.HEALTH,
          FakeVault.error(429, "rate limit quota exceeded"),
          FakeVault.json(200, "{}"));
      client.sender().send(server.address(), VaultRequest.of(VaultOperation.HEALTH));
    }

    assertThat(wait.decideOnRetry(NODE, now.minus(Duration.ofDays(1)), deadline)).isTrue();
  }

  @Test
  void healthIsRepeatedForAQuotaButNotForAStandby() throws Exception {
    try (FakeVault server = FakeVault.startWithoutTls();
        VaultClient client = connect(server)) {
      server.answer(
          FakeVault.HEALTH,
          FakeVault.error(429, "rate limit quota exceeded"),
          FakeVault.json(429, "{\"initialized\":true,\"standby\":true}"),
          FakeVault.json(200, "{}"));

      assertThat(
              client.sender().send(server.address(), VaultRequest.of(VaultOperation.HEALTH)).body())
          .contains("standby");
      assertThat(server.requests()).map(RecordedRequest::getConnectionIndex).containsExactly(0, 0);
    }
  }

  private VaultClient connect(FakeVault server) {
    return new VaultClient(TestVaultClient.settings(server.address()), now.plusSeconds(60))
        .withRateLimitWait(wait);
  }

  @Test
  void waitEndsBeforeTheDeadlineSoThatTheErrorNamesTheQuota() {
    assertThat(wait.decideOnRetry(NODE, now, now.plusSeconds(1))).isFalse();
    assertThat(RateLimitWait.none().decideOnRetry(NODE, now, deadline)).isFalse();
  }
}
