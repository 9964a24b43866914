package vaultsnapshot.cli.recover;

import java.util.List;
import java.util.Set;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * What the search that found a plan, or the choice of a version, has shown about its changes.
 *
 * @param matchedPaths the named paths that matched every newer snapshot, and so may be undamaged
 */
record SearchFindings(List<Hint> hints, Set<FullPath> matchedPaths) {
  static final SearchFindings NONE = new SearchFindings(List.of(), Set.of());

  /** Unlike a hint, a note is saved with the plan, so that its reviewer sees the warning too. */
  Plan markMatchedPaths(Plan plan) {
    return plan.mapChanges(change ->
        matchedPaths.contains(change.path())
            ? change.plusNotes(List.of(SideEffect.MATCHES_NEWER_SNAPSHOTS.note()))
            : change);
  }
}
