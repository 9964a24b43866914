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
 * A link between a group and one of its members, by their IDs.
 *
 * @param isNested whether the member is a group. Such a member stores the link itself, and
 *     otherwise the group does
 */
public record Membership(String group, String member, boolean isNested) {
  /**
   * Returns the memberships that a group stores: those of its entities, and its own in its parents.
   */
  public static Stream<Membership> storedIn(Identity group) {
    return Stream.concat(
        group.members().stream().map(entity -> new Membership(group.id(), entity, false)),
        group.parents().stream().map(parent -> new Membership(parent, group.id(), true)));
  }

  /**
   * Returns all memberships, ignoring the IDs of deleted parents, which Vault leaves in their
   * subgroups.
   */
  static Set<Membership> allIn(IdentityStore store) {
    return store.all().stream()
        .flatMap(Membership::storedIn)
        .filter(link -> store.get(link.other()).isPresent())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns the IDs of the members that are groups. */
  public static Set<String> subgroupsIn(List<Membership> links) {
    return links.stream()
        .filter(Membership::isNested)
        .map(Membership::member)
        .collect(Collectors.toSet());
  }

  /** Returns the ID of the group whose record stores this membership. */
  public String holder() {
    return isNested ? member : group;
  }

  /** Returns the ID that the storing record refers to: the parent group, or the member entity. */
  public String other() {
    return isNested ? group : member;
  }

  /** Returns this membership with its group and member IDs replaced, where the map has them. */
  public Membership withIds(Map<String, String> ids) {
    return new Membership(
        ids.getOrDefault(group, group), ids.getOrDefault(member, member), isNested);
  }
}
