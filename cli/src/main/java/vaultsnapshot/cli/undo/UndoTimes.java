package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.selection.UncoveredTime;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;

/**
 * The start and end of an undo: the arguments FROM and TO as the user typed them, and the snapshots
 * that they select.
 *
 * @param second the snapshot that TO selects; empty for the running cluster
 * @param uncovered the gap between that snapshot and the typed end time, if the end time is later.
 *     The snapshot then may not show the incident
 */
record UndoTimes(
    String typedFrom,
    SelectedSnapshot first,
    Optional<String> typedTo,
    Optional<SelectedSnapshot> second,
    Optional<UncoveredTime> uncovered) {

  /** Validates FROM and TO, so that a mistake is reported before the user enters any unseal key. */
  static UndoTimes of(
      CommandContext context,
      String typedFrom,
      SelectedSnapshot first,
      Optional<String> typedTo,
      Optional<SelectedSnapshot> second)
      throws IOException, InterruptedException {
    Optional<UncoveredTime> uncovered =
        second.isEmpty() ? Optional.empty() : UncoveredTime.of(typedTo.orElseThrow(), second.get());
    Optional<Instant> start = TimeConverter.timeOfDay(typedFrom);
    if (start.isPresent()
        && uncovered.filter(end -> end.asked().isBefore(start.get())).isPresent()) {
      throw new InvalidInputException(
          "Invalid arguments", "FROM is later than TO. Specify the time before the incident first");
    }
    UndoTimes times = new UndoTimes(typedFrom, first, typedTo, second, uncovered);
    if (uncovered.isEmpty() && times.selectsOneSnapshot()) {
      throw new InvalidInputException(
          "Invalid arguments",
          "FROM and TO select the same snapshot, %s, so nothing differs. Specify one snapshot from before the incident and one from after it. 'vault-snapshot list%s' shows them"
              .formatted(Printable.line(first.location()), context.history().typedOption()));
    }
    return times;
  }

  boolean selectsOneSnapshot() {
    return second.map(SelectedSnapshot::location).equals(Optional.of(first.location()));
  }
}
