package vaultsnapshot.recovery.undo.plan;

import java.util.List;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/**
 * A wanted write with its way, and with what people should know before it is made.
 *
 * @param comesBack whether the accident has deleted the item. Otherwise it gets old settings
 * @param remarks what changes. They contain no secrets
 * @param inPause what the pause writes. If that is empty, the API writes the item
 * @param refusals why the cluster can't take it
 */
public record PlannedWrite(
    Wanted wanted,
    boolean comesBack,
    List<String> remarks,
    PauseContent inPause,
    ReferenceChange references,
    List<String> refusals) {

  /** Returns a write through the API that names no IDs, and that nothing refuses. */
  static PlannedWrite simple(Wanted wanted, boolean comesBack, List<String> remarks) {
    return new PlannedWrite(
        wanted, comesBack, remarks, PauseContent.NOTHING, ReferenceChange.NONE, List.of());
  }

  public FullPath path() {
    return wanted.item().path();
  }
}
