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
   * long, or empty if no such gap starts between {@code earliestStart} and {@code latestStart}.
   */
  static Optional<Instant> startOfFirstGap(
      Stream<BusyTime> busyTimes, Duration length, Instant earliestStart, Instant latestStart) {
    Instant start = earliestStart;
    for (BusyTime busyTime : busyTimes.sorted(Comparator.comparing(BusyTime::from)).toList()) {
      if (busyTime.from.isBefore(start.plus(length)) && busyTime.to.isAfter(start)) {
        start = busyTime.to;
      }
    }
    return Optional.of(start).filter(found -> !found.isAfter(latestStart));
  }
}
