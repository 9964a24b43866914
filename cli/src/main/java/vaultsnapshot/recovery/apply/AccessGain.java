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
 * @param attachedNames the policies that the write can attach to someone, and the IDs of the groups
 *     to which it can add members
 * @param widenedNames the policies, and the IDs of the entities and groups, that can grant more
 *     rights after the write
 */
public record AccessGain(Set<String> attachedNames, Set<String> widenedNames) {
  private static final String ANY = "*";
  public static final AccessGain NONE = new AccessGain(Set.of(), Set.of());

  /** A write could attach any policy if it enables an entity or adds an alias, for example. */
  public static final AccessGain ANY_POLICY = ofAttaching(Set.of(ANY));

  public static AccessGain ofAttaching(Set<String> policies) {
    return new AccessGain(policies, Set.of());
  }

  public AccessGain withWidened(Collection<String> addedNames) {
    return new AccessGain(
        attachedNames,
        Stream.concat(widenedNames.stream(), addedNames.stream()).collect(Collectors.toSet()));
  }

  boolean overlaps(AccessGain other) {
    return (attachedNames.contains(ANY) && !other.attachedNames.isEmpty())
        || !Collections.disjoint(attachedNames, other.attachedNames)
        || !Collections.disjoint(widenedNames, other.widenedNames);
  }
}
