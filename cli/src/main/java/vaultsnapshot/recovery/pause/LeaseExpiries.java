package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.recovery.snapshot.leases.Leases;

/**
 * When the tokens and leases of a fresh snapshot expire, unless clients renew them, which they
 * can't in a pause. Times beyond {@link #HORIZON} look free of expiries.
 */
public final class LeaseExpiries {
  /** To bound memory use, expiries are tracked only this far ahead, and in whole seconds. */
  private static final Duration HORIZON = Duration.ofHours(2);

  private final Instant takenAt;
  private final NavigableMap<Instant, Map<String, Long>> renewableBySecond = new TreeMap<>();
  private boolean wereAllReadable = true;

  LeaseExpiries(Instant takenAt) {
    this.takenAt = takenAt;
  }

  static LeaseExpiries of(UnsealedSnapshot snapshot) throws IOException {
    LeaseExpiries expiries = new LeaseExpiries(snapshot.takenAt());
    try {
      Leases.forEach(snapshot, expiries::addIfWithinHorizon);
    } catch (ExplainedException unreadable) {
      // An unreadable lease only makes the forecast incomplete. It doesn't need to stop the pause,
      // which copies lease records unchanged.
      expiries.wereAllReadable = false;
    }
    return expiries;
  }

  void addIfWithinHorizon(Lease lease) {
    if (lease.isRenewable()
        && lease.expiresBy(takenAt.plus(HORIZON))
        && !lease.expiresBy(takenAt)) {
      Instant expirySecond = lease.expiresAt().orElseThrow().truncatedTo(ChronoUnit.SECONDS);
      renewableBySecond
          .computeIfAbsent(expirySecond, _ -> new TreeMap<>())
          .merge(lease.pathAndRole(), 1L, Long::sum);
    }
  }

  public boolean wereAllReadable() {
    return wereAllReadable;
  }

  /**
   * Counts, by role, the renewable leases that expire within the given time after the snapshot.
   * This estimates how many leases a pause of that length would keep clients from renewing.
   */
  public Map<String, Long> countRenewableWithin(Duration pauseLength) {
    Map<String, Long> countsByRole = new TreeMap<>();
    Instant end = takenAt.plus(pauseLength);
    for (Map<String, Long> counts : renewableBySecond.headMap(end).values()) {
      counts.forEach((role, count) -> countsByRole.merge(role, count, Long::sum));
    }
    return countsByRole;
  }
}
