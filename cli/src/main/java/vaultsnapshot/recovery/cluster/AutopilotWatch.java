package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.LogicalApi;

/** Times Raft autopilot's health checks (ticks) by polling its state, which only a tick changes. */
public final class AutopilotWatch {
  /**
   * The default time between two autopilot health checks (ticks). Autopilot also reconciles every
   * 10 s, but that coincides with every fifth tick.
   */
  public static final Duration PERIOD = Duration.ofSeconds(2);

  private static final String STATE_PATH = "sys/storage/raft/autopilot/state";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration TOLERANCE = Duration.ofMillis(300);
  private static final Duration TICK_TIMEOUT = PERIOD.plusMillis(500);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  private final LogicalApi api;
  private final LogicalApi retryingApi;
  private final PollTimer timer;

  public AutopilotWatch(VaultSession session, PollTimer timer) {
    // Don't retry a rate-limited poll, because a delayed response says nothing about a tick's time.
    this.api =
        LogicalApi.of(session.withRateLimitWait(RateLimitWait.none()), "")
            .withTimeout(RESPONSE_TIMEOUT);
    this.retryingApi = LogicalApi.of(session, "");
    this.timer = timer;
  }

  /**
   * Watches two consecutive autopilot ticks, which takes 2 to 4 s.
   *
   * @return a time up to 0.1 s after a tick; empty if a request fails, or if the ticks aren't 2 s
   *     apart
   */
  public Optional<Instant> observeTickTime() throws InterruptedException {
    try {
      if (detectsCustomInterval()) {
        return Optional.empty();
      }
      Optional<Instant> firstTick = awaitTick();
      if (firstTick.isEmpty()) {
        return firstTick;
      }
      Instant expectedTick = firstTick.get().plus(PERIOD);
      // Polling can only notice a tick late, so use the earlier of the two estimates for the second
      // tick: the time it was seen, or one period after the first.
      return awaitTick()
          .filter(tick -> Duration.between(expectedTick, tick).abs().compareTo(TOLERANCE) < 0)
          .map(tick -> tick.isBefore(expectedTick) ? tick : expectedTick);
    } catch (IOException pollFailure) {
      readWithRateLimitRetries();
      return Optional.empty();
    }
  }

  /**
   * Waits for a rate limit to end, by a read that the client retries. The fast polling can trigger
   * a quota's {@code block_interval}, which would otherwise fail the caller's next request.
   */
  private void readWithRateLimitRetries() throws InterruptedException {
    try {
      retryingApi.readResponse(STATE_PATH);
    } catch (VaultException _) {
      // Ignore the failure. If Vault is down, the caller's next request reports that.
    }
  }

  /** Returns whether ticks are known not to be 2 s apart, which saves waiting for them. */
  private boolean detectsCustomInterval() throws IOException, InterruptedException {
    return Json.object(api.readOrEmpty("sys/config/state/sanitized"), "storage")
        .flatMap(storage -> Json.object(storage, "raft"))
        .flatMap(raft -> Json.text(raft, "autopilot_update_interval"))
        .filter(interval -> !interval.matches("2s?|2000ms"))
        .isPresent();
  }

  private Optional<Instant> awaitTick() throws IOException, InterruptedException {
    JsonObject serversBefore = readServers();
    if (serversBefore.size() == 1) {
      // On a single node, autopilot's state changes only when the Raft index does. So advance the
      // index with a delete, which leaves no data behind.
      api.delete("cubbyhole/vault-snapshot-tick");
    }
    Instant deadline = timer.clock().instant().plus(TICK_TIMEOUT);
    while (!serversBefore.isEmpty() && timer.clock().instant().isBefore(deadline)) {
      timer.sleeper().sleep(POLL_INTERVAL);
      if (!readServers().equals(serversBefore)) {
        return Optional.of(timer.clock().instant());
      }
    }
    return Optional.empty();
  }

  private JsonObject readServers() throws VaultException, InterruptedException {
    return Json.objectOrEmpty(api.read(STATE_PATH).orElse(Json.of()), "servers");
  }
}
