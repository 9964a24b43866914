package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.merge.Merge;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.write.pause.PresentCluster;

/**
 * How the cluster is after an undo.
 *
 * @param merge what the same merge as in the plan still wants, and what it leaves
 * @param since all that differs from the first snapshot, also later work
 */
public record Verdict(Merge merge, SnapshotDiff since) {
  /** Judges by a snapshot that was taken after the writing. */
  public static Verdict of(Accident accident, Choice choice, PresentCluster afterwards)
      throws IOException, InterruptedException {
    Merge merge = accident.merge(accident.with(afterwards), afterwards, choice);
    return new Verdict(merge, accident.changesUntil(afterwards.snapshot()));
  }

  /** Returns all items that were added since the first snapshot. */
  public List<Change> added() {
    return since.changes().stream().filter(change -> change.kind() == Change.Kind.ADDED).toList();
  }

  /** Returns all items whose credentials were changed since the first snapshot. */
  public List<Change> newCredentials() {
    return since.changes().stream()
        .filter(change -> !change.createdAgain())
        .filter(change ->
            change.isOnlyOfCredentials()
                || change.fields().stream().anyMatch(FieldChange::credential))
        .toList();
  }
}
