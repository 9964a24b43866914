package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Builds the errors of an unattended {@code undo} whose snapshots span a wider <em>period</em> than
 * the <em>window</em> between the typed times. Each suggests commands on separate lines.
 *
 * @param ends FROM and TO as typed, and the snapshots that they select
 * @param optionsToRepeat the typed options that a {@link SuggestedUndo} lacks, such as --confirm
 */
record WiderPeriodErrors(
    SelectedEnds ends, CommandRenderer commandRenderer, List<String> optionsToRepeat) {

  /** Refuses a plan that would revert secrets that were written only outside the typed times. */
  InvalidInputException writesOutsideWindowError(ReviewableUndo undo) throws IOException {
    String keepAdvice =
        hasChangesInsideWindow(undo)
            ? commandExcludingOutsideWrites(undo, undo.inputs().suggestedTo())
                .map(command -> "To keep those writes, run:" + command)
                .orElse(
                    "To keep those writes, list the other changes in a file, and pass it to --paths.")
            : "The plan has no other change, so check your times.";
    return new InvalidInputException(
        "The plan would revert %s, so the cluster was not changed.\n%s\nTo revert those writes, start at the snapshot of %s%s"
            .formatted(
                describeWritesOutsideWindow(undo),
                keepAdvice,
                undo.inputs().snapshots().getFirst().takenAt(),
                commandWithSnapshotLocations(undo).map(command -> ":" + command).orElse(".")));
  }

  /**
   * Refuses an end time that no snapshot matches.
   *
   * @param start when the FROM snapshot was taken
   * @param widerUndo the plan up to the next snapshot or the running cluster, if one could be made
   * @param narrowerUndo the plan up to the snapshot before the end time, if one could be made
   */
  InvalidInputException endTimeError(
      Instant start, Optional<ReviewableUndo> widerUndo, Optional<ReviewableUndo> narrowerUndo)
      throws IOException {
    StringBuilder text =
        new StringBuilder("No snapshot matches your end time, so the cluster was not changed.\n")
            .append(explainWiderPeriod(start));
    if (!optionsToRepeat.contains("--dry-run")) {
      text.append(
          " To review these changes first, repeat your command with --dry-run. To keep a change, add --exclude PATH.");
    }
    if (widerUndo.isPresent()) {
      text.append(
          commandAdvice(
              "To revert all of those changes",
              widerUndo.get(),
              endTimeGap().nextSnapshot().map(SnapshotGap.NextSnapshot::name)));
    }
    if (narrowerUndo.isPresent() && hasChangesInsideWindow(narrowerUndo.get())) {
      text.append(
          commandAdvice(
              "If the incident was over by %s, and you want to revert every change from %s until then"
                  .formatted(endTimeGap().snapshotTime(), start),
              narrowerUndo.get(),
              endSnapshotLocation(narrowerUndo.get())));
    }
    return new InvalidInputException(text.toString());
  }

  private SnapshotGap endTimeGap() {
    return ends.endTimeGap().orElseThrow();
  }

  private String explainWiderPeriod(Instant fromSnapshotTime) {
    SnapshotGap gap = endTimeGap();
    String requestSentence =
        TimeConverter.parseDateTime(ends.typedFrom())
            .map(from ->
                "You asked to revert changes from %s to %s.".formatted(from, gap.requestedTime()))
            .orElse("You asked to revert changes up to %s.".formatted(gap.requestedTime()));
    return gap.nextSnapshot()
        .map(next ->
            "%s 'undo' can only compare snapshots, and the nearest ones cover a longer period: %s to %s. Every change between them would be reverted, including intended ones."
                .formatted(requestSentence, fromSnapshotTime, next.time()))
        .orElse(
            "%s There is no snapshot at or after that end time, so 'undo' can't stop there. Every change from %s until now would be reverted, including work done after the incident."
                .formatted(requestSentence, fromSnapshotTime));
  }

  /**
   * Returns a sentence with a command that won't be refused for writes outside the window. It
   * excludes those writes, or else names the snapshots by their locations, and so has no window.
   */
  private String commandAdvice(String purpose, ReviewableUndo undo, Optional<String> to)
      throws IOException {
    Optional<String> excludingCommand = commandExcludingOutsideWrites(undo, to);
    String outsideWritesClause =
        undo.plan().pathsWrittenOutsideWindow().isEmpty()
            ? ""
            : (excludingCommand.isPresent() ? ", except " : ", including ")
                + describeWritesOutsideWindow(undo);
    return excludingCommand
        .or(() -> commandWithSnapshotLocations(undo))
        .map(command -> "\n%s%s, run:%s".formatted(purpose, outsideWritesClause, command))
        .orElse("");
  }

  /**
   * Returns the command with an {@code --exclude} for each write outside the window. Returns empty
   * if that option can't select those writes, or no other change would be left.
   */
  private Optional<String> commandExcludingOutsideWrites(ReviewableUndo undo, Optional<String> to)
      throws IOException {
    Set<FullPath> outsidePaths = undo.plan().pathsWrittenOutsideWindow();
    if (!outsidePaths.isEmpty()) {
      boolean leavesChanges = hasChangesInsideWindow(undo);
      if (!leavesChanges || !undo.planned().canExcludeExactly(outsidePaths)) {
        return Optional.empty();
      }
    }
    return render(undo, undo.inputs().suggestedFrom(), to, outsidePaths);
  }

  private Optional<String> commandWithSnapshotLocations(ReviewableUndo undo) {
    return render(undo, ends.selectedFrom().location(), endSnapshotLocation(undo), Set.of());
  }

  /**
   * Returns the command after a line break, or empty if a path can't be written as an argument. An
   * empty {@code to} means the running cluster.
   */
  private Optional<String> render(
      ReviewableUndo undo, String from, Optional<String> to, Set<FullPath> excludedPaths) {
    return commandRenderer.render(
        SuggestedUndo.of(undo.arguments(), from, to, Exclusions.of(excludedPaths, Set.of()))
            .withOptions(optionsToRepeat));
  }

  private static Optional<String> endSnapshotLocation(ReviewableUndo undo) {
    return undo.inputs().snapshots().stream()
        .skip(1) // The first is the FROM snapshot.
        .map(PlanReport.Snapshot::location)
        .findFirst();
  }

  private static boolean hasChangesInsideWindow(ReviewableUndo undo) {
    return undo.plan().changes().stream()
        .anyMatch(change -> !change.writeTimes().areAllOutsideWindow());
  }

  private String describeWritesOutsideWindow(ReviewableUndo undo) {
    List<String> secrets =
        undo.plan().changes().stream()
            .filter(change -> change.writeTimes().areAllOutsideWindow())
            .map(this::describeWithWriteTimes)
            .toList();
    return "%s that %s only written outside your times (%s)"
        .formatted(
            Amounts.pluralize(secrets.size(), "secret"),
            secrets.size() == 1 ? "was" : "were",
            InputProblems.joinFirstTen(secrets, "; "));
  }

  private String describeWithWriteTimes(PlannedChange change) {
    List<String> writeTimes =
        change.writeTimes().instants().stream()
            .sorted()
            .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
            .distinct()
            .toList();
    return commandRenderer.quotedPath(change.path())
        + " at "
        + InputProblems.joinFirstTen(writeTimes, ", ");
  }
}
