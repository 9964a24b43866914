package vaultsnapshot.recovery.plan;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The start and end of an incident, as given by the user. The two snapshots usually span a longer
 * period.
 *
 * @param start the start time, or empty if the user has chosen the earlier snapshot without a time
 *     of day, for example by its name
 */
public record TimeWindow(Optional<Instant> start, Optional<Instant> end) {
  public static final TimeWindow UNLIMITED = new TimeWindow(Optional.empty(), Optional.empty());

  public boolean isOutside(Instant time) {
    return isBeforeStart(time) || isAfterEnd(time);
  }

  public boolean contains(Instant time) {
    return !isOutside(time);
  }

  public boolean isBeforeStart(Instant time) {
    return start.filter(time::isBefore).isPresent();
  }

  /** The window includes the whole second of its end. */
  public boolean isAfterEnd(Instant time) {
    return end.filter(time.truncatedTo(ChronoUnit.SECONDS)::isAfter).isPresent();
  }
}
