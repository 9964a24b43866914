package vaultsnapshot.recovery.saved;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A plan that was saved to a file, as its reviewer has seen it. It only limits what a later run may
 * write. The values to write never come from the file.
 *
 * @param macs for each change's path, a MAC of the item's state that the change replaces. The file
 *     doesn't contain those states
 */
public record ApprovedPlan(
    Plan plan,
    Map<FullPath, String> macs,
    Set<FullPath> excludedPaths,
    Optional<String> excludedMac) {

  boolean matchesMac(PlannedChange change, String mac) {
    return mac.equals(macs.get(change.path()));
  }

  boolean hasIntactExclusions(PlanMacs planMacs) {
    return excludedMac.equals(Optional.of(planMacs.macOfExclusions(excludedPaths)));
  }
}
