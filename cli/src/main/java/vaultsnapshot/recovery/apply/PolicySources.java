package vaultsnapshot.recovery.apply;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The names of the operator's policies, and the token, entity or group that each comes from. This
 * is used to predict whether a plan locks the operator out. Policy texts aren't evaluated, so a
 * lockout is only certain once no policy but {@code default} is left.
 *
 * @param policies the policy names of the operator's entity and groups, by entity or group ID. An
 *     entity or group that couldn't be read is missing
 * @param parents the IDs of the groups of which each entity and group is a direct member, by entity
 *     or group ID
 */
public record PolicySources(
    List<String> tokenPolicies,
    String entityId,
    Map<String, Set<String>> policies,
    Map<String, Set<String>> parents) {
  public static final PolicySources UNKNOWN = new PolicySources(List.of(), "", Map.of(), Map.of());

  /**
   * Returns the step after which the operator's token has no policy left but {@code default}.
   * Returns empty if there is none, or if it is the final step and so harmless.
   */
  Optional<WriteStep> findLockout(List<WriteStep> ordered) {
    if (!mayHaveRights()) {
      // The token has only the default policy to begin with. That policy stays attached, so no step
      // can lock the token out.
      return Optional.empty();
    }
    PolicySources current = this;
    for (int i = 0; i < ordered.size() - 1; i++) {
      for (OperatorAccessChange change : ordered.get(i).operatorChanges()) {
        current = current.afterChange(change);
      }
      if (!current.mayHaveRights()) {
        return Optional.of(ordered.get(i));
      }
    }
    return Optional.empty();
  }

  private PolicySources afterChange(OperatorAccessChange change) {
    return switch (change.kind()) {
      case GAINS_POLICY, LOSES_POLICY ->
          new PolicySources(tokenPolicies, entityId, apply(change, policies), parents);
      case JOINS_GROUP, LEAVES_GROUP ->
          new PolicySources(tokenPolicies, entityId, policies, apply(change, parents));
    };
  }

  private static Map<String, Set<String>> apply(
      OperatorAccessChange change, Map<String, Set<String>> before) {
    Set<String> targets = new HashSet<>(before.getOrDefault(change.identityId(), Set.of()));
    if (change.isGain()) {
      targets.add(change.policyOrGroup());
    } else {
      targets.remove(change.policyOrGroup());
    }
    Map<String, Set<String>> after = new HashMap<>(before);
    after.replace(change.identityId(), targets);
    return after;
  }

  private boolean mayHaveRights() {
    Set<String> held = new HashSet<>(tokenPolicies);
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(entityId));
    while (!open.isEmpty()) {
      String id = open.remove();
      if (!policies.containsKey(id)) {
        return true;
      }
      if (seen.add(id)) {
        held.addAll(policies.get(id));
        open.addAll(parents.getOrDefault(id, Set.of()));
      }
    }
    held.remove("default");
    return !held.isEmpty();
  }
}
