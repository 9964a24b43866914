package vaultsnapshot.recovery.apply;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ways in which a write can give someone more access. {@code WriteOrder} uses them to find the
 * grants that must wait for a removal of access.
 *
 * @param attachedPoliciesAndIds the policies that the write can attach to someone, and the IDs of
 *     the groups to which it can add members
 * @param widenedPoliciesAndIds the policies, and the IDs of the entities and groups, that can grant
 *     more rights after the write
 */
public record AccessGain(Set<String> attachedPoliciesAndIds, Set<String> widenedPoliciesAndIds) {
  private static final String ANY = "*";
  public static final AccessGain NONE = new AccessGain(Set.of(), Set.of());

  /** A write could attach any policy if it enables an entity or adds an alias, for example. */
  public static final AccessGain ANY_POLICY = ofAttaching(Set.of(ANY));

  public static AccessGain ofAttaching(Set<String> policies) {
    return new AccessGain(policies, Set.of());
  }

  public AccessGain plusWidening(Collection<String> addedNames) {
    return new AccessGain(
        attachedPoliciesAndIds,
        Stream.concat(widenedPoliciesAndIds.stream(), addedNames.stream())
            .collect(Collectors.toSet()));
  }

  boolean overlaps(AccessGain other) {
    return (attachedPoliciesAndIds.contains(ANY) && !other.attachedPoliciesAndIds.isEmpty())
        || !Collections.disjoint(attachedPoliciesAndIds, other.attachedPoliciesAndIds)
        || !Collections.disjoint(widenedPoliciesAndIds, other.widenedPoliciesAndIds);
  }
}
