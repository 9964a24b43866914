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
 * @param groups the IDs of the group and of every group above it
 * @param policies the policies of all those groups
 */
record GroupAncestry(Set<String> groups, Set<String> policies) {
  /**
   * Collects a group's ancestors and their policies by following the parent groups.
   *
   * @param states returns all states of a group to consider, given its ID, for example its states
   *     before and after the run. The result is their union
   */
  static GroupAncestry of(String group, Function<String, Stream<Identity>> states) {
    Set<String> groups = new HashSet<>();
    List<String> policies = new ArrayList<>();
    Deque<String> open = new ArrayDeque<>(List.of(group));
    while (!open.isEmpty()) {
      String id = open.remove();
      if (groups.add(id)) {
        for (Identity state : states.apply(id).toList()) {
          policies.addAll(state.policies());
          open.addAll(state.parents());
        }
      }
    }
    return new GroupAncestry(groups, Policies.normalizedDifference(policies, List.of()));
  }

  Set<String> groupsAndPolicies() {
    return Stream.concat(groups.stream(), policies.stream()).collect(Collectors.toSet());
  }
}
