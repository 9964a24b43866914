package vaultsnapshot.recovery.pause;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** A time in which the server may write by itself. */
record BusyTime(Instant from, Instant to) {
  /** Returns the first start, from {@code earliest} to {@code latest}, of a free time this long. */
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
