package vaultsnapshot.recovery.saved;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.FullPath;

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
public record LimitedRun<R>(
    R run, List<Skip> outdated, List<Skip> unresolved, Set<FullPath> unlisted) {

  public static <R extends Replannable<R>> LimitedRun<R> of(R planned, SavedPlanCheck check)
      throws IOException, InterruptedException {
    PathsLeftOut withheld = check.findUnlisted(planned.plan());
    R limited = withheld.equals(PathsLeftOut.NOTHING) ? planned : planned.withholding(withheld);
    List<Skip> outdated = check.findOutdated(planned.plan(), planned.coverage(), limited.plan());
    Set<FullPath> unlisted = new HashSet<>(withheld.unlisted());
    limited.plan().changes().forEach(followUp -> unlisted.remove(followUp.path()));
    List<Skip> unresolved = check.findUnresolved(withheld);
    unresolved.forEach(skip -> unlisted.remove(skip.path()));
    return new LimitedRun<>(limited, outdated, unresolved, unlisted);
  }
}
