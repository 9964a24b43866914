package vaultsnapshot.recovery.restore.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.AutopilotWatch;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.fakes.SimulatedCluster;

/** All times are simulated. */
final class AutopilotTickGuardTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);

  private final PollTimer timer = new PollTimer(cluster.timer().clock(), cluster::skip);
  private final Instant start = now();
  private final AtomicInteger warnings = new AtomicInteger();
  private NetworkSpeed network = NetworkSpeed.LOCAL;

  @Test
  void slowRequestsAfterTheWaitStillMissTheTick() throws Exception {
    network = new NetworkSpeed(Duration.ofMillis(120), 0, Optional.empty());
    cluster.becomeVault(start, AutopilotWatch.PERIOD);
    AutopilotTickGuard guard = observe();
    Random random = Seed.random();

    for (int i = 0; i < 1_000; i++) {
      cluster.skip(Duration.ofMillis(random.nextInt(60_000)));
      guard.awaitSafeMoment();
      cluster.skip(network.timeForRoundTrips(random.nextInt(4)));
      assertThat(millisFromTickToStop(start)).isBetween(100L, 1_500L);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100, 950, 1_999})
  void autopilotIsNeverStoppedNearATick(int tickMillis) throws Exception {
    Instant tick = start.plusMillis(tickMillis);
    cluster.becomeVault(tick, AutopilotWatch.PERIOD);
    AutopilotTickGuard guard = observe();
    Random random = Seed.random();

    for (int i = 0; i < 1_000; i++) {
      cluster.skip(Duration.ofMillis(random.nextInt(60_000)));
      assertThat(millisOf(guard::awaitSafeMoment)).isLessThanOrEqualTo(700);
      assertThat(millisFromTickToStop(tick)).isBetween(100L, 1_500L);
    }
    assertThat(warnings).hasValue(0);
  }

  @ParameterizedTest
  @CsvSource({"2, 403", "2, 404", "2, 429", "2, 500", "1, 200", "86400, 200"})
  void unobservableTickOnlyGivesAWarning(int periodSeconds, int status) throws Exception {
    cluster.becomeVault(start, Duration.ofSeconds(periodSeconds));
    cluster.refuseAutopilotState(status);

    assertThat(millisOf(observe()::awaitSafeMoment)).isZero();
    assertThat(warnings).hasValue(1);
  }

  @Test
  void otherConfiguredIntervalIsNotAwaited() throws Exception {
    cluster.becomeVault(start, Duration.ofDays(1));
    cluster
        .data()
        .put(
            "sys/config/state/sanitized",
            Json.of("storage", Json.of("raft", Json.of("autopilot_update_interval", "24h"))));

    assertThat(millisOf(this::observe)).isZero();
    assertThat(warnings).hasValue(1);
  }

  @Test
  void openBaoNeedsNoGuard() throws Exception {
    assertThat(millisOf(() -> observe().awaitSafeMoment())).isZero();
    assertThat(warnings).hasValue(0);
  }

  private AutopilotTickGuard observe() throws IOException, InterruptedException {
    return AutopilotTickGuard.observe(
        cluster.session(), cluster.target(), network, warnings::incrementAndGet, timer);
  }

  private long millisFromTickToStop(Instant tick) {
    return (Duration.between(tick, now()).toMillis() + 500) % 2_000;
  }

  private long millisOf(IoRunnable step) throws IOException, InterruptedException {
    Instant before = now();
    step.run();
    return Duration.between(before, now()).toMillis();
  }

  private Instant now() {
    return timer.clock().instant();
  }
}
