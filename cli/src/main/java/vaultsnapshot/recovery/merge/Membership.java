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
  /**
   * Returns the memberships that Vault stores in this group: those of its member entities, and its
   * own memberships in its parent groups.
   */
  public static Stream<Membership> storedIn(Identity group) {
    return Stream.concat(
        group.memberIds().stream().map(entity -> new Membership(group.id(), entity, false)),
        group.parentIds().stream().map(parent -> new Membership(parent, group.id(), true)));
  }

  /**
   * Returns all memberships between existing entities and groups. Vault leaves the ID of a deleted
   * group in its subgroups, and such IDs are ignored.
   */
  static Set<Membership> allIn(IdentityStore store) {
    return store.all().stream()
        .flatMap(Membership::storedIn)
        .filter(membership -> store.get(membership.referencedId()).isPresent())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns the IDs of the members that are groups. */
  public static Set<String> subgroupIdsIn(List<Membership> memberships) {
    return memberships.stream()
        .filter(Membership::isMemberAGroup)
        .map(Membership::memberId)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the ID of the group in which Vault stores this membership: the member if it is a
   * subgroup, and otherwise the containing group.
   */
  public String storingGroupId() {
    return isMemberAGroup ? memberId : groupId;
  }

  /**
   * Returns the ID of the side that doesn't store this membership: the parent group of a subgroup,
   * or the member entity.
   */
  public String referencedId() {
    return isMemberAGroup ? groupId : memberId;
  }

  /** Returns this membership with its group and member IDs replaced, where the map has them. */
  public Membership withIds(Map<String, String> idReplacements) {
    return new Membership(
        idReplacements.getOrDefault(groupId, groupId),
        idReplacements.getOrDefault(memberId, memberId),
        isMemberAGroup);
  }
}
