package vaultsnapshot.recovery.undo;

import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A write from the merge, with its route: the API or the pause.
 *
 * @param difference what changes. Its problems are why the cluster can't take the write
 * @param inPause what a pause would write. If that is empty, the API writes the item
 */
record PlannedWrite(
    Revert wanted, Difference difference, PauseContent inPause, ReferenceChange references) {
  /** Returns a write through the API that refers to no IDs. */
  static PlannedWrite simple(Revert wanted, Difference difference) {
    return new PlannedWrite(wanted, difference, PauseContent.NOTHING, ReferenceChange.NONE);
  }

  FullPath path() {
    return wanted.item().path();
  }
}
