package vaultsnapshot.recovery.pause;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A period in which the server may write without a client request, as for a lease expiry or a
 * rotation.
 */
record BusyTime(Instant from, Instant to) {
  /**
   * Returns the start of the first gap between the busy periods that is at least {@code length}
   * long, or empty if no such gap starts between {@code earliest} and {@code latest}.
   */
  static Optional<Instant> firstGap(
      Stream<BusyTime> busyTimes, Duration length, Instant earliest, Instant latest) {
    Instant start = earliest;
    for (BusyTime busy : busyTimes.sorted(Comparator.comparing(BusyTime::from)).toList()) {
      if (busy.from.isBefore(start.plus(length)) && busy.to.isAfter(start)) {
        start = busy.to;
      }
    }
    return Optional.of(start).filter(found -> !found.isAfter(latest));
  }
}
