package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Writes an item only if it still differs from the snapshot as it did in the plan. {@link
 * StepWriter#tryWrite} calls {@link #read} before and after the write, so {@link #write} then finds
 * the last read's result in {@code lastDifference}.
 */
final class GuardedWrite implements WriteProbe {
  private final Difference planned;
  private final IoSupplier<DifferenceAndWrite> comparer;

  /** If this run enables the engine, the plan compared nothing, so the item must be missing. */
  private final boolean isInNewEngine;

  /** The difference that allows the write. In a new engine, empty until the item is read. */
  private Optional<Difference> expected;

  private Difference lastDifference = Difference.MISSING;

  GuardedWrite(Difference planned, IoSupplier<DifferenceAndWrite> comparer, boolean isInNewEngine) {
    this.planned = planned;
    this.comparer = comparer;
    this.isInNewEngine = isInNewEngine;
    this.expected = isInNewEngine ? Optional.empty() : Optional.of(planned);
  }

  @Override
  public ItemState read() throws IOException, InterruptedException {
    DifferenceAndWrite comparison = comparer.get();
    lastDifference = comparison.difference();
    if (lastDifference.state() == Difference.State.SAME) {
      return AS_WANTED;
    }
    boolean isMissing = lastDifference.state() == Difference.State.MISSING;
    boolean isAsPlanned = expected.map(lastDifference::matchesPlanned).orElse(isMissing);
    if (isAsPlanned) {
      expected = Optional.of(lastDifference);
      return new NeedsWrite(comparison.writeAction());
    }
    String fieldNames =
        lastDifference.fieldDiffs().stream().map(FieldDiff::name).collect(Collectors.joining(", "));
    return fieldNames.isEmpty()
        ? DRIFTED
        : new Drifted("It differs in %s.".formatted(TerminalText.escapeLine(fieldNames)));
  }

  void write(FullPath path, StepWriter writer) throws IOException, InterruptedException {
    if (writer.tryWrite(path, this)) {
      // Report the unrecovered parts (omissions) that the plan hasn't shown. If this write gave the
      // item a new ID, they would wrongly say that somebody else recreated it, so drop them.
      List<Note> notes =
          new ArrayList<>(
              lastDifference.flags().contains(Difference.WriteFlag.TREAT_AS_RECREATED)
                  ? List.of()
                  : lastDifference.omissions());
      notes.removeAll(planned.omissions());
      notes.addAll(lastDifference.remarks());
      writer.reportNotes(path, notes);
    } else if (planned.state() == Difference.State.MISSING
        && lastDifference.state() != Difference.State.MISSING) {
      // The item exists now, so a second run without --overwrite would keep it as it is.
      writer.setAdviceIfTouched(path, ItemProblem.RETRY_WITH_OVERWRITE.note());
    } else if (isInNewEngine && !lastDifference.fieldDiffs().isEmpty()) {
      // A second run would take the new engine's default settings for somebody's changes and keep
      // them, so suggest --overwrite.
      writer.setAdviceEvenIfUntouched(path, ItemProblem.RETRY_WITH_OVERWRITE.note());
    }
  }
}
