package vaultsnapshot.recovery.gate;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.vault.LogicalApi;

/** Uses a fake, because the CLI retries a real quota's rejections for a minute. */
final class QuotaCheckTest {
  private static final String CONFIG = "/v1/sys/quotas/config";
  private static final String LIST = "/v1/sys/quotas/rate-limit?list=true";

  @AutoClose private final FakeVault server = FakeVault.startWithoutTls();

  @AutoClose
  private final VaultClient client =
      new VaultClient(TestVaultClient.settings(server.address()), Instant.now().plusSeconds(60));

  @BeforeEach
  void addQuota() {
    server
        .answer(CONFIG, FakeVault.json(200, "{\"data\":{}}"))
        .answer(LIST, FakeVault.json(200, "{\"data\":{\"keys\":[\"kv\"]}}"))
        .answer(
            "/v1/sys/quotas/rate-limit/kv",
            FakeVault.json(200, "{\"data\":{\"path\":\"kv/\",\"block_interval\":300}}"))
        .answer("/v1/kv/a", FakeVault.error(429, "rate limit quota exceeded"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void knownQuotaIsNotMistakenForAPause(boolean mayReadConfig) throws Exception {
    if (!mayReadConfig) {
      deny(CONFIG);
    }
    LogicalApi api = api(RateLimitWait.none());

    QuotaCheck.run(api);

    assertThatThrownBy(() -> api.read("kv/a"))
        .hasMessageContaining("Raise the quota")
        .hasMessageNotContaining("end-pause");
  }

  @Test
  void unreadableQuotaMayBeAPause() throws Exception {
    deny(CONFIG);
    deny(LIST);
    LogicalApi api = api(RateLimitWait.none());

    QuotaCheck.run(api);

    assertThatThrownBy(() -> api.read("kv/a")).hasMessageContaining("end-pause");
  }

  @Test
  void pauseThatBeginsLaterIsStillNamed() throws Exception {
    LogicalApi api = api(new RateLimitWait(Duration.ofMinutes(1), _ -> true, () -> {}));

    QuotaCheck.run(api);

    assertThatThrownBy(() -> api.read("kv/a")).hasMessageContaining("end-pause");
  }

  private void deny(String path) {
    server.answer(path, FakeVault.error(403, "permission denied"));
  }

  private LogicalApi api(RateLimitWait wait) {
    return LogicalApi.of(client.withRateLimitWait(wait), new Secret("token"), "");
  }
}
