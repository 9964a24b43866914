package vaultsnapshot.recovery.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.snapshot.items.FieldChange;

/**
 * How the cluster differs from the first snapshot after an undo.
 *
 * @param notBack the changes that should have been taken back, and are still there
 * @param added all items that were added since, which stay
 * @param newCredentials all items whose credentials were changed since, which stay
 */
public record UndoResult(
    List<Change> notBack,
    List<Change> added,
    List<Change> newCredentials,
    long newSecretIds,
    long newTokens) {

  static UndoResult of(SnapshotDiff diff, Predicate<Change> isChosen) {
    List<Change> notBack = new ArrayList<>();
    List<Change> added = new ArrayList<>();
    List<Change> newCredentials = new ArrayList<>();
    for (ChangedItem item : diff.items()) {
      Change change = item.change();
      if (change.kind() == Change.Kind.ADDED) {
        added.add(change);
      } else if (change.isOnlyOfCredentials()) {
        newCredentials.add(change);
      } else if (isChosen.test(change) && !item.wasDeleted() && !KvHistory.isAllThatDiffers(item)) {
        // The value of a KV secret was compared when it was written.
        notBack.add(change);
      } else if (change.fields().stream().anyMatch(FieldChange::credential)) {
        newCredentials.add(change);
      }
    }
    return new UndoResult(notBack, added, newCredentials, diff.newSecretIds(), diff.newTokens());
  }
}
