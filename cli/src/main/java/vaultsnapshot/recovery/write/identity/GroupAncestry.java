package vaultsnapshot.recovery.write.identity;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.access.Hierarchy;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * The groups and policies that a member inherits from a group.
 *
 * @param groupIds the IDs of the group and of every group above it
 * @param policies the policies of all those groups
 */
record GroupAncestry(Set<String> groupIds, Set<String> policies) {
  /** Collects the ancestors in all given states of each group, such as before and after a run. */
  static GroupAncestry of(String groupId, Function<String, Stream<Identity>> statesOfGroup) {
    Function<String, Collection<String>> parentIdsOf =
        id -> statesOfGroup.apply(id).flatMap(state -> state.parentIds().stream()).toList();
    Set<String> groupIds = Hierarchy.reachableFrom(List.of(groupId), parentIdsOf);
    List<String> policies =
        groupIds.stream()
            .flatMap(statesOfGroup)
            .flatMap(state -> state.policies().stream())
            .toList();
    return new GroupAncestry(groupIds, Policies.lowerCaseNames(policies));
  }

  Set<String> groupIdsAndPolicies() {
    return Stream.concat(groupIds.stream(), policies.stream()).collect(Collectors.toSet());
  }
}
