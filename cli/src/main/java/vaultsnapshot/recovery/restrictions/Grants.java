package vaultsnapshot.recovery.restrictions;

import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The access that recovering an item can bring.
 *
 * @param pathsByPolicy the paths that each policy grants
 * @param isComplete whether all of the item's policies are known
 */
record Grants(Map<FullPath, List<PathPattern>> pathsByPolicy, boolean isComplete) {
  /** A policy's own grants don't count, because they are lost together with its deny rules. */
  boolean overlap(Restriction.Denial denial) {
    return !isComplete
        || pathsByPolicy.entrySet().stream()
            .filter(policy -> !policy.getKey().equals(denial.path()))
            .flatMap(policy -> policy.getValue().stream())
            .anyMatch(granted -> denial.deniedPaths().stream().anyMatch(granted::overlaps));
  }
}
