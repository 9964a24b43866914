package vaultsnapshot.recovery.undo.plan;

import java.util.List;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.write.pause.PauseContent;

/**
 * What {@code undo} will do.
 *
 * @param summary what the user reviews. The other parts hold the secrets that it takes to write it
 */
public record UndoPlan(Plan summary, List<PlannedWrite> writes, PauseContent pause) {

  /** Returns what is written through the API. */
  public List<Wanted> throughApi() {
    return writes.stream()
        .filter(write -> write.inPause().isEmpty())
        .map(PlannedWrite::wanted)
        .toList();
  }
}
