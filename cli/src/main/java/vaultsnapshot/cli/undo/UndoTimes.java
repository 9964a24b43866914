package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;

/**
 * The start and end of an undo: the arguments FROM and TO as the user typed them, and the snapshots
 * that they select.
 *
 * @param toSnapshot the snapshot that TO selects; empty for the running cluster
 * @param endTimeGap the gap between that snapshot and the typed end time, if the end time is later.
 *     The snapshot then may not show the incident
 */
record UndoTimes(
    String typedFrom,
    SelectedSnapshot fromSnapshot,
    Optional<String> typedTo,
    Optional<SelectedSnapshot> toSnapshot,
    Optional<SnapshotGap> endTimeGap) {

  /** Validates FROM and TO, so that a mistake is reported before the user enters any unseal key. */
  static UndoTimes of(
      CommandContext context,
      String typedFrom,
      SelectedSnapshot fromSnapshot,
      Optional<String> typedTo,
      Optional<SelectedSnapshot> toSnapshot)
      throws IOException, InterruptedException {
    Optional<SnapshotGap> gap =
        toSnapshot.isEmpty()
            ? Optional.empty()
            : SnapshotGap.of(typedTo.orElseThrow(), toSnapshot.get());
    Optional<Instant> start = TimeConverter.parseDateTime(typedFrom);
    if (start.isPresent()
        && gap.filter(endGap -> endGap.requestedTime().isBefore(start.get())).isPresent()) {
      throw new InvalidInputException(
          "Invalid arguments", "FROM is later than TO. Specify the time before the incident first");
    }
    UndoTimes times = new UndoTimes(typedFrom, fromSnapshot, typedTo, toSnapshot, gap);
    // With a gap, the period ends at a later snapshot, so TO may select the same one as FROM.
    if (gap.isEmpty() && times.selectsSameSnapshot()) {
      throw new InvalidInputException(
          "Invalid arguments",
          "FROM and TO select the same snapshot, %s, so nothing differs. Specify one snapshot from before the incident and one from after it. 'vault-snapshot list%s' shows them"
              .formatted(
                  Printable.escapeLine(fromSnapshot.location()),
                  context.historyOption().optionToSuggest()));
    }
    return times;
  }

  boolean selectsSameSnapshot() {
    return toSnapshot.map(SelectedSnapshot::location).equals(Optional.of(fromSnapshot.location()));
  }
}
