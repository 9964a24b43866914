package vaultsnapshot.recovery.write.identity;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    Set<String> groupIds = new HashSet<>();
    List<String> policies = new ArrayList<>();
    Deque<String> pendingIds = new ArrayDeque<>(List.of(groupId));
    while (!pendingIds.isEmpty()) {
      String id = pendingIds.remove();
      if (groupIds.add(id)) {
        for (Identity state : statesOfGroup.apply(id).toList()) {
          policies.addAll(state.policies());
          pendingIds.addAll(state.parentIds());
        }
      }
    }
    return new GroupAncestry(groupIds, Policies.lowerCaseNames(policies));
  }

  Set<String> groupIdsAndPolicies() {
    return Stream.concat(groupIds.stream(), policies.stream()).collect(Collectors.toSet());
  }
}
