package vaultsnapshot.recovery.merge;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Merges which entities and groups belong to which groups, one membership at a time. A membership
 * isn't reverted if its group or its member is excluded, or won't exist after the merge.
 */
final class MembershipMerge {
  private final IdentityDraft draft;
  private final UndoSelection selection;
  private final UndoMode mode;
  private final Predicate<PolicyName> isDenyingPolicy;

  /**
   * The merged member entity IDs of each changed group, by group ID. The next field holds the
   * merged parent IDs. Both are applied once at the end, because a group can have thousands of
   * members.
   */
  private final Map<String, Set<String>> members = new HashMap<>();

  private final Map<String, Set<String>> parents = new HashMap<>();

  /** The memberships in the running cluster, except those that the merge removes. */
  private final Set<Membership> staying;

  /**
   * The removed memberships whose member or group is new, and survives the merge. A revert keeps
   * the items that its run created, which can grant access. So a membership that imposes a deny
   * rule must stay.
   */
  private final List<Membership> removedLinksOfNewIdentities = new ArrayList<>();

  MembershipMerge(
      IdentityDraft draft,
      UndoSelection selection,
      UndoMode mode,
      Predicate<PolicyName> isDenyingPolicy) {
    this.draft = draft;
    this.selection = selection;
    this.mode = mode;
    this.isDenyingPolicy = isDenyingPolicy;
    this.staying = Membership.allIn(draft.now);
  }

  void run() {
    Set<Membership> from = Membership.allIn(draft.before);
    Set<Membership> to = Membership.allIn(draft.after);
    Set<Membership> now = new LinkedHashSet<>(staying);
    forgetDeletedParents();
    for (Membership link : now) {
      if (draft.options.overwrites() && to.contains(link) && !from.contains(link)) {
        revertAddition(link);
      }
    }
    for (Membership link : from) {
      if (!to.contains(link) && !now.contains(link)) {
        revertRemoval(link);
      }
    }
    // What a group denies depends on its merged parents, so these come last.
    keepDenials();
    members.forEach((group, ids) -> draft.change(group, each -> each.withMembers(ids)));
    parents.forEach((group, ids) -> draft.change(group, each -> each.withParents(ids)));
  }

  /**
   * Removes the ID of a deleted group from its former subgroups, where Vault has left it, if the
   * group is being recovered. Otherwise the group would regain all those subgroups, instead of only
   * the memberships that the merge reverts.
   */
  private void forgetDeletedParents() {
    for (Identity group : draft.now.all()) {
      for (String parent : group.parents()) {
        if (draft.now.get(parent).isEmpty()
            && draft.get(parent).isPresent()
            && !draft.isRemoved(group.id())) {
          linksOf(new Membership(parent, group.id(), true)).remove(parent);
        }
      }
    }
  }

  /** Removes a membership that the incident has added. */
  private void revertAddition(Membership link) {
    boolean hasOldGroup = draft.before.get(link.group()).isPresent();
    boolean hasOldHolder = draft.before.get(link.storingGroupId()).isPresent();
    // A group that the incident has added is kept, so its member entities stay in it.
    boolean staysAsAdded = !hasOldGroup && !hasOldHolder && !isDroppedWithRemovedIdentity(link);
    if (staysAsAdded || draft.isRemoved(link.storingGroupId())) {
      return;
    }
    boolean isChosen =
        wants(link.storingGroupId())
            || (hasOldGroup && wants(link.group()))
            || draft.isRemoved(link.referencedId());
    if (!isChosen || selection.excludes(draft.refOf(link.storingGroupId()))) {
      return;
    }
    if (isExcludedOrUnwritable(link.referencedId())) {
      leaveOut(link.storingGroupId(), link.referencedId());
    } else {
      linksOf(link).remove(link.referencedId());
      staying.remove(link);
      if (!draft.isRemoved(link.referencedId())
          && (isAddedAndKept(link.member()) || isAddedAndKept(link.group()))) {
        removedLinksOfNewIdentities.add(link);
      }
    }
  }

  /**
   * Returns whether a membership that the reverted run added goes away, because the merge removes
   * the identity that it refers to. A subgroup never leaves a parent with a denying policy, so that
   * membership stays, and the plan refuses to remove the parent.
   */
  private boolean isDroppedWithRemovedIdentity(Membership link) {
    return mode.revertsEarlierRun()
        && draft.isRemoved(link.referencedId())
        && (!link.isNested()
            || draft.now.policiesOfGroups(draft.now.get(link.group()).stream().toList()).stream()
                .noneMatch(isDenyingPolicy));
  }

  private boolean isAddedAndKept(String id) {
    return draft.before.get(id).isEmpty() && !draft.isRemoved(id);
  }

  /**
   * Repeats until nothing more is kept, because a kept parent passes its denial to the groups below
   * it.
   */
  private void keepDenials() {
    boolean keptAny;
    do {
      keptAny = removedLinksOfNewIdentities.removeIf(this::keepIfDenying);
    } while (keptAny);
  }

  /**
   * Keeps a membership without which the member would lose a denying policy, and returns whether it
   * did.
   */
  private boolean keepIfDenying(Membership link) {
    Set<PolicyName> lost = policiesWithInherited(link.group());
    if (!isAddedAndKept(link.member())) {
      // An old subgroup must not keep a new parent's grants for a denial that it has anyway.
      lost.removeAll(policiesWithInherited(link.member()));
    }
    boolean denies = lost.stream().anyMatch(isDenyingPolicy);
    if (!denies || isInside(link.group(), link.member())) {
      return false;
    }
    linksOf(link).add(link.referencedId());
    draft.reportUnreverted(
        link.member(),
        MergeSkipReason.KEPT_IN_DENYING_GROUP,
        List.of(draft.refOf(link.group()).path().text()));
    return true;
  }

  /**
   * Restores a membership that the incident has removed. This includes the memberships of a deleted
   * entity or group that is being recovered.
   */
  private void revertRemoval(Membership link) {
    boolean isOfHolder = isChosenAndExists(link.storingGroupId());
    String selectedId = isOfHolder ? link.storingGroupId() : link.referencedId();
    String oppositeId = isOfHolder ? link.referencedId() : link.storingGroupId();
    if (!isChosenAndExists(selectedId)) {
      return;
    }
    // A subgroup's membership also counts as part of the parent group. Vault stores it in the
    // subgroup, but the API shows and edits it on the parent.
    boolean isPartOfOwn = isOfHolder || link.isNested();
    boolean isAsked =
        (isPartOfOwn && draft.options.overwrites())
            || impliesLinks(selectedId)
            || impliesLinks(oppositeId);
    // If the other side of the membership is gone, look for a different entity or group with its
    // name. Skip this if that side has a conflict of its own, which already explains the missing
    // membership.
    Optional<Identity> namesake =
        draft.get(oppositeId).isPresent()
                || isExcludedOrUnwritable(oppositeId)
                || draft.hasFailure(oppositeId)
            ? Optional.empty()
            : draft.namesakeOf(oppositeId);
    if (namesake.isPresent()) {
      reportNamesake(selectedId, link.withIds(Map.of(oppositeId, namesake.get().id())));
    } else if (draft.get(oppositeId).isEmpty() || isExcludedOrUnwritable(oppositeId)) {
      if (isPartOfOwn || impliesLinks(selectedId)) {
        leaveOut(selectedId, oppositeId);
      }
    } else if (isAsked && link.isNested() && isInside(link.group(), link.member())) {
      draft.reportUnreverted(
          link.member(), MergeSkipReason.CYCLE, List.of(draft.currentPathOf(link.group())));
    } else if (isAsked) {
      linksOf(link).add(link.referencedId());
      draft.forceMembershipWrite(link);
      if (draft.isRecreated(oppositeId)) {
        draft.reportUnreverted(
            selectedId, MergeSkipReason.LINKED_TO_COPY, List.of(draft.currentPathOf(oppositeId)));
      }
    }
  }

  /**
   * Returns whether the user's selection of this entity or group includes its old memberships. It
   * does if the incident deleted it. When overwriting, it also does for a recreated copy, which an
   * interrupted run may have left without its memberships.
   */
  private boolean impliesLinks(String id) {
    return wants(id)
        && (draft.wasDeleted(id) || (draft.isRecreated(id) && draft.options.overwrites()));
  }

  private boolean isChosenAndExists(String id) {
    return wants(id) && draft.get(id).isPresent();
  }

  /**
   * Reports a membership whose group or member was replaced by a different one with the same name,
   * because only the user can decide whether it still applies.
   */
  private void reportNamesake(String selectedId, Membership link) {
    if (!staying.contains(link)) {
      String namesake = selectedId.equals(link.group()) ? link.member() : link.group();
      draft.reportUnreverted(
          selectedId,
          MergeSkipReason.LINK_TO_NAMESAKE,
          Stream.of(namesake, link.group(), link.member())
              .map(id -> draft.pathOf(draft.get(id).orElseThrow().path()).text())
              .toList());
    }
  }

  private void leaveOut(String id, String otherEnd) {
    draft.reportUnreverted(
        id, MergeSkipReason.LINK_LEFT_OUT, List.of(draft.refOf(otherEnd).path().text()));
  }

  /** Returns whether {@code group} is {@code outer}, or a direct or indirect member of it. */
  private boolean isInside(String group, String outer) {
    return withAncestors(group).contains(outer);
  }

  private Set<PolicyName> policiesWithInherited(String group) {
    return withAncestors(group).stream()
        .flatMap(id -> draft.get(id).stream())
        .flatMap(each -> each.policies().stream())
        .map(PolicyName::new)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private Set<String> withAncestors(String group) {
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(group));
    while (!open.isEmpty()) {
      String id = open.remove();
      if (seen.add(id)) {
        open.addAll(
            parents.containsKey(id)
                ? parents.get(id)
                : draft.get(id).map(Identity::parents).orElse(List.of()));
      }
    }
    return seen;
  }

  /** Returns the mutable set of parent or member IDs in the group that stores this membership. */
  private Set<String> linksOf(Membership link) {
    Function<Identity, List<String>> stored =
        link.isNested() ? Identity::parents : Identity::members;
    return (link.isNested() ? parents : members)
        .computeIfAbsent(
            link.storingGroupId(),
            id -> new LinkedHashSet<>(stored.apply(draft.get(id).orElseThrow())));
  }

  private boolean wants(String id) {
    return selection.wants(draft.refOf(id));
  }

  private boolean isExcludedOrUnwritable(String id) {
    return selection.isExcludedOrUnwritable(draft.refOf(id));
  }
}
