package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.AutopilotTick;
import vaultsnapshot.recovery.cluster.Link;
import vaultsnapshot.recovery.cluster.TargetCluster;

/**
 * Times the last bytes of a restore's upload to avoid autopilot's periodic check (its tick).
 *
 * <p>Vault stops autopilot 0.5 s after it has accepted a snapshot. It can deadlock if that falls
 * between 0.25 s before a tick and 0.05 s after it. OpenBao doesn't.
 */
public final class TickGuard {
  private static final Duration STOP_DELAY = Duration.ofMillis(500);

  /** The network and the server only ever delay the stop, so the margin before a tick is larger. */
  private static final Margins WIDE = new Margins(Duration.ofMillis(600), Duration.ofMillis(100));

  /** Allows only for the 0.1 s by which the observation can be late, and for a short transfer. */
  private static final Margins NARROW = new Margins(Duration.ofMillis(400), Duration.ofMillis(50));

  /**
   * Caps the latency margin, so that each period keeps a window for the last bytes, however slow
   * the link is.
   */
  private static final Duration MAX_LATENCY = Duration.ofMillis(1_200);

  private final Optional<Instant> tick;
  private final Link link;
  private final Polling time;

  private record Margins(Duration before, Duration after) {
    Margins widenedBy(Duration latency) {
      return new Margins(before.plus(Collections.min(List.of(latency, MAX_LATENCY))), after);
    }
  }

  private TickGuard(Optional<Instant> tick, Link link, Polling time) {
    this.link = link;
    this.tick = tick;
    this.time = time;
  }

  /** Observes when autopilot ticks. If it can't, warns, and returns a guard that never waits. */
  public static TickGuard observe(
      VaultSession cluster, TargetCluster target, Link link, Runnable warn, Polling time)
      throws IOException, InterruptedException {
    if (target.openBao()) {
      return new TickGuard(Optional.empty(), link, time);
    }
    Optional<Instant> tick =
        new AutopilotTick(ActiveNodeRoute.forRestore(cluster, target), time).observe();
    if (tick.isEmpty()) {
      warn.run();
    }
    return new TickGuard(tick, link, time);
  }

  /**
   * Waits until it is safe to send the last bytes, at most 0.7 s on a fast link. This leaves time
   * for a few requests before they are sent.
   */
  public void await() throws InterruptedException {
    // Observing the tick and sending the last bytes take two round trips, and a pause's checks
    // three.
    Duration delay = delay(WIDE.widenedBy(link.roundTrips(5)));
    if (delay.isPositive()) {
      time.sleeper().sleep(delay);
    }
  }

  /**
   * Like {@link #await}, but the last bytes must follow at once. Doesn't wait at all if the limit
   * is too short, because a part of the delay would only move the stop closer to the tick.
   */
  public void awaitWithin(Duration limit) throws InterruptedException {
    Duration delay = delay(NARROW.widenedBy(link.roundTrips(2)));
    if (delay.isPositive() && delay.compareTo(limit) <= 0) {
      time.sleeper().sleep(delay);
    }
  }

  /**
   * Returns how long to wait until autopilot's stop would fall outside the margins around a tick.
   * It is negative if no wait is needed.
   */
  private Duration delay(Margins margins) {
    if (tick.isEmpty()) {
      return Duration.ZERO;
    }
    Instant stop = time.clock().instant().plus(STOP_DELAY);
    long sinceMargin = Duration.between(tick.get().minus(margins.before()), stop).toMillis();
    return margins
        .before()
        .plus(margins.after())
        .minusMillis(Math.floorMod(sinceMargin, AutopilotTick.PERIOD.toMillis()));
  }
}
