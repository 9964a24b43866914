package vaultsnapshot.recovery.plan;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The exact paths of changes that were taken out of a plan.
 *
 * @param excluded the paths that the user has excluded. Nothing that involves these items is
 *     written
 * @param notInSavedPlan the paths that are left out because the saved plan being applied doesn't
 *     list them. These items aren't written themselves, but the listed changes can still involve
 *     them
 */
public record DroppedPaths(Set<FullPath> excluded, Set<FullPath> notInSavedPlan) {
  public static final DroppedPaths NOTHING = ofExcluded(Set.of());

  public static DroppedPaths ofExcluded(Set<FullPath> paths) {
    return new DroppedPaths(paths, Set.of());
  }

  public boolean contains(FullPath path) {
    return excluded.contains(path) || notInSavedPlan.contains(path);
  }

  public Set<FullPath> all() {
    return union(excluded, notInSavedPlan);
  }

  public DroppedPaths mergedWith(DroppedPaths other) {
    return new DroppedPaths(
        union(excluded, other.excluded), union(notInSavedPlan, other.notInSavedPlan));
  }

  private static Set<FullPath> union(Set<FullPath> one, Set<FullPath> other) {
    return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
  }
}
