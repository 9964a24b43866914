package vaultsnapshot.recovery.cluster;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.StatusApi;

/** The active node's clock, by which leases expire. This machine's clock can differ from it. */
public final class ServerClock {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  private ServerClock() {}

  /** Sends one request. The node reports whole seconds, so this can be half a second off. */
  public static PollTimer estimate(VaultSession session, PollTimer local)
      throws VaultException, InterruptedException {
    Instant serverTime =
        new StatusApi(session.withTimeout(RESPONSE_TIMEOUT))
            .readServerTime()
            .orElseGet(local.clock()::instant);
    Duration offset = Duration.between(local.clock().instant(), serverTime.plusMillis(500));
    return new PollTimer(InstantSource.offset(local.clock(), offset), local.sleeper());
  }
}
