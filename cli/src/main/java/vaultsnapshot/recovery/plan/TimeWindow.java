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
    Instant second = time.truncatedTo(ChronoUnit.SECONDS);
    return start.filter(second::isBefore).isPresent() || end.filter(second::isAfter).isPresent();
  }
}
