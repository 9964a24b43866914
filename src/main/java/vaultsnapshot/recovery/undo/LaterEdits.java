package vaultsnapshot.recovery.undo;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;

/**
 * The edits since the end of an accident. Logins, new secret IDs and rotations are none: they
 * happen by themselves, and their results stay anyway.
 */
final class LaterEdits {
  private final Set<String> ids = new HashSet<>();
  private final Set<String> paths = new HashSet<>();
  private final Set<String> disabledFolders = new HashSet<>();
  private final Set<String> enabledPaths = new HashSet<>();

  LaterEdits(List<ChangedItem> later) {
    for (ChangedItem item : later) {
      Change change = item.change();
      if (change.isEngine() && change.kind() == Change.Kind.ADDED) {
        enabledPaths.add(change.path());
      } else if (change.isEngine()) {
        ids.addAll(item.ids());
        if (change.kind() == Change.Kind.DELETED) {
          disabledFolders.addAll(item.ids());
        }
      } else if (!change.isOnlyOfCredentials()) {
        ids.addAll(item.ids());
        // What was deleted in the accident can have been created again, with another ID.
        if (change.kind() == Change.Kind.ADDED) {
          paths.add(change.path());
        }
      }
    }
  }

  /** Returns whether an item of the accident was edited again. */
  boolean concern(ChangedItem item) {
    Change change = item.change();
    if (item.ids().stream().anyMatch(ids::contains)) {
      return true;
    }
    // Moving or disabling the successor of an engine makes room for it.
    if (change.isEngine()) {
      return enabledPaths.contains(change.path());
    }
    return paths.contains(change.path()) || disabledFolders.contains(item.source().folder());
  }
}
