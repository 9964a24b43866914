package vaultsnapshot.recovery.undo;

import java.util.Optional;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.MountHash;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A write that the merge wants, with the decision whether to make it through the API or during a
 * pause.
 *
 * @param difference a description of what the write changes. If it has problems, the write is
 *     refused
 * @param inPause the storage records to write during the pause, or empty content if the API makes
 *     the write
 * @param movedContents a hash of the contents of the mount that the write moves aside
 */
record PlannedWrite(
    Revert wanted,
    Difference difference,
    PauseContent inPause,
    ReferenceChange references,
    Optional<MountHash> movedContents) {

  PlannedWrite(
      Revert wanted, Difference difference, PauseContent inPause, ReferenceChange references) {
    this(wanted, difference, inPause, references, Optional.empty());
  }

  /**
   * Returns a write that goes through the API, and that neither adds nor removes references to
   * other items' IDs.
   */
  static PlannedWrite simple(Revert wanted, Difference difference) {
    return new PlannedWrite(wanted, difference, PauseContent.NOTHING, ReferenceChange.NONE);
  }

  FullPath path() {
    return wanted.item().path();
  }
}
