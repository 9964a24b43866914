package vaultsnapshot.recovery.snapshot.items;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/** All entities and groups of a namespace. Entities include their local aliases. */
public final class IdentityStore {
  private final Map<String, Identity> byId;
  private final Map<String, Identity> byLowercasePath = new HashMap<>();

  /** Has each alias under its ID, and under its alias key: its mount accessor and name. */
  private final Map<String, Identity> byAlias = new HashMap<>();

  private final Map<String, List<Identity>> groupsByMemberOrParentId = new HashMap<>();

  private IdentityStore(Map<String, Identity> byId) {
    this.byId = byId;
    for (Identity identity : byId.values()) {
      byLowercasePath.put(identity.lowercasePath(), identity);
      identity.aliasIdsAndKeys().forEach(key -> byAlias.put(key, identity));
      for (String id : identity.storedMemberIds()) {
        groupsByMemberOrParentId.computeIfAbsent(id, _ -> new ArrayList<>()).add(identity);
      }
      for (String id : identity.parentIds()) {
        groupsByMemberOrParentId.computeIfAbsent(id, _ -> new ArrayList<>()).add(identity);
      }
    }
  }

  public static IdentityStore of(Collection<Identity> identities) {
    Map<String, Identity> identitiesById = new LinkedHashMap<>();
    identities.forEach(identity -> identitiesById.put(identity.id(), identity));
    return new IdentityStore(identitiesById);
  }

  /** Reads the identities under the storage prefix of an {@code identity/} mount. */
  public static IdentityStore read(UnsealedSnapshot snapshot, String prefix) throws IOException {
    Map<String, Identity> identitiesById = new LinkedHashMap<>();
    List<Alias> localAliases = new ArrayList<>();
    snapshot.scan(
        List.of(prefix + "packer/"),
        (key, content) -> {
          for (Identity identity : IdentityBucket.read(key, content.read()).identities()) {
            if (identity.kind() == Identity.Kind.LOCAL_ALIAS) {
              localAliases.addAll(identity.aliases());
            } else {
              identitiesById.put(identity.id(), identity);
            }
          }
        });
    for (Alias alias : localAliases) {
      identitiesById.computeIfPresent(alias.ownerId(), (_, entity) -> entity.withAlias(alias));
    }
    return new IdentityStore(identitiesById);
  }

  /**
   * Returns a copy of this store with the changes applied.
   *
   * <p>A changed external group doesn't get the member list from its change. Only the identity
   * provider knows who belongs to the group, and an old list would give access to people who have
   * left. Instead, the group gets the members of the group that currently has its alias.
   */
  public IdentityStore withChanges(Collection<IdentityChange> changes) {
    return withChanges(changes, AliasCase.UNKNOWN);
  }

  /** Also heeds the cluster's current {@link AliasCase}, besides the one the plan was made with. */
  public IdentityStore withChanges(Collection<IdentityChange> changes, AliasCase currentCase) {
    AliasCase aliasCase =
        changes.stream()
            .flatMap(change -> change.after().stream())
            .map(Identity::aliasCase)
            .distinct()
            .reduce(currentCase, AliasCase::and);
    IdentityStore current = withAliasCase(aliasCase);
    Map<String, Identity> identitiesById = new LinkedHashMap<>(current.byId);
    for (IdentityChange change : changes) {
      identitiesById.remove(change.id());
      change
          .after()
          .map(after -> current.fillExternalMembers(after.withAliasCase(aliasCase)))
          .ifPresent(after -> identitiesById.put(change.id(), after));
    }
    return new IdentityStore(identitiesById);
  }

  public IdentityStore withAliasCase(AliasCase aliasCase) {
    // Indexing a large store again takes time, and most clusters' keys wouldn't change.
    boolean keepsKeys =
        aliasCase.ignoresCaseEverywhere()
            && all().stream().allMatch(identity -> identity.aliasCase().ignoresCaseEverywhere());
    return keepsKeys ? this : map(identity -> identity.withAliasCase(aliasCase));
  }

  public Set<String> memberNames(Identity group) {
    return group.storedMemberIds().stream()
        .flatMap(id -> get(id).stream())
        .map(Identity::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the names of the members that both states of a group have, matched by ID. */
  public Set<String> commonMemberNames(Identity group, Identity olderGroup) {
    Set<String> ids = new HashSet<>(group.storedMemberIds());
    ids.retainAll(Set.copyOf(olderGroup.storedMemberIds()));
    return memberNames(group.withMemberIds(ids));
  }

  /**
   * Returns a copy of an external group with the members of the group in this store that has the
   * same alias, as {@link #withChanges} would write it. Other identities are returned unchanged.
   */
  public Identity fillExternalMembers(Identity identity) {
    if (identity.kind() != Identity.Kind.EXTERNAL_GROUP) {
      return identity;
    }
    Optional<Identity> currentGroup = get(identity.id());
    if (currentGroup.isPresent() && currentGroup.get().aliasKeys().equals(identity.aliasKeys())) {
      return identity.withMemberIds(currentGroup.get().storedMemberIds());
    }
    Set<String> members = new LinkedHashSet<>();
    for (String aliasKey : identity.aliasKeys()) {
      findByAlias(aliasKey).ifPresent(group -> members.addAll(group.storedMemberIds()));
    }
    return identity.withMemberIds(members);
  }

  public IdentityStore map(UnaryOperator<Identity> change) {
    return of(byId.values().stream().map(change).toList());
  }

  public Collection<Identity> all() {
    return Collections.unmodifiableCollection(byId.values());
  }

  public Optional<Identity> get(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** Ignores case. An entity never matches a group. */
  public Optional<Identity> findWithSameName(Identity other) {
    return Optional.ofNullable(byLowercasePath.get(other.lowercasePath()));
  }

  public Optional<Identity> findByAlias(String aliasIdOrKey) {
    return Optional.ofNullable(byAlias.get(aliasIdOrKey));
  }

  /** Returns an entity's internal groups, or a group's children, which store their parents' IDs. */
  public List<Identity> groupsWithMemberOrParent(Identity identity) {
    return groupsByMemberOrParentId.getOrDefault(identity.id(), List.of()).stream()
        .filter(group -> !identity.isEntity() || group.kind() == Identity.Kind.INTERNAL_GROUP)
        .toList();
  }

  /**
   * Returns the groups that an entity has joined, or the subgroups that a group has gained, since
   * an earlier state. If the group didn't exist in the earlier state, all its subgroups count, even
   * those that still stored its ID.
   */
  public List<Identity> groupsGainedSince(IdentityStore earlier, Identity identity) {
    Set<String> earlierGroupIds =
        earlier.get(identity.id()).stream()
            .flatMap(old -> earlier.groupsWithMemberOrParent(old).stream())
            .map(Identity::id)
            .collect(Collectors.toSet());
    return groupsWithMemberOrParent(identity).stream()
        .filter(group -> !earlierGroupIds.contains(group.id()))
        .toList();
  }

  /**
   * Returns the identities that are directly related to this one: an entity's internal groups, or a
   * group's parent groups, child groups and, if it is internal, member entities.
   */
  public Set<Identity> directlyRelatedTo(Identity identity) {
    Set<Identity> related = new LinkedHashSet<>(groupsWithMemberOrParent(identity));
    Stream.concat(identity.internalMemberIds().stream(), identity.parentIds().stream())
        .forEach(id -> get(id).ifPresent(related::add));
    return related;
  }

  /** Returns a group's parents, or an entity's groups, including the external ones. */
  public List<Identity> directGroupsOf(Identity member) {
    return member.isEntity()
        ? List.copyOf(groupsByMemberOrParentId.getOrDefault(member.id(), List.of()))
        : member.parentIds().stream().flatMap(id -> get(id).stream()).toList();
  }

  /** Returns a group's entities and subgroups. An entity has none. */
  public List<Identity> directMembersOf(Identity group) {
    if (group.isEntity()) {
      return List.of();
    }
    return Stream.concat(
            group.storedMemberIds().stream().flatMap(id -> get(id).stream()),
            groupsWithMemberOrParent(group).stream())
        .toList();
  }

  /** Returns the policies that an entity or group has by itself and through all of its groups. */
  public Set<PolicyName> policiesOf(Identity identity) {
    Set<PolicyName> policies = PolicyName.setOf(identity.policies());
    policies.addAll(policiesOfGroups(directGroupsOf(identity)));
    return policies;
  }

  /** Returns the policies of these groups and of all their ancestors. */
  public Set<PolicyName> policiesOfGroups(List<Identity> directGroups) {
    Set<PolicyName> policies = new HashSet<>();
    withAncestors(directGroups)
        .forEach(group -> policies.addAll(PolicyName.setOf(group.policies())));
    return policies;
  }

  /** Returns these entities or groups, and all the groups above them, each once. */
  public List<Identity> withAncestors(List<Identity> identities) {
    return reachableFrom(identities, this::directGroupsOf);
  }

  /** Returns an entity or group, and all its direct and indirect members, each once. */
  public List<Identity> withDescendants(Identity start) {
    return reachableFrom(List.of(start), this::directMembersOf);
  }

  private static List<Identity> reachableFrom(
      List<Identity> start, Function<Identity, List<Identity>> next) {
    List<Identity> visited = new ArrayList<>();
    Set<String> visitedIds = new HashSet<>();
    Deque<Identity> pending = new ArrayDeque<>(start);
    while (!pending.isEmpty()) {
      Identity identity = pending.remove();
      if (visitedIds.add(identity.id())) {
        visited.add(identity);
        pending.addAll(next.apply(identity));
      }
    }
    return visited;
  }

  /**
   * Returns the IDs of the identities that share a name or an alias with another one. A server that
   * starts with two such entities merges them, and either one can lose its ID. So a write that
   * would create such a duplicate is refused.
   */
  public Set<String> duplicateIds() {
    Set<String> ids = new HashSet<>();
    for (Identity identity : byId.values()) {
      List<Identity> holders = new ArrayList<>(findWithSameName(identity).stream().toList());
      identity.aliasIdsAndKeys().forEach(key -> findByAlias(key).ifPresent(holders::add));
      for (Identity holder : holders) {
        if (!holder.id().equals(identity.id())) {
          ids.addAll(List.of(identity.id(), holder.id()));
        }
      }
    }
    return ids;
  }
}
