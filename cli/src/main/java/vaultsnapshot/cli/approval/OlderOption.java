package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.RelativeTime;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.TimeConverter;

/**
 * The menu choice {@code [o]lder}, which searches older snapshots.
 *
 * @param history the snapshots that {@code o TIME} can select, including those newer than the
 *     plan's snapshot
 * @param older the snapshots that {@code o} without a time searches
 */
public record OlderOption(
    CommandContext context, SnapshotHistory history, Optional<OlderSnapshots> older) {

  /** Returns nothing if the history has no other snapshot. */
  public Optional<Choice> choice() throws IOException, InterruptedException {
    return history.get(1).map(_ -> new Choice("[o]lder (or o 6h)", "o|older", this::choose));
  }

  private Optional<Answer> choose(String typed) throws IOException, InterruptedException {
    boolean hasTime = !typed.isEmpty();
    Optional<Instant> time = parse(typed);
    if (hasTime && time.isEmpty()) {
      // Don't print the answer, because the user may have pasted an unseal key.
      context.warn("Type o alone, or followed by a time in the past: " + TimeConverter.FORMS);
      return Optional.empty();
    }
    Optional<OlderSnapshots> chosen =
        hasTime ? OlderSnapshots.upTo(context, history, time.orElseThrow()) : older;
    if (chosen.isEmpty()) {
      context.warn(
          hasTime
              ? "No snapshot is that old. The oldest is from %s."
                  .formatted(history.since(Instant.MIN).getLast().time())
              : "No older snapshot is left to search. To return to a newer one, add its time, as in o 2h.");
    }
    return chosen.map(snapshots -> new Answer.Older(snapshots, hasTime));
  }

  private Optional<Instant> parse(String time) {
    try {
      return TimeConverter.parseUpperBound(new RelativeTime(context.clock()).convert(time));
    } catch (TypeConversionException inTheFuture) {
      return Optional.empty();
    }
  }
}
