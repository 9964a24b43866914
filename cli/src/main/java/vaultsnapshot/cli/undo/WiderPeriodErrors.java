package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * Builds the errors of an {@code undo} whose snapshots span another <em>period</em> than the
 * <em>window</em> between the typed times. Each suggests commands on separate lines.
 *
 * @param optionsToRepeat the typed options that a {@link SuggestedUndo} lacks, such as --confirm
 */
record WiderPeriodErrors(CommandRenderer commandRenderer, List<String> optionsToRepeat) {

  /** Refuses a FROM snapshot that was taken after the start, and so may have part of the damage. */
  InvalidInputException lateSnapshotError(SelectedEnds ends, UndoArguments arguments)
      throws IOException, InterruptedException {
    SelectedSnapshot snapshot = ends.selectedFrom();
    Instant start = ends.startTime().orElseThrow();
    Instant takenAt = snapshot.takenAt().orElseThrow();
    SuggestedUndo undo =
        SuggestedUndo.of(arguments, takenAt.toString(), ends.typedTo(), Exclusions.NONE);

    String advice = "";
    if (!ends.window().isAfterEnd(takenAt)) {
      advice += commandAdvice("If the incident began after that backup", undo, optionsToRepeat);
    }
    Optional<SnapshotHistory.Entry> previous =
        findLastBefore(start, snapshot.history().orElseThrow());
    if (previous.isPresent()) {
      advice +=
          commandAdvice(
              "To start from the previous snapshot, " + previous.get().name(),
              undo.withPeriod(start.minusSeconds(1).toString(), ends.typedTo()),
              optionsToRepeat);
    }
    return new InvalidInputException(
        "The snapshot for your start time may already have part of the incident.\n%s selects %s, but that backup only ran at %s.%s"
            .formatted(start, snapshot.location(), takenAt, advice));
  }

  private static Optional<SnapshotHistory.Entry> findLastBefore(
      Instant time, SnapshotHistory history) throws IOException, InterruptedException {
    OptionalInt position =
        history.positionOf(entry -> entry.time().isBefore(time) && !entry.isPreRestoreBackup());
    return position.isPresent() ? history.nthNewest(position.getAsInt()) : Optional.empty();
  }

  /** Refuses undated changes that may have been made between the FROM snapshot and the start. */
  InvalidInputException startTimeError(Instant start, ReviewableUndo undo) {
    return new InvalidInputException(
        "No snapshot matches your start time.\nYou asked to revert changes from %s, but the last snapshot before that is from %s. Vault doesn't date these changes, so the plan could revert earlier work, such as a rotation or an offboarding: %s.%s"
            .formatted(
                start,
                undo.inputs().snapshots().getFirst().takenAt(),
                listUndatedPaths(undo),
                savePlanAdvice(undo)));
  }

  /** Refuses undated changes that may have been made between the end time and the next snapshot. */
  InvalidInputException endTimeError(SnapshotGap gap, ReviewableUndo undo) {
    String periodEnd =
        gap.nextSnapshot()
            .map(next -> "the next snapshot is from " + next.time())
            .orElse("no snapshot was taken since, so the plan reaches up to now");
    return new InvalidInputException(
        "No snapshot matches your end time.\nYou asked to revert changes up to %s, but %s. Vault doesn't date these changes, so the plan could revert later work: %s.%s"
            .formatted(
                gap.requestedTime(), periodEnd, listUndatedPaths(undo), savePlanAdvice(undo)));
  }

  private String listUndatedPaths(ReviewableUndo undo) {
    List<String> paths =
        undo.planned().undatedPaths().stream().sorted().map(commandRenderer::quotedPath).toList();
    return InputProblems.joinFirstTen(paths, ", ");
  }

  /** The command keeps both typed times, because they date the KV v2 secrets. */
  private String savePlanAdvice(ReviewableUndo undo) {
    ReviewableUndo.Inputs inputs = undo.inputs();
    List<String> options = new ArrayList<>(optionsToRepeat);
    options.addAll(List.of("--out", "plan.json"));
    return commandAdvice(
        "A person must review the plan. To save it",
        SuggestedUndo.of(
            undo.arguments(), inputs.suggestedFrom(), inputs.suggestedTo(), Exclusions.NONE),
        options);
  }

  private String commandAdvice(String purpose, SuggestedUndo undo, List<String> options) {
    return commandRenderer
        .render(undo.withOptions(options))
        .map(command -> "\n%s, run:%s".formatted(purpose, command))
        .orElse("");
  }
}
