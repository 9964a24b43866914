package vaultsnapshot.recovery.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.RecordType;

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
  /** A KV secret goes back as a new version. Its value was compared when it was written. */
  private static final Set<String> KV_HISTORY =
      Set.of("version", "oldest_version", "created_time", "deleted_versions", "destroyed_versions");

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
      } else if (isChosen.test(change) && !item.wasDeleted() && !isOnlyKvHistory(item)) {
        notBack.add(change);
      } else if (change.fields().stream().anyMatch(FieldChange::credential)) {
        newCredentials.add(change);
      }
    }
    return new UndoResult(notBack, added, newCredentials, diff.newSecretIds(), diff.newTokens());
  }

  private static boolean isOnlyKvHistory(ChangedItem item) {
    return item.source().type().form() == RecordType.Form.KV_METADATA
        && item.change().kind() == Change.Kind.CHANGED
        && item.change().fields().stream().map(FieldChange::name).allMatch(KV_HISTORY::contains);
  }
}
