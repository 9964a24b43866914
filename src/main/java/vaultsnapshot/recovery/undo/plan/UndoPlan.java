package vaultsnapshot.recovery.undo.plan;

import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.roles.RoleWrite;

/**
 * What {@code undo} will do.
 *
 * @param summary what the user reviews. The other parts hold the secrets that it takes to write it
 * @param roles the API writes that replace the pause, if it would write nothing else
 */
public record UndoPlan(
    Plan summary, List<PlannedWrite> writes, PauseContent pause, Map<FullPath, RoleWrite> roles) {

  /** Returns what is written through the API, apart from {@link #roles}. */
  public List<Wanted> throughApi() {
    return writes.stream()
        .filter(write -> write.inPause().isEmpty())
        .map(PlannedWrite::wanted)
        .toList();
  }
}
