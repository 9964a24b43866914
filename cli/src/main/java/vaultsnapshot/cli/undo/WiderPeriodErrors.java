package vaultsnapshot.cli.undo;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * Builds the errors of an {@code undo} whose snapshots span another <em>period</em> than the
 * <em>window</em> between the typed times. Each suggests commands on separate lines.
 *
 * @param optionsToRepeat the typed options that a {@link SuggestedUndo} lacks, such as --confirm
 */
record WiderPeriodErrors(CommandRenderer commandRenderer, List<String> optionsToRepeat) {

  /** A value for TO to suggest. {@code purpose} begins the sentence before its command. */
  record End(String purpose, Optional<String> to, boolean needsOutOption) {}

  /** Refuses access changes that may have been made between the FROM snapshot and the start. */
  InvalidInputException startTimeError(SnapshotGap gap, ReviewableUndo undo) {
    List<String> paths =
        undo.plan().changes().stream()
            .filter(change -> change.accessChange().isPresent())
            .map(change -> commandRenderer.quotedPath(change.path()))
            .toList();
    return new InvalidInputException(
        "No snapshot matches your start time.\nYou asked to revert changes from %s, but the last snapshot before that is from %s. Vault doesn't date these access changes, so the plan could revert intended ones, such as an offboarding: %s.%s"
            .formatted(
                gap.requestedTime(),
                gap.snapshotTime(),
                InputProblems.joinFirstTen(paths, ", "),
                savePlanAdvice(undo)));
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

  /** Refuses undated changes that may have been made between the end time and the next snapshot. */
  InvalidInputException endTimeError(SnapshotGap gap, ReviewableUndo undo) {
    String periodEnd =
        gap.nextSnapshot()
            .map(next -> "the next snapshot is from " + next.time())
            .orElse("no snapshot was taken since, so the plan reaches up to now");
    List<String> paths =
        undo.planned().undatedPaths().stream().sorted().map(commandRenderer::quotedPath).toList();
    return new InvalidInputException(
        "No snapshot matches your end time.\nYou asked to revert changes up to %s, but %s. Vault doesn't date these changes, so the plan could revert later work: %s.%s"
            .formatted(
                gap.requestedTime(),
                periodEnd,
                InputProblems.joinFirstTen(paths, ", "),
                savePlanAdvice(undo)));
  }

  /** The command keeps both typed times, because they date the KV v2 secrets. */
  private String savePlanAdvice(ReviewableUndo undo) {
    End end =
        new End(
            "A person must review the plan. To save it",
            undo.inputs().suggestedTo(),
            /* needsOutOption= */ true);
    return commandAdvice(end, undo.arguments(), undo.inputs().suggestedFrom());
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
}
