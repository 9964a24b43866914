package vaultsnapshot.recovery.saved;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A fresh plan without the changes that a saved plan doesn't list.
 *
 * @param outdated why the saved plan can't be applied. Unless this is empty, nothing may be written
 * @param unresolved problems of the saved plan that the limited plan no longer shows
 * @param unlisted the other paths that differ, and are left alone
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
