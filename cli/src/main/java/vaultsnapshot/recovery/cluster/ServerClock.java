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
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private ServerClock() {}

  /** Sends one request. The node reports whole seconds, so this can be half a second off. */
  public static PollTimer estimate(VaultSession session, PollTimer local)
      throws VaultException, InterruptedException {
    return clockSetTo(local, readServerTime(session, local).plusMillis(500));
  }

  /** Measures the server's clock more precisely, by polling until the reported second changes. */
  public static PollTimer measure(VaultSession session, PollTimer local)
      throws VaultException, InterruptedException {
    Instant firstServerTime = readServerTime(session, local);
    Instant deadline = local.clock().instant().plusSeconds(2);
    Instant serverTime = firstServerTime;
    while (serverTime.equals(firstServerTime) && local.clock().instant().isBefore(deadline)) {
      local.sleeper().sleep(POLL_INTERVAL);
      serverTime = readServerTime(session, local);
    }
    return clockSetTo(local, serverTime);
  }

  private static Instant readServerTime(VaultSession session, PollTimer local)
      throws VaultException, InterruptedException {
    return new StatusApi(session.withTimeout(RESPONSE_TIMEOUT))
        .readServerTime()
        .orElseGet(local.clock()::instant);
  }

  private static PollTimer clockSetTo(PollTimer local, Instant serverTime) {
    Duration offset = Duration.between(local.clock().instant(), serverTime);
    return new PollTimer(InstantSource.offset(local.clock(), offset), local.sleeper());
  }
}
