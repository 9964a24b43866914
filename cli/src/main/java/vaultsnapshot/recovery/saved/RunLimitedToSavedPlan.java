package vaultsnapshot.recovery.saved;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A freshly planned run, limited to the changes that a saved plan lists.
 *
 * @param outdatedReasons the reasons why the saved plan can't be applied. Unless this is empty,
 *     nothing may be written
 * @param unresolvedFailures the failures in the saved plan that remain, although the limited plan
 *     no longer shows them
 * @param unlistedPaths the paths that differ now but that the saved plan doesn't list. The run
 *     leaves them unchanged
 */
public record RunLimitedToSavedPlan<R>(
    R limitedRun,
    List<Skip> outdatedReasons,
    List<Skip> unresolvedFailures,
    Set<FullPath> unlistedPaths) {

  public static <R extends Replannable<R>> RunLimitedToSavedPlan<R> of(
      R freshRun, SavedPlanCheck check) throws IOException, InterruptedException {
    DroppedPaths dropped = check.findUnlistedPaths(freshRun.plan());
    R limitedRun =
        dropped.equals(DroppedPaths.NOTHING) ? freshRun : freshRun.replanWithout(dropped);
    List<Skip> outdatedReasons =
        check.findBlockers(freshRun.plan(), freshRun.comparedPaths(), limitedRun.plan());
    Set<FullPath> unlistedPaths = new HashSet<>(dropped.notInSavedPlan());
    limitedRun.plan().changes().forEach(change -> unlistedPaths.remove(change.path()));
    List<Skip> unresolvedFailures = check.findFixableFailures(dropped);
    unresolvedFailures.forEach(skip -> unlistedPaths.remove(skip.path()));
    return new RunLimitedToSavedPlan<>(
        limitedRun, outdatedReasons, unresolvedFailures, unlistedPaths);
  }
}
