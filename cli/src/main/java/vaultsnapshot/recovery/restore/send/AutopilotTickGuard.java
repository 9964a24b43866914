package vaultsnapshot.recovery.restore.send;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.AutopilotWatch;
import vaultsnapshot.recovery.cluster.NetworkSpeed;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;

/**
 * Times the last bytes of a restore's upload to avoid autopilot's periodic check (its tick).
 *
 * <p>Vault stops autopilot 0.5 s after it has accepted a snapshot. Vault can deadlock if that stop
 * falls between 0.25 s before a tick and 0.05 s after it. OpenBao doesn't have this deadlock. To
 * reproduce it on Vault 2.0.1 within a few restores, set {@code autopilot_update_interval} to 1 ms.
 */
public final class AutopilotTickGuard {
  private static final Duration STOP_DELAY = Duration.ofMillis(500);

  /**
   * Autopilot's stop must not fall within these margins around a tick. The one before the tick is
   * larger, because the network and the server can only delay the stop.
   */
  private static final Duration MARGIN_BEFORE = Duration.ofMillis(600);

  private static final Duration MARGIN_AFTER = Duration.ofMillis(100);

  /** Caps the margin, so that some time remains between two ticks, however slow the network is. */
  private static final Duration MAX_LATENCY = Duration.ofMillis(1_200);

  private final Optional<Instant> observedTick;
  private final NetworkSpeed networkSpeed;
  private final PollTimer timer;

  private AutopilotTickGuard(
      Optional<Instant> observedTick, NetworkSpeed networkSpeed, PollTimer timer) {
    this.networkSpeed = networkSpeed;
    this.observedTick = observedTick;
    this.timer = timer;
  }

  /** Observes a tick. On failure, runs the callback and returns a guard that never waits. */
  public static AutopilotTickGuard observe(
      VaultSession cluster,
      TargetCluster target,
      NetworkSpeed networkSpeed,
      Runnable onFailure,
      PollTimer timer)
      throws IOException, InterruptedException {
    if (target.isOpenBao()) {
      return new AutopilotTickGuard(Optional.empty(), networkSpeed, timer);
    }
    Optional<Instant> observedTick =
        new AutopilotWatch(ActiveNodeRoute.pinForRestore(cluster, target), timer).observeTickTime();
    if (observedTick.isEmpty()) {
      onFailure.run();
    }
    return new AutopilotTickGuard(observedTick, networkSpeed, timer);
  }

  /**
   * Waits until it is safe to send the last bytes, which takes at most 0.7 s on a fast network. The
   * caller can still make one request before it sends them.
   */
  public void awaitSafeMoment() throws InterruptedException {
    // Allow for three round trips: two for observing the tick and sending the last bytes, and one
    // for the check that a pause makes in between.
    Duration latency = Collections.min(List.of(networkSpeed.timeForRoundTrips(3), MAX_LATENCY));
    Duration delay = delayUntilSafe(MARGIN_BEFORE.plus(latency));
    if (delay.isPositive()) {
      timer.sleeper().sleep(delay);
    }
  }

  /** Returns zero or less if autopilot's stop would already fall outside the margins. */
  private Duration delayUntilSafe(Duration marginBefore) {
    if (observedTick.isEmpty()) {
      return Duration.ZERO;
    }
    Instant stopTime = timer.clock().instant().plus(STOP_DELAY);
    long elapsedMillis =
        Duration.between(observedTick.get().minus(marginBefore), stopTime).toMillis();
    Duration unsafeTime = marginBefore.plus(MARGIN_AFTER);
    return unsafeTime.minusMillis(Math.floorMod(elapsedMillis, AutopilotWatch.PERIOD.toMillis()));
  }
}
