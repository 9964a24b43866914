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
 * @param window the typed times, except for one that names its snapshot
 * @param endTimeGap present if TO is such a time, as when 13:45 selects the snapshot of 13:00. That
 *     one may not show the incident, so {@link UndoFlow} ends the period at the first snapshot
 *     after the window, or at the running cluster if there is none yet
 */
record SelectedEnds(
    String typedFrom,
    SelectedSnapshot selectedFrom,
    Optional<String> typedTo,
    Optional<SelectedSnapshot> selectedTo,
    TimeWindow window,
    Optional<SnapshotGap> endTimeGap) {

  /** Validates FROM and TO, so that a mistake is reported before the user enters any unseal key. */
  static SelectedEnds of(
      CommandContext context,
      PeriodArguments typed,
      SelectedSnapshot selectedFrom,
      Optional<SelectedSnapshot> selectedTo,
      TimeWindow typedWindow)
      throws IOException, InterruptedException {
    Optional<Instant> start = typedWindow.start();
    if (start.isPresent() && typedWindow.isAfterEnd(start.get())) {
      throw new InvalidInputException(
          "Invalid arguments", "FROM is later than TO. Specify the time before the incident first");
    }

    boolean startIsName = isName(typed.from(), start, selectedFrom);
    boolean endIsName =
        selectedTo.isPresent()
            && isName(typed.to().orElseThrow(), typedWindow.end(), selectedTo.get());
    TimeWindow window =
        new TimeWindow(start.filter(_ -> !startIsName), typedWindow.end().filter(_ -> !endIsName));
    Optional<SnapshotGap> gap = Optional.empty();
    if (window.end().isPresent()
        && selectedTo.isPresent()
        && isSelectedByTime(typed.to().orElseThrow(), selectedTo.get())) {
      gap = Optional.of(SnapshotGap.upTo(window.end().get(), selectedTo.get()));
    }

    SelectedEnds ends =
        new SelectedEnds(typed.from(), selectedFrom, typed.to(), selectedTo, window, gap);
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
   * Returns whether an argument is the time that {@code list} prints for the snapshot. An end that
   * the window extends to its whole minute isn't.
   */
  private static boolean isName(String argument, Optional<Instant> bound, SelectedSnapshot snapshot)
      throws InterruptedException {
    return isSelectedByTime(argument, snapshot)
        && bound.equals(TimeConverter.parseDateTime(argument))
        && bound.equals(snapshot.takenAt());
  }

  /** A saved plan keeps its window, but names its snapshots. */
  private static boolean isSelectedByTime(String argument, SelectedSnapshot snapshot) {
    return TimeConverter.parseDateTime(argument).isPresent() && snapshot.history().isPresent();
  }

  /** Returns FROM if it is a time, and not the exact time of its snapshot. */
  Optional<Instant> startTime() {
    return window.start().filter(_ -> isSelectedByTime(typedFrom, selectedFrom));
  }

  /** The time in a snapshot's name selects it, although the backup may have run a little later. */
  boolean startsBeforeItsSnapshot() throws InterruptedException {
    return startTime().isPresent()
        && selectedFrom.takenAt().filter(startTime().get()::isBefore).isPresent();
  }

  boolean selectsSameSnapshot() {
    return selectedTo.map(SelectedSnapshot::location).equals(Optional.of(selectedFrom.location()));
  }
}
