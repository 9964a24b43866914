package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.vault.LogicalApi;

final class ClientPauseTest {
  private static final String CONFIG = "sys/quotas/config";
  private static final String FIRST = "sys/quotas/rate-limit/first";
  private static final String SECOND = "sys/quotas/rate-limit/second";
  private static final String ADDED = "sys/quotas/rate-limit/vault-snapshot-pause";

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final LogicalApi api = LogicalApi.of(cluster.session(), "");
  private Map<String, JsonObject> before;

  @BeforeEach
  void addLimits() {
    cluster.data().put(FIRST, Json.of("path", "first/", "rate", 10, "inheritable", true));
    cluster.data().put(SECOND, Json.of("path", "second/", "rate", 20));
    before = Map.copyOf(cluster.data());
  }

  @Test
  void anotherCommandFindsAllThatEndsThePause() throws Exception {
    pause("ann").begin(api);
    assertThat(rates()).containsExactly(0.0001, 0.0001, 0.0001);
    assertThat(Json.wholeNumber(cluster.data().get(ADDED), "block_interval")).hasValue(86_400L);
    assertThatThrownBy(() -> ClientPause.requireNotPaused(api))
        .hasMessageContainingAll("ann", "1970-01-01T00:00:00Z", "end-pause");

    assertThat(ClientPause.readCurrent(api).orElseThrow().end(api).mayBePaused()).isFalse();

    assertThat(cluster.data()).isEqualTo(before);
  }

  @Test
  void pauseOfAnotherCommandStays() throws Exception {
    ClientPause earlier = pause("ann");
    pause("bob").begin(api);
    assertThat(earlier.end(api).mayBePaused()).isTrue();
    assertThat(ClientPause.readCurrent(api)).map(ClientPause::startedBy).hasValue("bob");
  }

  /** As Vault 1.5 does. */
  @Test
  void noLimitIsLoweredIfTheExemptPathsAreIgnored() {
    cluster.onWrite(CONFIG, _ -> Optional.of(Json.of()));
    assertThatThrownBy(() -> pause("ann").begin(api))
        .hasMessageContaining("requires: rate_limit_exempt_paths");
    assertThat(rates()).containsExactly(10.0, 20.0);
  }

  @Test
  void limitThatVaultRefusesAsInheritableIsWrittenWithoutThat() throws Exception {
    cluster.onWrite(FIRST, limit -> Optional.of(limit).filter(_ -> !limit.has("inheritable")));
    ClientPause pause = pause("ann");
    pause.begin(api);
    assertThat(pause.end(api).mayBePaused()).isFalse();
    assertThat(rates()).containsExactly(10.0, 20.0);
  }

  @Test
  void limitThatCantBeLoweredDoesNotKeepThePause() throws Exception {
    cluster.onWrite(SECOND, _ -> Optional.empty());
    ClientPause pause = pause("ann");
    assertThatThrownBy(() -> pause.begin(api))
        .hasMessageContaining("Failed to lower the rate limit quota " + SECOND);
    assertThat(pause.end(api).mayBePaused()).isFalse();
    assertThat(cluster.data()).isEqualTo(before);
  }

  @Test
  void limitThatCantBeRaisedDoesNotKeepTheOthersLow() throws Exception {
    ClientPause pause = pause("ann");
    pause.begin(api);
    cluster.onWrite(FIRST, _ -> Optional.empty());

    assertThat(pause.end(api).quotasNotReverted()).containsExactly(FIRST);

    assertThat(rates()).containsExactly(0.0001, 20.0);
    assertThat(ClientPause.readCurrent(api)).as("for the next try").isPresent();

    api.delete(FIRST);
    assertThat(pause.end(api).mayBePaused()).as("after the suggested deletion").isFalse();
    assertThat(cluster.data().get(CONFIG)).isEqualTo(before.get(CONFIG));
  }

  @Test
  void pauseOfVersion01IsEnded() throws Exception {
    cluster.data().put(ADDED, Json.of("path", "", "rate", 0.0001));
    cluster
        .data()
        .put(
            CONFIG,
            Json.of("rate_limit_exempt_paths", List.of("cubbyhole/vault-snapshot", CONFIG, ADDED)));
    assertThat(PauseState.endLeftoverPause(api).mayBePaused()).isFalse();
    assertThat(cluster.data()).doesNotContainKey(ADDED);
    assertThat(ClientPause.readCurrent(api)).isEmpty();
  }

  @Test
  void serverWithoutLimitsForSinglePathsIsPaused() throws Exception {
    PauseQuotas.UNPAUSE_ENDPOINTS
        .keySet()
        .forEach(path -> cluster.onWrite(path, _ -> Optional.empty()));
    ClientPause pause = pause("ann");

    pause.begin(api);
    pause.requireIntact(api, /* connections= */ 1);

    assertThat(rates()).containsOnly(0.0001);
    assertThat(pause.end(api).mayBePaused()).isFalse();
    assertThat(cluster.data()).isEqualTo(before);
  }

  @Test
  void quotasThatOthersWriteAreNoticedAndKept() throws Exception {
    ClientPause pause = pause("ann");
    pause.begin(api);
    cluster.data().put(FIRST, Json.of("path", "first/", "rate", 11));
    cluster.data().remove(SECOND);
    cluster.data().get(CONFIG).getAsJsonArray("rate_limit_exempt_paths").add("other/path");

    assertThatThrownBy(() -> pause.requireIntact(api, /* connections= */ 1))
        .hasMessageContaining("someone else changed the rate limit quotas");
    pause.end(api);

    assertThat(rates()).containsExactly(11.0);
    assertThat(Json.textList(cluster.data().get(CONFIG), "rate_limit_exempt_paths"))
        .containsExactly("own/path", "other/path");
  }

  @Test
  void batchTokenIsRefused() {
    cluster.data().put("auth/token/lookup-self", Json.of("type", "batch", "ttl", 3_600));
    assertThatThrownBy(
            () -> ClientPause.requireTokenCanPause(cluster.session(), RateLimits.read(api)))
        .hasMessageContainingAll("batch token", "service token");
  }

  @Test
  void rejectedTokenCheckBlamesAPauseOnlyIfThereIsOne() throws Exception {
    RateLimits limits = RateLimits.read(api);
    cluster.rateLimit(".* sys/capabilities-self");
    assertThatThrownBy(() -> ClientPause.requireTokenCanPause(cluster.session(), limits))
        .hasMessageContaining("429");

    pause("bob").begin(api);
    assertThatThrownBy(() -> ClientPause.requireTokenCanPause(cluster.session(), limits))
        .hasMessageContainingAll("Another run is pausing this cluster", "bob");
  }

  private ClientPause pause(String user) throws IOException, InterruptedException {
    return ClientPause.of(RateLimits.read(api), user, Instant.EPOCH);
  }

  private List<Double> rates() {
    return Stream.of(FIRST, SECOND, ADDED)
        .filter(cluster.data()::containsKey)
        .map(path -> cluster.data().get(path).get("rate").getAsDouble())
        .toList();
  }
}
