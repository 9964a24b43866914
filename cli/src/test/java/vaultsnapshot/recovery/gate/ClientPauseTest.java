package vaultsnapshot.recovery.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.snapshot.ServerVersion;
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
    begin(pause("ann"));
    assertThat(pathsOfUsersQuotas())
        .containsExactly(
            "sys/vault-snapshot-parked/first/1/first/",
            "sys/vault-snapshot-parked/second/0/second/");
    assertThat(cluster.data().keySet()).filteredOn(PauseQuotas::isAddedToBlock).hasSize(2);
    assertThatThrownBy(() -> ClientPause.requireNotPaused(api))
        .hasMessageContainingAll("ann", "1970-01-01T00:00:00Z", "end-pause");

    assertThat(ClientPause.readCurrent(api).orElseThrow().end(api).mayBePaused()).isFalse();

    assertThat(pathsOfUsersQuotas()).containsExactly("first/", "second/");
    assertThat(cluster.data().keySet()).isEqualTo(before.keySet());
    assertThat(cluster.data().get(CONFIG)).isEqualTo(before.get(CONFIG));
  }

  /** The state is literally what version 0.17 stores. */
  @Test
  void pauseThatLoweredTheQuotasIsEnded() throws Exception {
    String state =
        "vault-snapshot pause {'config':{'rate_limit_exempt_paths':['own/path']},'limits':{'first':%s,'second':%s},'by':'ann','since':'1970-01-01T00:00:00Z'}"
            .replace('\'', '"')
            .formatted(before.get(FIRST), before.get(SECOND));
    List<String> exemptPaths = List.of("sys/quotas/", "cubbyhole/vault-snapshot", state);
    cluster.data().put(CONFIG, Json.of("rate_limit_exempt_paths", exemptPaths));
    cluster.data().put(FIRST, PauseQuotas.withLowestRate(before.get(FIRST)));
    cluster.data().put(SECOND, PauseQuotas.withHighestRate(before.get(SECOND)));
    cluster.data().put(ADDED, PauseQuotas.withLowestRate(Json.of()));
    cluster.data().put(ADDED + "-quotas", Json.of("path", "sys/quotas/*", "rate", 1_000_001));

    ClientPause pause = ClientPause.readCurrent(api).orElseThrow();

    assertThat(pause.planEnd(api).steps()).map(UnpausePlan.Step::path).contains(ADDED + "-token");
    assertThat(pause.end(api).mayBePaused()).isFalse();
    assertThat(cluster.data()).isEqualTo(before);
  }

  @Test
  void storedStateCantMakeTheEndDeleteAUsersQuota() throws Exception {
    String state = "vault-snapshot pause " + Json.of("added", List.of("first", "../config"));
    cluster.data().put(CONFIG, Json.of("rate_limit_exempt_paths", List.of(state)));

    ClientPause.readCurrent(api).orElseThrow().end(api);

    assertThat(cluster.data()).containsKeys(FIRST, CONFIG);
  }

  @Test
  void wayOutStaysWhileALateWriteKeepsTheGateClosed() throws Exception {
    ClientPause pause = pause("ann");
    begin(pause);
    // The write of a lowered quota is the last one before the check.
    cluster.data().put(SECOND, PauseQuotas.withLowestRate(before.get(SECOND)));
    cluster.onWrite(
        SECOND,
        quota -> {
          cluster.data().put(PauseQuotas.GATE.getFirst(), Json.of("rate", 1));
          return Optional.of(quota);
        });

    assertThat(pause.end(api).quotasNotReverted()).containsExactly(PauseQuotas.GATE.getFirst());

    assertThat(cluster.data()).containsKey(ADDED + "-open-quotas");
    assertThat(ClientPause.readCurrent(api)).map(ClientPause::startedBy).hasValue("ann");
  }

  @Test
  void vaultWithoutQuotasForSinglePathsGetsNoGate() throws Exception {
    ClientPause pause = pause("ann");
    pause.store(api);
    ServerVersion old = new ServerVersion(false, Optional.empty()).withNumber("1.11.12");

    assertThatThrownBy(
            () -> new PauseGate(api, pause, old, InstantSource.system()).close(List.of(), false))
        .hasMessageContainingAll("Vault 1.11.12", "1.12 or later");

    assertThat(cluster.data().keySet()).isEqualTo(before.keySet());
  }

  @Test
  void pauseOfAnotherCommandStays() throws Exception {
    ClientPause earlier = pause("ann");
    begin(pause("bob"));
    assertThat(earlier.end(api).mayBePaused()).isTrue();
    assertThat(ClientPause.readCurrent(api)).map(ClientPause::startedBy).hasValue("bob");
  }

  /** As Vault 1.5 does. */
  @Test
  void noLimitIsParkedIfTheExemptPathsAreIgnored() {
    cluster.onWrite(CONFIG, _ -> Optional.of(Json.of()));
    assertThatThrownBy(() -> begin(pause("ann")))
        .hasMessageContaining("requires: rate_limit_exempt_paths");
    assertThat(pathsOfUsersQuotas()).containsExactly("first/", "second/");
  }

  @Test
  void limitThatVaultRefusesAsInheritableIsWrittenWithoutThat() throws Exception {
    cluster.onWrite(FIRST, limit -> Optional.of(limit).filter(_ -> !limit.has("inheritable")));
    ClientPause pause = pause("ann");
    begin(pause);
    assertThat(pause.end(api).mayBePaused()).isFalse();
    assertThat(pathsOfUsersQuotas()).containsExactly("first/", "second/");
  }

  @Test
  void limitThatCantBeParkedDoesNotKeepThePause() throws Exception {
    cluster.onWrite(SECOND, _ -> Optional.empty());
    ClientPause pause = pause("ann");
    assertThatThrownBy(() -> begin(pause))
        .hasMessageContaining("Failed to write the rate limit quota " + SECOND);
    assertThat(pause.end(api).mayBePaused()).isFalse();
    assertThat(pathsOfUsersQuotas()).containsExactly("first/", "second/");
  }

  @Test
  void limitThatCantReturnDoesNotKeepTheOthersParked() throws Exception {
    ClientPause pause = pause("ann");
    begin(pause);
    cluster.onWrite(FIRST, _ -> Optional.empty());

    assertThat(pause.end(api).quotasNotReverted()).containsExactly(FIRST);

    assertThat(pathsOfUsersQuotas()).endsWith("second/");
    assertThat(cluster.data().keySet()).noneMatch(PauseQuotas::isAddedByPause);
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
  void gateStaysOpenWithoutAWayOut() throws Exception {
    cluster.onWrite(ADDED + "-open-quotas", _ -> Optional.empty());

    assertThatThrownBy(() -> begin(pause("ann"))).hasMessageContaining(ADDED + "-open-quotas");

    assertThat(cluster.data().keySet()).noneMatch(PauseQuotas::isAddedToBlock);
  }

  @Test
  void quotasThatOthersWriteAreNoticedAndKept() throws Exception {
    ClientPause pause = pause("ann");
    PauseGate gate = begin(pause);
    gate.requireIntact(/* connections= */ 1);
    cluster.data().put(FIRST, Json.of("path", "first/", "rate", 11));
    cluster.data().remove(SECOND);
    cluster.data().get(CONFIG).getAsJsonArray("rate_limit_exempt_paths").add("other/path");

    assertThatThrownBy(() -> gate.requireIntact(/* connections= */ 1))
        .hasMessageContaining("someone else changed the rate limit quotas");
    pause.end(api);

    assertThat(pathsOfUsersQuotas()).containsExactly("first/");
    assertThat(Json.wholeNumber(cluster.data().get(FIRST), "rate")).hasValue(11L);
    assertThat(Json.textList(cluster.data().get(CONFIG), "rate_limit_exempt_paths"))
        .containsExactly("own/path", "other/path");
  }

  @Test
  void batchTokenIsRefused() {
    cluster.data().put("auth/token/lookup-self", Json.of("type", "batch", "ttl", 3_600));
    assertThatThrownBy(() -> PauseTokenCheck.require(cluster.session(), RateLimits.read(api)))
        .hasMessageContainingAll("batch token", "service token");
  }

  @Test
  void rejectedTokenCheckBlamesAPauseOnlyIfThereIsOne() throws Exception {
    RateLimits limits = RateLimits.read(api);
    cluster.rateLimit(".* sys/capabilities-self");
    assertThatThrownBy(() -> PauseTokenCheck.require(cluster.session(), limits))
        .hasMessageContaining("429");

    begin(pause("bob"));
    assertThatThrownBy(() -> PauseTokenCheck.require(cluster.session(), limits))
        .hasMessageContainingAll("Another run is pausing this cluster", "bob");
  }

  private ClientPause pause(String user) throws IOException, InterruptedException {
    return ClientPause.of(RateLimits.read(api), 1, user, Instant.EPOCH);
  }

  private PauseGate begin(ClientPause pause) throws IOException, InterruptedException {
    pause.store(api);
    PauseGate gate = new PauseGate(api, pause, cluster.target().version(), InstantSource.system());
    gate.close(List.of("auth/userpass/"), /* mayLoseWrites= */ false);
    return gate;
  }

  private List<String> pathsOfUsersQuotas() {
    return Stream.of(FIRST, SECOND)
        .filter(cluster.data()::containsKey)
        .map(path -> PauseQuotas.limitedPathOf(cluster.data().get(path)))
        .toList();
  }
}
