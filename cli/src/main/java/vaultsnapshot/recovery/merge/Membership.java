package vaultsnapshot.recovery.merge;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/**
 * The membership of an entity or subgroup in a group, given by their IDs.
 *
 * @param isMemberAGroup whether the member is a group. Vault stores a subgroup's membership in the
 *     subgroup, as a parent ID, and an entity's membership in the group, as a member ID
 */
public record Membership(String groupId, String memberId, boolean isMemberAGroup) {
  /** Returns the memberships of the group's entities, and its own in its parent groups. */
  public static Stream<Membership> allStoredIn(Identity group) {
    String id = group.id();
    return Stream.concat(
        group.internalMemberIds().stream()
            .map(entity -> new Membership(id, entity, /* isMemberAGroup= */ false)),
        group.parentIds().stream()
            .map(parent -> new Membership(parent, id, /* isMemberAGroup= */ true)));
  }

  /**
   * Returns all memberships between existing entities and groups. Vault leaves the ID of a deleted
   * group in its subgroups, and such IDs are ignored.
   */
  static Set<Membership> allIn(IdentityStore store) {
    return store.all().stream()
        .flatMap(Membership::allStoredIn)
        .filter(membership -> store.get(membership.referencedId()).isPresent())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  public static Set<String> subgroupIdsIn(List<Membership> memberships) {
    return memberships.stream()
        .filter(Membership::isMemberAGroup)
        .map(Membership::memberId)
        .collect(Collectors.toSet());
  }

  /** Returns the group that stores this membership: the subgroup, or else the entity's group. */
  public String storingGroupId() {
    return isMemberAGroup ? memberId : groupId;
  }

  /** Returns the side that doesn't store this membership: the parent group, or the entity. */
  public String referencedId() {
    return isMemberAGroup ? groupId : memberId;
  }

  public Membership withIdsMapped(Map<String, String> newIds) {
    return new Membership(
        newIds.getOrDefault(groupId, groupId),
        newIds.getOrDefault(memberId, memberId),
        isMemberAGroup);
  }
}
