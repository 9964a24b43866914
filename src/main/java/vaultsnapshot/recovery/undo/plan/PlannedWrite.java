package vaultsnapshot.recovery.undo.plan;

import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/**
 * A wanted write, with how it is made.
 *
 * @param difference what changes. Its problems are why the cluster can't take the write
 * @param inPause what a pause would write. If that is empty, the API writes the item
 */
record PlannedWrite(
    Wanted wanted, Difference difference, PauseContent inPause, ReferenceChange references) {
  /** Returns a write through the API that refers to no IDs. */
  static PlannedWrite simple(Wanted wanted, Difference difference) {
    return new PlannedWrite(wanted, difference, PauseContent.NOTHING, ReferenceChange.NONE);
  }

  FullPath path() {
    return wanted.item().path();
  }
}
