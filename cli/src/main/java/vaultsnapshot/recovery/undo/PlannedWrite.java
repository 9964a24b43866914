package vaultsnapshot.recovery.undo;

import java.util.Optional;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.MountHash;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A write that the merge wants, with the decision whether to make it through the API or during a
 * pause.
 *
 * @param difference a description of what the write changes. If it has problems, the write is
 *     refused
 * @param pauseContent the storage records to write during the pause, or empty content if the API
 *     makes the write
 * @param movedMountHash a hash of the contents of the mount that the write moves aside
 */
record PlannedWrite(
    WantedWrite wanted,
    Difference difference,
    PauseContent pauseContent,
    ReferenceChange references,
    Optional<MountHash> movedMountHash) {

  PlannedWrite(
      WantedWrite wanted,
      Difference difference,
      PauseContent pauseContent,
      ReferenceChange references) {
    this(wanted, difference, pauseContent, references, Optional.empty());
  }

  /**
   * Returns a write that goes through the API, and that neither adds nor removes references to
   * other items' IDs.
   */
  static PlannedWrite throughApi(WantedWrite wanted, Difference difference) {
    return new PlannedWrite(wanted, difference, PauseContent.NOTHING, ReferenceChange.NONE);
  }

  FullPath path() {
    return wanted.item().path();
  }
}
