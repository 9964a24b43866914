package vaultsnapshot.recovery.pause;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** A period in which the server may rotate a password. */
record BusyTime(Instant from, Instant to) {
  /** Finds the first gap that is at least {@code length} long, and starts between the limits. */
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
