package vaultsnapshot.recovery.apply;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.access.Hierarchy;

/**
 * The names of the operator's policies, and the token, entity or group that each comes from. This
 * is used to predict whether a plan locks the operator out. Policy texts aren't evaluated, so a
 * lockout is only certain once no policy but {@code default} is left.
 *
 * @param entityId empty if the token has no entity. No step can then detach any of its policies
 * @param policiesByIdentity the policy names of the operator's entity and groups, by entity or
 *     group ID. An entity or group that couldn't be read is missing
 * @param parentGroupsByIdentity the IDs of the groups of which each entity and group is a direct
 *     member, by entity or group ID
 */
public record TokenPolicies(
    List<String> tokenPolicies,
    String entityId,
    Map<String, Set<String>> policiesByIdentity,
    Map<String, Set<String>> parentGroupsByIdentity) {
  public static final TokenPolicies UNKNOWN = new TokenPolicies(List.of(), "", Map.of(), Map.of());

  /**
   * Returns the step after which the operator's token has no policy left but {@code default}.
   * Returns empty if there is none, or if it is the final step and so harmless.
   */
  Optional<WriteStep> findLockoutStep(List<WriteStep> orderedSteps) {
    if (!mayHaveNonDefaultPolicy()) {
      // The token has only the default policy to begin with, and no step can detach that.
      return Optional.empty();
    }
    TokenPolicies policies = this;
    for (int i = 0; i < orderedSteps.size() - 1; i++) {
      for (OperatorAccessChange change : orderedSteps.get(i).operatorChanges()) {
        policies = policies.withChange(change);
      }
      if (!policies.mayHaveNonDefaultPolicy()) {
        return Optional.of(orderedSteps.get(i));
      }
    }
    return Optional.empty();
  }

  private TokenPolicies withChange(OperatorAccessChange change) {
    Map<String, Set<String>> policies = policiesByIdentity;
    Map<String, Set<String>> parentGroups = parentGroupsByIdentity;
    switch (change.kind()) {
      case GAINS_POLICY, LOSES_POLICY -> policies = withApplied(change, policies);
      case JOINS_GROUP, LEAVES_GROUP -> parentGroups = withApplied(change, parentGroups);
    }
    return new TokenPolicies(tokenPolicies, entityId, policies, parentGroups);
  }

  private static Map<String, Set<String>> withApplied(
      OperatorAccessChange change, Map<String, Set<String>> setsBefore) {
    Set<String> names = new HashSet<>(setsBefore.getOrDefault(change.identityId(), Set.of()));
    if (change.isGain()) {
      names.add(change.policyOrGroup());
    } else {
      names.remove(change.policyOrGroup());
    }
    Map<String, Set<String>> setsAfter = new HashMap<>(setsBefore);
    // An identity that couldn't be read stays missing, because its other entries are unknown.
    setsAfter.replace(change.identityId(), names);
    return setsAfter;
  }

  private boolean mayHaveNonDefaultPolicy() {
    Set<String> ids =
        Hierarchy.reachableFrom(
            List.of(entityId), id -> parentGroupsByIdentity.getOrDefault(id, Set.of()));
    Set<String> policyNames = new HashSet<>(tokenPolicies);
    for (String id : ids) {
      if (!policiesByIdentity.containsKey(id)) {
        return true; // It couldn't be read, so it may have any policy.
      }
      policyNames.addAll(policiesByIdentity.get(id));
    }
    policyNames.remove("default");
    return !policyNames.isEmpty();
  }
}
