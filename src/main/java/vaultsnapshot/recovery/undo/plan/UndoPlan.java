package vaultsnapshot.recovery.undo.plan;

import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.pause.PauseContent;

/**
 * What {@code undo} will do.
 *
 * @param leftovers what stays, also what the cluster can't take
 * @param warnings about the items at some paths. They are no failures
 * @param obstacles what must be cleared first, by a path or another subject. While there is any,
 *     nothing is written
 */
public record UndoPlan(
    List<PlannedWrite> writes,
    List<Leftover> leftovers,
    Map<FullPath, List<String>> warnings,
    AccessChanges access,
    PauseContent pause,
    Map<String, String> obstacles) {

  /** Returns whether all that was chosen would be undone. */
  public boolean isComplete() {
    return obstacles.isEmpty() && leftovers.stream().noneMatch(Leftover::isFailure);
  }

  /** Returns what is written through the API. */
  public List<Wanted> throughApi() {
    return writes.stream()
        .filter(write -> write.inPause().isEmpty())
        .map(PlannedWrite::wanted)
        .toList();
  }
}
