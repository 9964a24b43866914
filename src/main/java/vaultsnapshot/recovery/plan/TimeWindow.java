package vaultsnapshot.recovery.plan;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The start and end of an incident, as given by the user. The snapshots usually span a longer
 * period.
 *
 * @param start empty if the user has chosen the snapshot in another way
 */
public record TimeWindow(Optional<Instant> start, Optional<Instant> end) {
  public static final TimeWindow UNLIMITED = new TimeWindow(Optional.empty(), Optional.empty());

  public boolean excludes(Instant time) {
    Instant second = time.truncatedTo(ChronoUnit.SECONDS);
    return start.filter(second::isBefore).isPresent() || end.filter(second::isAfter).isPresent();
  }
}
