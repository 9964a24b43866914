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
  public static PollingClock estimate(VaultSession cluster, PollingClock localClock)
      throws VaultException, InterruptedException {
    return clockSetTo(localClock, readServerTime(cluster, localClock).plusMillis(500));
  }

  /** Measures the server's clock more precisely, by polling until the reported second changes. */
  public static PollingClock measure(VaultSession cluster, PollingClock localClock)
      throws VaultException, InterruptedException {
    Instant firstServerTime = readServerTime(cluster, localClock);
    Instant deadline = localClock.clock().instant().plusSeconds(2);
    Instant serverTime = firstServerTime;
    while (serverTime.equals(firstServerTime) && localClock.clock().instant().isBefore(deadline)) {
      localClock.sleeper().sleep(POLL_INTERVAL);
      serverTime = readServerTime(cluster, localClock);
    }
    return clockSetTo(localClock, serverTime);
  }

  private static Instant readServerTime(VaultSession cluster, PollingClock localClock)
      throws VaultException, InterruptedException {
    return new StatusApi(cluster.withTimeout(RESPONSE_TIMEOUT))
        .readServerTime()
        .orElseGet(localClock.clock()::instant);
  }

  private static PollingClock clockSetTo(PollingClock localClock, Instant serverTime) {
    Duration offset = Duration.between(localClock.clock().instant(), serverTime);
    return new PollingClock(InstantSource.offset(localClock.clock(), offset), localClock.sleeper());
  }
}
