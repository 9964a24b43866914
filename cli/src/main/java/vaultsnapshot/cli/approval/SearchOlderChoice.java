package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.RelativeTimeConverter;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.TimeConverter;

/**
 * The menu choice {@code [o]lder}, which searches older snapshots.
 *
 * @param history the snapshots that {@code o TIME} can select, including those newer than the
 *     plan's snapshot
 * @param olderSnapshots the snapshots that {@code o} without a time searches
 */
public record SearchOlderChoice(
    CommandContext context, SnapshotHistory history, Optional<OlderSnapshots> olderSnapshots) {

  /** Returns nothing if the history has no other snapshot. */
  public Optional<Choice> choice() throws IOException, InterruptedException {
    Optional<SnapshotHistory.Entry> secondNewest = history.nthNewest(/* position= */ 1);
    return secondNewest.map(_ -> new Choice("[o]lder (or o 6h)", "o|older", this::choose));
  }

  private Optional<Answer> choose(String typedTime) throws IOException, InterruptedException {
    boolean hasTime = !typedTime.isEmpty();
    Optional<Instant> time = parsePastTime(typedTime);
    if (hasTime && time.isEmpty()) {
      // Don't print the answer, because the user may have pasted an unseal key.
      context.warn(
          "Type o alone, or followed by a time in the past: " + TimeConverter.FORMATS_HELP);
      return Optional.empty();
    }
    Optional<OlderSnapshots> chosen =
        hasTime ? OlderSnapshots.upTo(context, history, time.orElseThrow()) : olderSnapshots;
    if (chosen.isEmpty()) {
      context.warn(
          hasTime
              ? "No snapshot is that old. The oldest is from %s."
                  .formatted(history.entriesSince(Instant.MIN).getLast().time())
              : "No older snapshot is left to search. To return to a newer one, add its time, as in o 2h.");
    }
    return chosen.map(snapshots -> new Answer.SearchOlder(snapshots, hasTime));
  }

  /** A date without a time means the end of that day. */
  private Optional<Instant> parsePastTime(String time) {
    try {
      return TimeConverter.parseDateTimeOrDayEnd(
          new RelativeTimeConverter(context.clock()).convert(time));
    } catch (TypeConversionException timeInFuture) {
      return Optional.empty();
    }
  }
}
