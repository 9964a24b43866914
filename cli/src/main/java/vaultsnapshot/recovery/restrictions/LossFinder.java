package vaultsnapshot.recovery.restrictions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.access.Hierarchy;
import vaultsnapshot.recovery.restrictions.ClusterAfterRun.Counterpart;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/**
 * Follows an item's links in the snapshot to what restricted it, and finds what will be missing.
 *
 * <p>A restriction is a policy with a deny rule, an MFA enforcement, a disabled entity, or an
 * entity or group that leads to one of those. It only has to exist, because an edit may be
 * intended. For the same reason, a membership counts only if one of its sides was deleted.
 */
final class LossFinder {
  private final StoredRestrictions snapshot;
  private final ClusterAfterRun after;
  private final Set<FullPath> acceptedLosses;
  private final Map<String, Losses> lossesByGroupId = new HashMap<>();

  LossFinder(StoredRestrictions snapshot, ClusterAfterRun after, Set<FullPath> acceptedLosses) {
    this.snapshot = snapshot;
    this.after = after;
    this.acceptedLosses = acceptedLosses;
  }

  Losses ofLogin(Login login) throws IOException, InterruptedException {
    String namespace = login.authMethod().namespace();
    Losses losses = ofAuthMethod(login.authMethod());
    addPolicies(namespace, login.policies(), losses);
    if (login.aliasKey().isPresent()) {
      String aliasKey = login.aliasKey().get();
      Optional<Identity> entity = snapshot.identitiesIn(namespace).findByAlias(aliasKey);
      if (entity.isPresent()) {
        Losses inherited = ofIdentity(namespace, entity.get(), Set.of());
        if (inherited.isRestricted()) {
          Optional<Counterpart> owner = after.findAliasOwner(namespace, aliasKey, entity.get());
          addLink(namespace, entity.get(), owner, inherited, losses);
        }
      }
    }
    return losses;
  }

  Losses ofAuthMethod(NamespacedMount authMethod) throws IOException, InterruptedException {
    Losses losses = new Losses();
    for (Enforcement enforcement : snapshot.enforcementsFor(authMethod.namespace())) {
      if (enforcement.covers(authMethod)) {
        losses.addAll(ofEnforcement(enforcement));
      }
    }
    return losses;
  }

  /** Includes the restrictions of the logins and members that get its policies. */
  Losses ofEntityOrGroup(String namespace, Identity original)
      throws IOException, InterruptedException {
    Losses losses = ofIdentity(namespace, original, Set.of());
    addAliases(namespace, original, losses);
    if (!original.isEntity()) {
      addMembers(namespace, original, losses);
    }
    return losses;
  }

  /** A missing enforcement's methods are lost too, because nobody can log in without them. */
  Losses ofEnforcement(Enforcement enforcement) throws IOException, InterruptedException {
    Losses losses = new Losses();
    if (acceptedLosses.contains(enforcement.path())) {
      return losses;
    }
    losses.markRestricted();
    if (after.find(enforcement).isEmpty()) {
      losses.add(enforcement.path());
      losses.requireExact();
      for (String id : enforcement.methodIds()) {
        if (!after.hasMethod(enforcement, id)) {
          losses.add(enforcement.pathOfMethod(id));
        }
      }
    }
    return losses;
  }

  /**
   * Returns the enforcements that list the original's ID, and wouldn't apply to its counterpart.
   */
  List<FullPath> enforcementsNeedingIdOf(
      String namespace, Identity original, Optional<Counterpart> counterpart)
      throws IOException, InterruptedException {
    List<FullPath> paths = new ArrayList<>();
    if (counterpart.filter(Counterpart::hasOriginalId).isPresent()) {
      return paths;
    }
    Optional<Identity> copy = counterpart.filter(Counterpart::existsNow).map(Counterpart::identity);
    for (Enforcement enforcement : snapshot.enforcementsFor(namespace)) {
      if (enforcement.lists(original) && !acceptedLosses.contains(enforcement.path())) {
        Enforcement later = after.find(enforcement).orElse(enforcement);
        if (later.lists(original) && copy.filter(later::lists).isEmpty()) {
          paths.add(enforcement.path());
        }
      }
    }
    return paths;
  }

  private Losses ofIdentity(String namespace, Identity original, Set<String> ignoredGroupIds)
      throws IOException, InterruptedException {
    return ofIdentity(namespace, original, PolicyName.setOf(original.policies()), ignoredGroupIds);
  }

  private Losses ofIdentity(
      String namespace, Identity original, Set<PolicyName> policies, Set<String> ignoredGroupIds)
      throws IOException, InterruptedException {
    Losses losses = new Losses();
    if (original.isDisabled()) {
      losses.markRestricted();
    }
    addPolicies(namespace, policies, losses);
    for (Enforcement enforcement : snapshot.enforcementsFor(namespace)) {
      if (enforcement.lists(original)) {
        losses.addAll(ofEnforcement(enforcement));
      }
    }
    for (Identity group : snapshot.identitiesIn(namespace).directGroupsOf(original)) {
      if (!ignoredGroupIds.contains(group.id())) {
        Losses inherited = ofGroup(namespace, group);
        if (inherited.isRestricted()) {
          addLink(namespace, group, findGroupOf(namespace, original, group), inherited, losses);
        }
      }
    }
    return losses;
  }

  private Losses ofGroup(String namespace, Identity group)
      throws IOException, InterruptedException {
    Losses losses = lossesByGroupId.get(group.id());
    if (losses == null) {
      // Store it before the search, which then ends even if the groups form a cycle.
      losses = new Losses();
      lossesByGroupId.put(group.id(), losses);
      losses.addAll(ofIdentity(namespace, group, Set.of()));
    }
    return losses;
  }

  /** Returns the group's counterpart, unless a deletion keeps the member out of it. */
  private Optional<Counterpart> findGroupOf(String namespace, Identity member, Identity group)
      throws IOException, InterruptedException {
    Optional<Counterpart> found = after.find(namespace, group);
    // Logins decide who is in an external group.
    if (found.isEmpty() || (member.isEntity() && group.kind() == Identity.Kind.EXTERNAL_GROUP)) {
      return found;
    }
    Identity laterGroup = found.get().identity();
    boolean areBothKept =
        found.get().hasOriginalId() && found.get().existsNow() && !after.isCreatedByRun(member);
    if (areBothKept || laterGroup.storedMemberIds().contains(member.id())) {
      return found;
    }
    // A missing member rejoins its groups when it is recovered.
    boolean isMember =
        after
            .find(namespace, member)
            .map(Counterpart::identity)
            .map(later ->
                laterGroup.storedMemberIds().contains(later.id())
                    || later.parentIds().contains(laterGroup.id()))
            .orElse(true);
    return found.filter(_ -> isMember);
  }

  /**
   * Adds an entity or group through which an item was restricted.
   *
   * @param linked its counterpart, if the item will still be linked to that
   * @param inherited what the entity or group loses itself
   */
  private void addLink(
      String namespace,
      Identity original,
      Optional<Counterpart> linked,
      Losses inherited,
      Losses losses)
      throws IOException, InterruptedException {
    Optional<Counterpart> counterpart =
        linked.isPresent() ? linked : after.find(namespace, original);
    boolean needsId = !enforcementsNeedingIdOf(namespace, original, counterpart).isEmpty();
    if (linked.isEmpty() || needsId) {
      FullPath path = StoredRestrictions.pathOf(namespace, original);
      if (acceptedLosses.contains(path)) {
        return;
      }
      losses.add(path);
      if (needsId || counterpart.filter(other -> !other.hasOriginalId()).isPresent()) {
        losses.requireExact();
      }
      if (counterpart.isPresent()) {
        losses.requireOverwrite();
      }
    }
    losses.addAll(inherited);
  }

  private void addPolicies(String namespace, Set<PolicyName> policies, Losses losses)
      throws IOException, InterruptedException {
    for (PolicyName policy : policies) {
      if (!acceptedLosses.contains(policy.pathIn(namespace))
          && snapshot.findPolicy(namespace, policy).filter(PolicyText::hasDeny).isPresent()) {
        losses.markRestricted();
        if (!after.hasPolicy(namespace, policy)) {
          losses.add(policy.pathIn(namespace));
        }
      }
    }
  }

  private void addAliases(String namespace, Identity owner, Losses losses)
      throws IOException, InterruptedException {
    for (Alias alias : owner.aliases()) {
      Optional<NamespacedMount> authMethod = snapshot.findAuthMethodOf(alias);
      if (authMethod.isPresent()) {
        losses.addAll(ofAuthMethod(authMethod.get()));
        Optional<Login> login = snapshot.findLogin(authMethod.get(), owner.aliasKey(alias));
        addPolicies(namespace, login.map(Login::policies).orElse(Set.of()), losses);
      }
    }
  }

  /** Leaves out the members that the run creates, which are checked by themselves. */
  private void addMembers(String namespace, Identity group, Losses losses)
      throws IOException, InterruptedException {
    IdentityStore identities = snapshot.identitiesIn(namespace);
    Set<String> ids =
        Hierarchy.reachableFrom(
            List.of(group.id()),
            id ->
                identities.get(id).stream()
                    .flatMap(each -> identities.directMembersOf(each).stream())
                    .map(Identity::id)
                    .toList());
    for (String id : ids) {
      Identity member = identities.get(id).orElseThrow();
      if (!id.equals(group.id()) && !after.isCreatedByRun(member)) {
        losses.addAll(ofExistingMember(namespace, member, /* ignoredGroupIds= */ ids));
      }
    }
  }

  private Losses ofExistingMember(String namespace, Identity member, Set<String> ignoredGroupIds)
      throws IOException, InterruptedException {
    Losses losses = ofIdentity(namespace, member, ignoredGroupIds);
    addAliases(namespace, member, losses);
    // Look the member up only now, because a group can have thousands.
    Optional<Counterpart> later =
        losses.paths().isEmpty() ? Optional.empty() : after.find(namespace, member);
    if (later.isEmpty()) {
      return new Losses();
    }

    // Detaching a policy is an edit, so recreating that policy would restrict nobody.
    Set<PolicyName> keptPolicies = new HashSet<>(PolicyName.setOf(member.policies()));
    keptPolicies.retainAll(PolicyName.setOf(later.get().identity().policies()));
    Losses remaining = ofIdentity(namespace, member, keptPolicies, ignoredGroupIds);
    addAliases(namespace, member, remaining);
    return remaining;
  }
}
