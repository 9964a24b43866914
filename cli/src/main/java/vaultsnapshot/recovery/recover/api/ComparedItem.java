package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** An item that is written only if it still differs from the snapshot as it did in the plan. */
final class ComparedItem implements Probe {
  private final Difference planned;
  private final Task<LiveComparison> compare;
  private final boolean isInNewEngine;
  private Optional<Difference> expected;
  private Difference last = Difference.MISSING;

  /**
   * Creates the check and the write for one item.
   *
   * @param isInNewEngine whether this run enables the item's engine. The plan had nothing to
   *     compare with in that case, so the item is only written if it is missing
   */
  ComparedItem(Difference planned, Task<LiveComparison> compare, boolean isInNewEngine) {
    this.planned = planned;
    this.compare = compare;
    this.isInNewEngine = isInNewEngine;
    this.expected = isInNewEngine ? Optional.empty() : Optional.of(planned);
  }

  @Override
  public ItemState read() throws IOException, InterruptedException {
    LiveComparison now = compare.run();
    last = now.difference();
    if (last.state() == Difference.State.SAME) {
      return DONE;
    }
    if (expected.map(last::matchesPlanned).orElse(last.state() == Difference.State.MISSING)) {
      expected = Optional.of(last);
      return new Pending(now.write());
    }
    String fields = last.fields().stream().map(FieldDiff::name).collect(Collectors.joining(", "));
    return fields.isEmpty()
        ? CHANGED
        : new Changed("It differs in %s.".formatted(Printable.escapeLine(fields)));
  }

  void write(FullPath path, StepWriter writer) throws IOException, InterruptedException {
    if (writer.attempt(path, this)) {
      // An item that this write gave a new ID now looks as if somebody else had recreated it, so
      // drop the omissions that the last comparison reports for it.
      List<Note> notes =
          new ArrayList<>(
              last.marks().contains(Difference.Mark.CREATED_AGAIN) ? List.of() : last.omissions());
      notes.removeAll(planned.omissions());
      notes.addAll(last.remarks());
      writer.reportOmissions(path, notes);
    } else if (planned.state() == Difference.State.MISSING
        && last.state() != Difference.State.MISSING) {
      writer.setAdviceIfPartlyWritten(path, ItemProblem.RETRY_WITH_OVERWRITE.note());
    } else if (isInNewEngine && !last.fields().isEmpty()) {
      // A second run would take the new engine's default settings for somebody's changes and keep
      // them, so suggest --overwrite.
      writer.setAdviceIfUnfinished(path, ItemProblem.RETRY_WITH_OVERWRITE.note());
    }
  }
}
