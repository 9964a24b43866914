package vaultsnapshot.recovery.saved;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A freshly planned run, limited to the changes that a saved plan lists.
 *
 * @param outdated the reasons why the saved plan can't be applied. Unless this is empty, nothing
 *     may be written
 * @param unresolved the failures in the saved plan that remain, although the limited plan no longer
 *     shows them
 * @param unlisted the paths that differ now but that the saved plan doesn't list. The run leaves
 *     them unchanged
 */
public record RunLimitedToSavedPlan<R>(
    R run, List<Skip> outdated, List<Skip> unresolved, Set<FullPath> unlisted) {

  public static <R extends Replannable<R>> RunLimitedToSavedPlan<R> of(
      R planned, SavedPlanCheck check) throws IOException, InterruptedException {
    PathsLeftOut leftOut = check.findUnlisted(planned.plan());
    R limited = leftOut.equals(PathsLeftOut.NOTHING) ? planned : planned.leavingOut(leftOut);
    List<Skip> outdated =
        check.findOutdated(planned.plan(), planned.comparedPaths(), limited.plan());
    Set<FullPath> unlisted = new HashSet<>(leftOut.notInSavedPlan());
    limited.plan().changes().forEach(followUp -> unlisted.remove(followUp.path()));
    List<Skip> unresolved = check.findUnresolved(leftOut);
    unresolved.forEach(skip -> unlisted.remove(skip.path()));
    return new RunLimitedToSavedPlan<>(limited, outdated, unresolved, unlisted);
  }
}
