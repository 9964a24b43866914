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
  private static final Duration STEP = Duration.ofMillis(100);

  private ServerClock() {}

  /**
   * Estimates the server's clock with one request. The node reports whole seconds, so this can be
   * half a second off.
   */
  public static PollingClock estimate(VaultSession cluster, PollingClock local)
      throws VaultException, InterruptedException {
    return offsetTo(local, read(cluster, local).plusMillis(500));
  }

  /** Measures the server's clock more precisely, by polling until the reported second changes. */
  public static PollingClock measure(VaultSession cluster, PollingClock local)
      throws VaultException, InterruptedException {
    Instant first = read(cluster, local);
    Instant limit = local.clock().instant().plusSeconds(2);
    Instant shown = first;
    while (shown.equals(first) && local.clock().instant().isBefore(limit)) {
      local.sleeper().sleep(STEP);
      shown = read(cluster, local);
    }
    return offsetTo(local, shown);
  }

  private static Instant read(VaultSession cluster, PollingClock local)
      throws VaultException, InterruptedException {
    return new StatusApi(cluster.withTimeout(RESPONSE_TIMEOUT))
        .readServerTime()
        .orElseGet(local.clock()::instant);
  }

  private static PollingClock offsetTo(PollingClock local, Instant now) {
    Duration ahead = Duration.between(local.clock().instant(), now);
    return new PollingClock(InstantSource.offset(local.clock(), ahead), local.sleeper());
  }
}
