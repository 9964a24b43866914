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
 * Words the refusals of an unattended {@code undo} whose snapshots cover more than the typed times,
 * with the commands to run instead.
 *
 * @param options the typed options that a {@link SuggestedUndo} lacks, such as {@code --confirm}
 */
record PeriodRefusal(UndoTimes times, CommandRenderer commands, List<String> options) {

  /** Refuses a plan that would revert secrets that were written only outside the typed times. */
  InvalidInputException ofWritesOutside(ReviewableUndo refused) throws IOException {
    String keep =
        hasChangesInside(refused)
            ? commandExcludingOutsideWrites(refused, refused.inputs().to())
                .map("To keep those writes, run:"::concat)
                .orElse(
                    "To keep those writes, list the other changes in a file, and pass it to --paths.")
            : "The plan has no other change, so check your times.";
    return new InvalidInputException(
        "The plan would revert %s, so the cluster was not changed.\n%s\nTo revert those writes, start at the snapshot of %s%s"
            .formatted(
                writesOutside(refused),
                keep,
                refused.inputs().snapshots().getFirst().takenAt(),
                commandWithSnapshotLocations(refused).map(":"::concat).orElse(".")));
  }

  /**
   * Refuses an end time that no snapshot matches.
   *
   * @param start when the FROM snapshot was taken
   * @param longer the plan up to the next snapshot or the running cluster, if one could be made
   * @param shorter the plan up to the snapshot before the end time, if one could be made
   */
  InvalidInputException ofEndTime(
      Instant start, Optional<ReviewableUndo> longer, Optional<ReviewableUndo> shorter)
      throws IOException {
    StringBuilder text =
        new StringBuilder("No snapshot matches your end time, so the cluster was not changed.\n")
            .append(explainLongerPeriod(start));
    if (!options.contains("--dry-run")) {
      text.append(
          " To review these changes first, repeat your command with --dry-run. To keep a change, add --exclude PATH.");
    }
    if (longer.isPresent()) {
      text.append(
          offer(
              "To revert all of those changes",
              longer.get(),
              end().next().map(SnapshotGap.Next::name)));
    }
    if (shorter.isPresent() && hasChangesInside(shorter.get())) {
      text.append(
          offer(
              "If the incident was over by %s, and you want to revert every change from %s until then"
                  .formatted(end().snapshotTime(), start),
              shorter.get(),
              toLocation(shorter.get())));
    }
    return new InvalidInputException(text.toString());
  }

  private SnapshotGap end() {
    return times.endTimeGap().orElseThrow();
  }

  private String explainLongerPeriod(Instant firstTime) {
    SnapshotGap end = end();
    String asked =
        TimeConverter.parseDateTime(times.typedFrom())
            .map(start ->
                "You asked to revert changes from %s to %s.".formatted(start, end.requestedTime()))
            .orElse("You asked to revert changes up to %s.".formatted(end.requestedTime()));
    return end.next()
        .map(next ->
            "%s 'undo' can only compare snapshots, and the nearest ones cover a longer period: %s to %s. Every change between them would be reverted, including intended ones."
                .formatted(asked, firstTime, next.time()))
        .orElse(
            "%s There is no snapshot at or after that end time, so 'undo' can't stop there. Every change from %s until now would be reverted, including work done after the incident."
                .formatted(asked, firstTime));
  }

  /**
   * Returns a sentence with the command for a plan. That command would be refused too if it
   * reverted writes outside the typed times. So it excludes those writes, or else selects the
   * snapshots by their locations.
   */
  private String offer(String purpose, ReviewableUndo plan, Optional<String> to)
      throws IOException {
    Optional<String> keeping = commandExcludingOutsideWrites(plan, to);
    String exception =
        plan.plan().pathsWrittenOutsideWindow().isEmpty()
            ? ""
            : (keeping.isPresent() ? ", except " : ", including ") + writesOutside(plan);
    return keeping
        .or(() -> commandWithSnapshotLocations(plan))
        .map(command -> "\n%s%s, run:%s".formatted(purpose, exception, command))
        .orElse("");
  }

  /**
   * Returns the command that keeps the writes outside the typed times, unless {@code --exclude}
   * can't name them, or nothing else would be left.
   */
  private Optional<String> commandExcludingOutsideWrites(ReviewableUndo plan, Optional<String> to)
      throws IOException {
    Set<FullPath> outside = plan.plan().pathsWrittenOutsideWindow();
    return outside.isEmpty() || (hasChangesInside(plan) && plan.plannedRun().canExclude(outside))
        ? render(plan, plan.inputs().from(), to, outside)
        : Optional.empty();
  }

  private Optional<String> commandWithSnapshotLocations(ReviewableUndo plan) {
    return render(plan, times.fromSnapshot().location(), toLocation(plan), Set.of());
  }

  private Optional<String> render(
      ReviewableUndo plan, String from, Optional<String> to, Set<FullPath> excluded) {
    return commands.render(
        SuggestedUndo.of(plan.arguments(), from, to, Exclusions.of(excluded, Set.of()))
            .withOptions(options));
  }

  private static Optional<String> toLocation(ReviewableUndo plan) {
    return plan.inputs().snapshots().stream()
        .skip(1)
        .map(PlanReport.Snapshot::location)
        .findFirst();
  }

  private static boolean hasChangesInside(ReviewableUndo plan) {
    return plan.plan().changes().stream()
        .anyMatch(change -> !change.writeTimes().areOutsideWindow());
  }

  private String writesOutside(ReviewableUndo plan) {
    List<String> secrets =
        plan.plan().changes().stream()
            .filter(change -> change.writeTimes().areOutsideWindow())
            .map(this::withWriteTimes)
            .toList();
    return "%s that %s only written outside your times (%s)"
        .formatted(
            Amounts.count(secrets.size(), "secret"),
            secrets.size() == 1 ? "was" : "were",
            InputProblems.joinFirstTen(secrets, "; "));
  }

  private String withWriteTimes(PlannedChange change) {
    List<String> written =
        change.writeTimes().all().stream()
            .sorted()
            .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
            .distinct()
            .toList();
    return commands.path(change.path()) + " at " + InputProblems.joinFirstTen(written, ", ");
  }
}
