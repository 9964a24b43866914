package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Builds the errors of an {@code undo} whose snapshots span another <em>period</em> than the
 * <em>window</em> between the typed times. Each suggests commands on separate lines.
 *
 * @param ends FROM and TO as typed, and the snapshots that they select
 * @param optionsToRepeat the typed options that a {@link SuggestedUndo} lacks, such as --confirm
 */
record WiderPeriodErrors(
    SelectedEnds ends, CommandRenderer commandRenderer, List<String> optionsToRepeat) {

  /** A value for TO to suggest. {@code purpose} begins the sentence before its command. */
  record End(String purpose, Optional<String> to, boolean needsOutOption) {}

  /** Refuses access changes that may have been made between the FROM snapshot and the start. */
  InvalidInputException startTimeError(SnapshotGap gap, ReviewableUndo undo) {
    List<String> paths =
        undo.plan().changes().stream()
            .filter(change -> change.accessChange().isPresent())
            .map(change -> commandRenderer.quotedPath(change.path()))
            .toList();
    End end =
        new End(
            "A person must review the plan. To save it",
            undo.inputs().suggestedTo(),
            /* needsOutOption= */ true);
    return new InvalidInputException(
        "No snapshot matches your start time.\nYou asked to revert changes from %s, but the last snapshot before that is from %s. Vault doesn't date these access changes, so the plan could revert intended ones, such as an offboarding: %s.%s"
            .formatted(
                gap.requestedTime(),
                gap.snapshotTime(),
                InputProblems.joinFirstTen(paths, ", "),
                commandAdvice(end, undo.arguments(), undo.inputs().suggestedFrom())));
  }

  /** Refuses an end time without seconds, if writes continued after that minute's snapshot. */
  InvalidInputException ambiguousEndError(
      Instant snapshotTime,
      Instant writeTime,
      UndoArguments arguments,
      String from,
      List<End> choices) {
    return new InvalidInputException(
        "Your end time is ambiguous.\nIt selects the snapshot of %s, which lacks a KV secret's change at %s, in the same minute.%s"
            .formatted(
                snapshotTime,
                writeTime.truncatedTo(ChronoUnit.SECONDS),
                choices.stream()
                    .map(end -> commandAdvice(end, arguments, from))
                    .collect(Collectors.joining())));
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
        new StringBuilder("No snapshot matches your end time.\n").append(explainWiderPeriod(start));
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
    if (narrowerUndo.isPresent() && !narrowerUndo.get().plan().changes().isEmpty()) {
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
   * Returns a sentence with a command. That command has no end time, so it must exclude the secrets
   * that the plan keeps for their times. If it can't, it names the snapshots, and reverts them too.
   */
  private String commandAdvice(String purpose, ReviewableUndo undo, Optional<String> to)
      throws IOException {
    Set<FullPath> keptPaths = undo.plan().pathsKeptForTheirTimes();
    boolean canKeep =
        keptPaths.isEmpty()
            || (!undo.plan().changes().isEmpty() && undo.planned().canExcludeExactly(keptPaths));
    Optional<String> keepingCommand =
        canKeep ? render(undo, undo.inputs().suggestedFrom(), to, keptPaths) : Optional.empty();
    Set<FullPath> namedPaths = new TreeSet<>(keptPaths);
    if (keepingCommand.isEmpty()) {
      // Without a start time, a secret that was written before it is no conflict either.
      undo.plan().skipped().stream()
          .filter(skip -> skip.hasReason(MergeSkipReason.WRITTEN_BEFORE_START))
          .forEach(skip -> namedPaths.add(skip.path()));
    }
    String keptClause =
        namedPaths.isEmpty()
            ? ""
            : (keepingCommand.isPresent() ? ", except " : ", including ") + describe(namedPaths);
    return keepingCommand
        .or(() -> commandWithSnapshotLocations(undo))
        .map(command -> "\n%s%s, run:%s".formatted(purpose, keptClause, command))
        .orElse("");
  }

  private String commandAdvice(End end, UndoArguments arguments, String from) {
    List<String> options = new ArrayList<>(optionsToRepeat);
    if (end.needsOutOption()) {
      options.addAll(List.of("--out", "plan.json"));
    }
    return commandRenderer
        .render(SuggestedUndo.of(arguments, from, end.to(), Exclusions.NONE).withOptions(options))
        .map(command -> "\n%s, run:%s".formatted(end.purpose(), command))
        .orElse("");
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

  private String describe(Set<FullPath> keptPaths) {
    List<String> paths = keptPaths.stream().map(commandRenderer::quotedPath).toList();
    return "%s with writes outside your times (%s)"
        .formatted(
            Amounts.pluralize(paths.size(), "secret"), InputProblems.joinFirstTen(paths, ", "));
  }
}
