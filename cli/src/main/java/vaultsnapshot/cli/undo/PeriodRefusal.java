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
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.selection.UncoveredTime;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Words the refusals of an unattended {@code undo} whose snapshots cover more than the typed times,
 * with the commands to run instead.
 *
 * @param options the typed options that a {@link SuggestedUndo} lacks, such as {@code --confirm}
 */
record PeriodRefusal(UndoTimes times, CommandRenderer commands, List<String> options) {

  /** Refuses a plan that would revert secrets that were written only outside the typed times. */
  InvalidInputException ofWritesOutside(PreparedUndo refused) throws IOException {
    String keep =
        hasChangesInside(refused)
            ? keeping(refused, refused.inputs().to())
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
                betweenSnapshots(refused).map(":"::concat).orElse(".")));
  }

  /**
   * Refuses an end time that no snapshot matches.
   *
   * @param start when the FROM snapshot was taken
   * @param longer the plan up to the next snapshot or the running cluster, if one could be made
   * @param shorter the plan up to the snapshot before the end time, if one could be made
   */
  InvalidInputException ofEndTime(
      Instant start, Optional<PreparedUndo> longer, Optional<PreparedUndo> shorter)
      throws IOException {
    StringBuilder text =
        new StringBuilder("No snapshot matches your end time, so the cluster was not changed.\n")
            .append(longerPeriod(start));
    if (!options.contains("--dry-run")) {
      text.append(
          " To review these changes first, repeat your command with --dry-run. To keep a change, add --exclude PATH.");
    }
    if (longer.isPresent()) {
      text.append(
          offer(
              "To revert all of those changes",
              longer.get(),
              end().next().map(UncoveredTime.Next::name)));
    }
    if (shorter.isPresent() && hasChangesInside(shorter.get())) {
      text.append(
          offer(
              "If the incident was over by %s, and you want to revert every change from %s until then"
                  .formatted(end().snapshotTime(), start),
              shorter.get(),
              lastSnapshot(shorter.get())));
    }
    return new InvalidInputException(text.toString());
  }

  private UncoveredTime end() {
    return times.uncovered().orElseThrow();
  }

  private String longerPeriod(Instant firstTime) {
    UncoveredTime end = end();
    String asked =
        TimeConverter.timeOfDay(times.typedFrom())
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

  /**
   * Returns a sentence with the command for a plan. That command would be refused too if it
   * reverted writes outside the typed times. So it excludes those writes, or else selects the
   * snapshots by their locations.
   */
  private String offer(String purpose, PreparedUndo plan, Optional<String> to) throws IOException {
    Optional<String> keeping = keeping(plan, to);
    String exception =
        plan.plan().writtenOutside().isEmpty()
            ? ""
            : (keeping.isPresent() ? ", except " : ", including ") + writesOutside(plan);
    return keeping
        .or(() -> betweenSnapshots(plan))
        .map(command -> "\n%s%s, run:%s".formatted(purpose, exception, command))
        .orElse("");
  }

  /**
   * Returns the command that keeps the writes outside the typed times, unless {@code --exclude}
   * can't name them, or nothing else would be left.
   */
  private Optional<String> keeping(PreparedUndo plan, Optional<String> to) throws IOException {
    Set<FullPath> outside = plan.plan().writtenOutside();
    return outside.isEmpty() || (hasChangesInside(plan) && plan.planned().canExclude(outside))
        ? render(plan, plan.inputs().from(), to, outside)
        : Optional.empty();
  }

  private Optional<String> betweenSnapshots(PreparedUndo plan) {
    return render(plan, times.first().location(), lastSnapshot(plan), Set.of());
  }

  private Optional<String> render(
      PreparedUndo plan, String from, Optional<String> to, Set<FullPath> excluded) {
    return commands.render(
        SuggestedUndo.of(plan.arguments(), from, to, Exclusions.of(excluded, Set.of()))
            .withOptions(options));
  }

  private static Optional<String> lastSnapshot(PreparedUndo plan) {
    return plan.inputs().snapshots().stream()
        .skip(1)
        .map(PlanReport.Snapshot::location)
        .findFirst();
  }

  private static boolean hasChangesInside(PreparedUndo plan) {
    return plan.plan().changes().stream().anyMatch(change -> !change.writeTimes().areOutside());
  }

  private String writesOutside(PreparedUndo plan) {
    List<String> secrets =
        plan.plan().changes().stream()
            .filter(change -> change.writeTimes().areOutside())
            .map(this::withWriteTimes)
            .toList();
    return "%s that %s only written outside your times (%s)"
        .formatted(
            Amounts.count(secrets.size(), "secret"),
            secrets.size() == 1 ? "was" : "were",
            Problems.firstOf(secrets, "; "));
  }

  private String withWriteTimes(PlannedChange change) {
    List<String> written =
        change.writeTimes().all().stream()
            .sorted()
            .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
            .distinct()
            .toList();
    return commands.path(change.path()) + " at " + Problems.firstOf(written, ", ");
  }
}
