package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.SharedCertificates;

final class ParallelismTest {
  /** The server holds each response until the limit is reached, so a lower limit would hang. */
  @ParameterizedTest
  @ValueSource(ints = {1, 8, 64})
  void oneLimitCoversReadsWritesAndDeletions(int limit) throws Exception {
    AtomicInteger inFlight = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    Phaser full = new Phaser(limit);
    try (FakeVault server = FakeVault.start();
        VaultClient client =
            new VaultClient(
                    TestVaultClient.settings(
                        List.of(SharedCertificates.CA.certificate()), List.of(server.address())),
                    Instant.now().plusSeconds(600))
                .withThrottle(new ConcurrencyLimit(limit))) {
      server.answer(
          "/v1/item",
          _ -> {
            most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            full.awaitAdvanceInterruptibly(full.arrive());
            Thread.sleep(100);
            inFlight.decrementAndGet();
            return FakeVault.json(200, "{\"data\": {}}");
          });
      LogicalApi api = LogicalApi.of(client, new Secret("token"), "");

      ParallelCalls.run(
          3 * limit,
          calls -> {
            for (int i = 0; i < limit; i++) {
              calls.add(() -> api.read("item"));
              calls.add(() -> api.write("item", Json.of()));
              calls.add(() -> api.delete("item"));
            }
          });
    }

    assertThat(most).hasValue(limit);
  }
}
