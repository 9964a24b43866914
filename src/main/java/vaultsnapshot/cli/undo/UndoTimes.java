package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.selection.UncoveredTime;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;

/**
 * The two ends of an undo: what the user has typed, and which snapshots that selects.
 *
 * @param second nothing means the running cluster
 * @param uncovered present if the end time lies after that snapshot, which then may not show the
 *     incident
 * @param command the whole command line
 */
record UndoTimes(
    String typedFrom,
    SelectedSnapshot first,
    Optional<String> typedTo,
    Optional<SelectedSnapshot> second,
    Optional<UncoveredTime> uncovered,
    List<String> command) {

  /** Checks the arguments, before the user enters any key. */
  static UndoTimes of(
      String typedFrom,
      SelectedSnapshot first,
      Optional<String> typedTo,
      Optional<SelectedSnapshot> second,
      List<String> command)
      throws IOException, InterruptedException {
    Optional<UncoveredTime> uncovered =
        second.isEmpty() ? Optional.empty() : UncoveredTime.of(typedTo.orElseThrow(), second.get());
    Optional<Instant> start = TimeConverter.timeOfDay(typedFrom);
    if (start.isPresent()
        && uncovered.filter(end -> end.asked().isBefore(start.get())).isPresent()) {
      throw new InvalidInputException(
          "Invalid arguments", "FROM is later than TO. Specify the time before the incident first");
    }
    UndoTimes times = new UndoTimes(typedFrom, first, typedTo, second, uncovered, command);
    if (uncovered.isEmpty() && times.selectsOneSnapshot()) {
      throw new InvalidInputException(
          "Invalid arguments",
          "FROM and TO select the same snapshot, %s, so nothing differs. Specify one snapshot from before the incident and one from after it. 'vault-snapshot list' shows them"
              .formatted(Printable.line(first.location())));
    }
    return times;
  }

  boolean selectsOneSnapshot() {
    return second.map(SelectedSnapshot::location).equals(Optional.of(first.location()));
  }

  /** Says what is reverted if the undo ends at the next snapshot, or at the running cluster. */
  String offer(Instant firstTime) {
    UncoveredTime end = uncovered.orElseThrow();
    String asked =
        TimeConverter.timeOfDay(typedFrom)
            .map(
                start -> "You asked to revert changes from %s to %s.".formatted(start, end.asked()))
            .orElse("You asked to revert changes up to %s.".formatted(end.asked()));
    return end.next()
        .map(next ->
            "%s 'undo' can only compare snapshots, and the nearest ones cover a longer period: %s to %s. Every change between them would be reverted, including intended ones."
                .formatted(asked, firstTime, next.time()))
        .orElse(
            "%s There is no snapshot at or after that end time, so 'undo' can't stop there. Every change from %s until now would be reverted, including work done after the incident."
                .formatted(asked, firstTime));
  }

  /** Returns the commands between which the user must choose. */
  String commands(Instant firstTime) {
    UncoveredTime end = uncovered.orElseThrow();
    String later =
        "To revert all of those changes, run:\n  "
            + commandEndingAt(end.next().map(UncoveredTime.Next::key));
    return selectsOneSnapshot()
        ? later
        : "%s\nIf the incident was over by %s, this command reverts every change from %s until then:\n  %s"
            .formatted(
                later,
                end.snapshotTime(),
                firstTime,
                commandEndingAt(Optional.of(end.snapshotTime().toString())));
  }

  private String commandEndingAt(Optional<String> end) {
    List<String> words = new ArrayList<>(command);
    int index = words.lastIndexOf(typedTo.orElseThrow());
    words.remove(index);
    end.ifPresent(word -> words.add(index, word));
    return words.stream()
        .map(Printable::shellWord)
        .collect(Collectors.joining(" ", CommandContext.program() + " ", ""));
  }
}
