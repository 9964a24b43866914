package vaultsnapshot.recovery.undo;

import java.util.Optional;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.MountHash;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A write that the merge wants, with the choice between the API and a pause.
 *
 * @param difference what the write changes. If it has problems, the write is refused
 * @param pauseContent the records to write during the pause; empty if the API makes the write
 * @param idChanges the references to other items' IDs that the write adds or removes
 * @param movedMountHash a hash of the contents of the mount that is renamed to make room
 */
record RoutedWrite(
    WantedWrite wanted,
    Difference difference,
    PauseContent pauseContent,
    IdChanges idChanges,
    Optional<MountHash> movedMountHash) {

  RoutedWrite(
      WantedWrite wanted, Difference difference, PauseContent pauseContent, IdChanges idChanges) {
    this(wanted, difference, pauseContent, idChanges, Optional.empty());
  }

  static RoutedWrite throughApi(WantedWrite wanted, Difference difference) {
    return new RoutedWrite(wanted, difference, PauseContent.NOTHING, IdChanges.NONE);
  }

  FullPath path() {
    return wanted.item().path();
  }
}
