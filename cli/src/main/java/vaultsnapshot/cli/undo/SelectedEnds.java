package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.TimeWindow;

/**
 * The arguments FROM and TO of an undo, as the user typed them, and the snapshots that they select.
 *
 * @param selectedTo empty for the running cluster
 * @param endTimeGap present if TO is a time after the snapshot that it selects, as when 13:45
 *     selects the one of 13:00. That one may not show the incident, so {@link UndoFlow} ends the
 *     period at the one of 14:00, or at the running cluster if there is none yet
 */
record SelectedEnds(
    String typedFrom,
    SelectedSnapshot selectedFrom,
    Optional<String> typedTo,
    Optional<SelectedSnapshot> selectedTo,
    Optional<SnapshotGap> endTimeGap) {

  /** Validates FROM and TO, so that a mistake is reported before the user enters any unseal key. */
  static SelectedEnds of(
      CommandContext context,
      String typedFrom,
      SelectedSnapshot selectedFrom,
      Optional<String> typedTo,
      Optional<SelectedSnapshot> selectedTo)
      throws IOException, InterruptedException {
    Optional<SnapshotGap> gap =
        selectedTo.isEmpty()
            ? Optional.empty()
            : SnapshotGap.of(typedTo.orElseThrow(), selectedTo.get());
    Optional<Instant> start = TimeConverter.parseDateTime(typedFrom);
    if (start.isPresent()
        && gap.filter(endGap -> endGap.requestedTime().isBefore(start.get())).isPresent()) {
      throw new InvalidInputException(
          "Invalid arguments", "FROM is later than TO. Specify the time before the incident first");
    }
    SelectedEnds ends = new SelectedEnds(typedFrom, selectedFrom, typedTo, selectedTo, gap);
    // With a gap, the period ends at a later snapshot, so TO may select the same one as FROM.
    if (gap.isEmpty() && ends.selectsSameSnapshot()) {
      throw new InvalidInputException(
          "Invalid arguments",
          "FROM and TO select the same snapshot, %s, so nothing differs. Specify one snapshot from before the incident and one from after it. 'vault-snapshot list%s' shows them"
              .formatted(
                  TerminalText.escapeLine(selectedFrom.location()),
                  context.historyOption().commandSuffix()));
    }
    return ends;
  }

  /**
   * Removes each time that identifies its snapshot exactly, because that counts as the snapshot's
   * name. An end that was extended to its whole minute remains.
   */
  TimeWindow withoutSnapshotTimes(TimeWindow window) throws IOException, InterruptedException {
    Optional<Instant> typedEnd = typedTo.flatMap(TimeConverter::parseDateTime);
    boolean startIsName = isTimeOf(selectedFrom, TimeConverter.parseDateTime(typedFrom));
    boolean endIsName =
        selectedTo.isPresent()
            && typedEnd.equals(window.end())
            && isTimeOf(selectedTo.get(), typedEnd);
    return new TimeWindow(
        window.start().filter(_ -> !startIsName), window.end().filter(_ -> !endIsName));
  }

  /** The time in a snapshot's name is earlier than its real time if the backup started late. */
  private static boolean isTimeOf(SelectedSnapshot snapshot, Optional<Instant> time)
      throws IOException, InterruptedException {
    if (time.isEmpty() || snapshot.history().isEmpty()) {
      return false;
    }
    return time.equals(snapshot.takenAt())
        || time.equals(snapshot.history().get().timeOf(snapshot.location()));
  }

  boolean selectsSameSnapshot() {
    return selectedTo.map(SelectedSnapshot::location).equals(Optional.of(selectedFrom.location()));
  }
}
