package vaultsnapshot.recovery.cluster;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.StatusApi;

/** The active node's clock, by which leases expire. This machine's clock can differ from it. */
public final class ServerClock {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(100);

  private ServerClock() {}

  /**
   * Estimates the server's clock with one request. The node reports whole seconds, so this can be
   * half a second off.
   */
  public static Polling rough(VaultSession cluster, Polling local)
      throws VaultException, InterruptedException {
    return set(local, read(cluster, local).plusMillis(500));
  }

  /** Measures the server's clock more precisely, by polling until the reported second changes. */
  public static Polling exact(VaultSession cluster, Polling local)
      throws VaultException, InterruptedException {
    Instant first = read(cluster, local);
    Instant limit = local.clock().instant().plusSeconds(2);
    Instant shown = first;
    while (shown.equals(first) && local.clock().instant().isBefore(limit)) {
      local.sleeper().sleep(STEP);
      shown = read(cluster, local);
    }
    return set(local, shown);
  }

  private static Instant read(VaultSession cluster, Polling local)
      throws VaultException, InterruptedException {
    return new StatusApi(cluster.within(ANSWER_LIMIT))
        .serverTime()
        .orElseGet(local.clock()::instant);
  }

  private static Polling set(Polling local, Instant now) {
    Duration ahead = Duration.between(local.clock().instant(), now);
    return new Polling(InstantSource.offset(local.clock(), ahead), local.sleeper());
  }
}
