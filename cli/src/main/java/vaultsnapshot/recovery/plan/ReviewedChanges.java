package vaultsnapshot.recovery.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The changes of the saved plan that is being applied. A planner avoids harm that nobody has asked
 * for, but an earlier version may have saved a change with only a warning. Its reviewer has
 * accepted that harm, so the planner keeps the change as it is.
 */
public final class ReviewedChanges {
  /** For a run without a saved plan. */
  public static final ReviewedChanges NONE = new ReviewedChanges(List.of());

  private final Map<FullPath, PlannedChange> changesByPath = new HashMap<>();

  public ReviewedChanges(List<PlannedChange> changes) {
    changes.forEach(change -> changesByPath.put(change.path(), change));
  }

  public boolean lists(FullPath path) {
    return changesByPath.containsKey(path);
  }

  public boolean listsField(FullPath path, String field) {
    PlannedChange change = changesByPath.get(path);
    return change != null && change.changesField(field);
  }
}
