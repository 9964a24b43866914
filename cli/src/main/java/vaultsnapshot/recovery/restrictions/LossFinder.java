package vaultsnapshot.recovery.restrictions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.restrictions.ClusterAfterRun.Counterpart;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Follows an item's links in the snapshot to what restricted it, and finds what will be missing: a
 * restriction itself, or an entity or group that led to one.
 *
 * <p>A restriction only has to exist, because an edit may be intended. For the same reason, a
 * membership counts only if one of its sides was deleted.
 */
final class LossFinder {
  private final StoredRestrictions snapshot;
  private final RestrictionFinder restrictions;
  private final ClusterAfterRun after;

  LossFinder(StoredRestrictions snapshot, RestrictionFinder restrictions, ClusterAfterRun after) {
    this.snapshot = snapshot;
    this.restrictions = restrictions;
    this.after = after;
  }

  List<Loss> ofLogin(Login login) throws IOException, InterruptedException {
    List<Loss> losses = missingAmong(restrictions.on(login));
    if (login.aliasKey().isPresent()) {
      losses.addAll(ofAlias(login.authMethod().namespace(), login.aliasKey().get()));
    }
    return losses;
  }

  List<Loss> ofAuthMethod(NamespacedMount authMethod) throws IOException, InterruptedException {
    return missingAmong(restrictions.on(authMethod));
  }

  /** Includes the restrictions of the logins and members that get its policies. */
  List<Loss> ofEntityOrGroup(String namespace, Identity original)
      throws IOException, InterruptedException {
    List<Loss> losses = missingAmong(restrictions.on(namespace, original));
    losses.addAll(missingAmong(restrictions.onLoginsOf(original)));
    losses.addAll(ofGroupsAbove(namespace, original, /* ignoredIds= */ Set.of()));

    List<Identity> members = snapshot.identitiesIn(namespace).withDescendants(original);
    Set<String> ids = members.stream().map(Identity::id).collect(Collectors.toSet());
    for (Identity member : members) {
      // The members that the run creates are checked by themselves.
      if (!member.id().equals(original.id()) && !after.isCreatedByRun(member)) {
        losses.addAll(ofExistingMember(namespace, member, /* ignoredIds= */ ids));
      }
    }
    return losses;
  }

  /** A missing enforcement's methods are lost too, because nobody can log in without them. */
  List<Loss> ofEnforcement(Enforcement enforcement) throws IOException, InterruptedException {
    if (after.find(enforcement).isPresent()) {
      return List.of();
    }
    List<FullPath> paths = new ArrayList<>(List.of(enforcement.path()));
    for (String id : enforcement.methodIds()) {
      if (!after.hasMethod(enforcement, id)) {
        paths.add(enforcement.pathOfMethod(id));
      }
    }
    return paths.stream()
        .map(path -> new Loss(path, Loss.Kind.DELETED_MFA_PART, new Restriction.Mfa(enforcement)))
        .toList();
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
    for (Enforcement enforcement : restrictions.enforcementsListing(namespace, original)) {
      Enforcement later = after.find(enforcement).orElse(enforcement);
      if (later.lists(original) && copy.filter(later::lists).isEmpty()) {
        paths.add(enforcement.path());
      }
    }
    return paths;
  }

  private List<Loss> missingAmong(List<Restriction> candidates)
      throws IOException, InterruptedException {
    List<Loss> losses = new ArrayList<>();
    for (Restriction restriction : candidates) {
      switch (restriction) {
        case Restriction.Denial denial -> {
          if (!after.hasPolicy(denial.namespace(), denial.policy())) {
            losses.add(new Loss(denial.path(), Loss.Kind.DELETED, denial));
          }
        }
        case Restriction.Mfa mfa -> losses.addAll(ofEnforcement(mfa.enforcement()));
        case Restriction.DisabledEntity _ -> {} // It is only lost with the link to the entity.
      }
    }
    return losses;
  }

  private List<Loss> ofAlias(String namespace, String aliasKey)
      throws IOException, InterruptedException {
    Optional<Identity> found = snapshot.identitiesIn(namespace).findByAlias(aliasKey);
    if (found.isEmpty()) {
      return List.of();
    }
    Identity entity = found.get();
    List<Restriction> inherited = restrictionsThrough(namespace, entity);
    if (inherited.isEmpty()) {
      return List.of();
    }
    FullPath path = StoredRestrictions.pathOf(namespace, entity);
    Optional<Loss.Kind> gap =
        findGap(namespace, entity, after.findAliasOwner(namespace, aliasKey, entity));
    if (gap.isPresent() && restrictions.isLossAccepted(path)) {
      return List.of();
    }

    List<Loss> losses = missingAmong(restrictions.on(namespace, entity));
    losses.addAll(ofGroupsAbove(namespace, entity, /* ignoredIds= */ Set.of()));
    gap.ifPresent(kind -> inherited.forEach(each -> losses.add(new Loss(path, kind, each))));
    return losses;
  }

  private List<Loss> ofExistingMember(String namespace, Identity member, Set<String> ignoredIds)
      throws IOException, InterruptedException {
    List<Loss> own = missingAmong(restrictions.on(namespace, member));
    List<Loss> losses = missingAmong(restrictions.onLoginsOf(member));
    losses.addAll(ofGroupsAbove(namespace, member, ignoredIds));
    // Look the member up only now, because a group can have thousands.
    Optional<Counterpart> later =
        own.isEmpty() && losses.isEmpty() ? Optional.empty() : after.find(namespace, member);
    if (later.isEmpty()) {
      return List.of();
    }

    // Detaching a policy is an edit, so recreating that policy would restrict nobody.
    Set<PolicyName> keptPolicies = PolicyName.setOf(later.get().identity().policies());
    own.removeIf(loss ->
        loss.restriction() instanceof Restriction.Denial denial
            && !keptPolicies.contains(denial.policy()));
    losses.addAll(own);
    return losses;
  }

  /** Asks the cluster only about the groups that lead to a restriction. */
  private List<Loss> ofGroupsAbove(String namespace, Identity start, Set<String> ignoredIds)
      throws IOException, InterruptedException {
    List<Loss> losses = new ArrayList<>();
    for (Identity member : withGroupsAbove(namespace, start, ignoredIds)) {
      for (Identity group : directGroupsOf(namespace, member, ignoredIds)) {
        List<Restriction> inherited = restrictionsThrough(namespace, group);
        if (!inherited.isEmpty()) {
          FullPath path = StoredRestrictions.pathOf(namespace, group);
          findGap(namespace, group, findGroupOf(namespace, member, group))
              .ifPresent(kind -> inherited.forEach(each -> losses.add(new Loss(path, kind, each))));
          losses.addAll(missingAmong(restrictions.on(namespace, group)));
        }
      }
    }
    return losses;
  }

  /** Returns the restrictions of an entity or group, and of all groups above it. */
  private List<Restriction> restrictionsThrough(String namespace, Identity start)
      throws IOException, InterruptedException {
    List<Restriction> all = new ArrayList<>();
    for (Identity each : withGroupsAbove(namespace, start, /* ignoredIds= */ Set.of())) {
      all.addAll(restrictions.on(namespace, each));
    }
    return all;
  }

  /** Lists each group once, so it ends even if the groups form a cycle. */
  private List<Identity> withGroupsAbove(String namespace, Identity start, Set<String> ignoredIds)
      throws IOException, InterruptedException {
    List<Identity> found = new ArrayList<>(List.of(start));
    Set<String> foundIds = new HashSet<>(Set.of(start.id()));
    for (int next = 0; next < found.size(); next++) {
      for (Identity group : directGroupsOf(namespace, found.get(next), ignoredIds)) {
        if (foundIds.add(group.id())) {
          found.add(group);
        }
      }
    }
    return found;
  }

  /** Accepting the loss of a group also accepts the loss of everything that it led to. */
  private List<Identity> directGroupsOf(String namespace, Identity member, Set<String> ignoredIds)
      throws IOException, InterruptedException {
    List<Identity> groups = new ArrayList<>();
    for (Identity group : snapshot.identitiesIn(namespace).directGroupsOf(member)) {
      boolean isAcceptedLoss =
          restrictions.isLossAccepted(StoredRestrictions.pathOf(namespace, group))
              && findGap(namespace, group, findGroupOf(namespace, member, group)).isPresent();
      if (!isAcceptedLoss && !ignoredIds.contains(group.id())) {
        groups.add(group);
      }
    }
    return groups;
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
   * Returns why an entity or group will no longer pass on its restrictions, if that is so.
   *
   * @param linked its counterpart, if the item will still be linked to that
   */
  private Optional<Loss.Kind> findGap(
      String namespace, Identity original, Optional<Counterpart> linked)
      throws IOException, InterruptedException {
    Optional<Counterpart> counterpart =
        linked.isPresent() ? linked : after.find(namespace, original);
    boolean needsId = !enforcementsNeedingIdOf(namespace, original, counterpart).isEmpty();
    if (linked.isPresent() && !needsId) {
      return Optional.empty();
    }
    if (counterpart.isEmpty()) {
      return Optional.of(needsId ? Loss.Kind.DELETED_MFA_PART : Loss.Kind.DELETED);
    }
    return Optional.of(counterpart.get().hasOriginalId() ? Loss.Kind.UNLINKED : Loss.Kind.REPLACED);
  }
}
