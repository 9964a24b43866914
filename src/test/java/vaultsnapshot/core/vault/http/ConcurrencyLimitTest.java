package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;

final class ConcurrencyLimitTest {
  private final ConcurrencyLimit limit = new ConcurrencyLimit();

  @ParameterizedTest
  @CsvSource({"40, 500, 32", "1, 500, 8", "40, 500000, 8"})
  void onlySmallRequestsOverASlowLinkGetMoreSlots(int millis, int bytes, int expected)
      throws InterruptedException {
    limit.respondedIn(Duration.ofMillis(millis));
    limit.respondedIn(Duration.ofSeconds(1));

    assertThat(limit.acquire(bytes)).isEqualTo(expected);
  }

  @Test
  void requestsThatAreRejectedTogetherHalveItOnce() throws InterruptedException {
    List.of(limit.acquire(0), limit.acquire(0), limit.acquire(0)).forEach(limit::rateLimited);

    assertThat(limit.current()).isEqualTo(16);
  }

  @Test
  void clientSendsOnlyTwoRequestsAtOnceAfterRepeatedRejections() throws Exception {
    AtomicInteger inFlight = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    try (FakeVault server = FakeVault.start();
        TestVaultClient client = TestVaultClient.of(server.address())) {
      server.answer("/v1/limited", _ -> FakeVault.error(429, "rate limit quota exceeded"));
      server.answer(
          "/v1/slow",
          _ -> {
            most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            Thread.sleep(100);
            inFlight.decrementAndGet();
            return FakeVault.json(200, "{}");
          });
      DataApi api = client.client().data(new Secret("token"), "");
      for (int i = 0; i < 5; i++) {
        api.answerTo("limited");
      }

      ParallelCalls.run(calls -> {
        for (int i = 0; i < 8; i++) {
          calls.add(() -> api.answerTo("slow"));
        }
      });
    }

    assertThat(most).hasValueBetween(1, 2);
  }
}
