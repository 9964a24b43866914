package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.recovery.snapshot.leases.Leases;

/**
 * When the tokens and leases of a fresh snapshot expire, unless clients renew them. Each expiry
 * writes to storage, which can abort a pause. Times beyond {@link #HORIZON} look free of expiries.
 */
public final class LeaseExpiries {
  /** To bound memory use, expiries are tracked only this far ahead, and in whole seconds. */
  private static final Duration HORIZON = Duration.ofHours(2);

  /** How long after an expiry the server may write, given rounding and the revocation itself. */
  private static final Duration REVOCATION_TIME = Duration.ofSeconds(2);

  private final Instant takenAt;
  private final NavigableSet<Instant> expiryTimes = new TreeSet<>();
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
    // Ignore leases that expired well before the snapshot: Vault has failed to revoke them, and
    // retries only occasionally.
    if (lease.expiresBy(takenAt.plus(HORIZON))
        && !lease.expiresBy(takenAt.minus(REVOCATION_TIME))) {
      Instant expirySecond = lease.expiresAt().orElseThrow().truncatedTo(ChronoUnit.SECONDS);
      expiryTimes.add(expirySecond);
      if (lease.isRenewable() && !lease.expiresBy(takenAt)) {
        renewableBySecond
            .computeIfAbsent(expirySecond, _ -> new TreeMap<>())
            .merge(lease.pathAndRole(), 1L, Long::sum);
      }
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

  boolean mayCauseWriteBetween(Instant from, Instant to) {
    return !expiryTimes.subSet(from.minus(REVOCATION_TIME), to).isEmpty();
  }

  Stream<BusyTime> revocationWindows() {
    return expiryTimes.stream().map(time -> new BusyTime(time, time.plus(REVOCATION_TIME)));
  }
}
