package vaultsnapshot.recovery.merge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.access.Hierarchy;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Merges which entities and groups belong to which groups, one membership at a time. A membership
 * isn't reverted if its group or its member is excluded, or won't exist after the merge.
 *
 * <p>A membership has two <i>sides</i>: its group and its member. Vault stores it in only one, the
 * <i>storing group</i>, which refers to the other. For "ann is in dev", dev stores a reference to
 * ann. For the subgroup in "dev is in staff", dev stores a reference to staff.
 */
final class MembershipMerge {
  private final IdentityDraft draft;
  private final UndoSelection selection;
  private final UndoMode mode;
  private final Predicate<PolicyName> isDenyingPolicy;

  // The merged IDs of each changed group, by group ID. They are applied once at the end, because a
  // group can have thousands of members.
  private final Map<String, Set<String>> memberIdsByGroup = new HashMap<>();
  private final Map<String, Set<String>> parentIdsByGroup = new HashMap<>();

  private final Set<Membership> currentMinusRemoved;

  MembershipMerge(
      IdentityDraft draft,
      UndoSelection selection,
      UndoMode mode,
      Predicate<PolicyName> isDenyingPolicy) {
    this.draft = draft;
    this.selection = selection;
    this.mode = mode;
    this.isDenyingPolicy = isDenyingPolicy;
    this.currentMinusRemoved = Membership.allIn(draft.now);
  }

  void run() {
    Set<Membership> before = Membership.allIn(draft.before);
    Set<Membership> after = Membership.allIn(draft.after);
    Set<Membership> now = new LinkedHashSet<>(currentMinusRemoved);
    forgetDeletedParents();
    for (Membership membership : now) {
      if (draft.options.overwritesExisting()
          && after.contains(membership)
          && !before.contains(membership)) {
        revertAddition(membership);
      }
    }
    for (Membership membership : before) {
      if (!after.contains(membership) && !now.contains(membership)) {
        revertRemoval(membership);
      }
    }
    // What a group denies depends on its merged parents, so these come last.
    keepDenyingMemberships(now.stream().filter(this::isRemovedAndHasNewGroupOrMember).toList());

    memberIdsByGroup.forEach(
        (group, ids) -> draft.updateIfPresent(group, each -> each.withMemberIds(ids)));
    parentIdsByGroup.forEach(
        (group, ids) -> draft.updateIfPresent(group, each -> each.withParentIds(ids)));
  }

  /**
   * Removes the ID of a deleted group from its former subgroups, where Vault has left it, if the
   * group is being recovered. Otherwise the group would regain all those subgroups, instead of only
   * the memberships that the merge reverts.
   */
  private void forgetDeletedParents() {
    for (Identity group : draft.now.all()) {
      for (String parent : group.parentIds()) {
        if (draft.now.get(parent).isEmpty()
            && draft.merged(parent).isPresent()
            && !draft.willBeRemoved(group.id())) {
          editableIdsFor(new Membership(parent, group.id(), /* isMemberAGroup= */ true))
              .remove(parent);
        }
      }
    }
  }

  private void revertAddition(Membership membership) {
    String storingId = membership.storingGroupId();
    String referencedId = membership.referencedId();
    if (isKeptWithAddedGroup(membership) || draft.willBeRemoved(storingId)) {
      return;
    }
    // The user can select the storing group or, for a subgroup, a parent that existed before the
    // incident. A reference to a removed entity or group is reverted even if neither is selected.
    boolean shouldRevert =
        isSelected(storingId)
            || (existedBefore(membership.groupId()) && isSelected(membership.groupId()))
            || draft.willBeRemoved(referencedId);
    if (!shouldRevert || selection.mustNotWrite(draft.itemRefOf(storingId))) {
      return;
    }

    // The referenced side isn't written, so only an exclusion or being unwritable protects it.
    if (mustNotWriteOrAffect(referencedId)) {
      reportLeftOut(storingId, referencedId);
    } else {
      editableIdsFor(membership).remove(referencedId);
      currentMinusRemoved.remove(membership);
    }
  }

  /** A group that the incident added is kept, with its entities and its added subgroups. */
  private boolean isKeptWithAddedGroup(Membership membership) {
    return !existedBefore(membership.groupId())
        && !existedBefore(membership.storingGroupId())
        && !goesWithRemovedMemberOrParent(membership);
  }

  /** An added group loses a membership only when reverting a {@code recover} or {@code undo}. */
  private boolean goesWithRemovedMemberOrParent(Membership membership) {
    if (!mode.revertsEarlierRun() || !draft.willBeRemoved(membership.referencedId())) {
      return false;
    }
    if (!membership.isMemberAGroup()) {
      return true;
    }
    // A subgroup never leaves a denying parent. The plan then refuses to remove the parent.
    List<Identity> parent = draft.now.get(membership.groupId()).stream().toList();
    return draft.now.policiesOfGroups(parent).stream().noneMatch(isDenyingPolicy);
  }

  private boolean isRemovedAndHasNewGroupOrMember(Membership membership) {
    return !currentMinusRemoved.contains(membership)
        && !draft.willBeRemoved(membership.referencedId())
        && (isAddedAndKept(membership.memberId()) || isAddedAndKept(membership.groupId()));
  }

  private boolean existedBefore(String id) {
    return draft.before.get(id).isPresent();
  }

  private boolean isAddedAndKept(String id) {
    return !existedBefore(id) && !draft.willBeRemoved(id);
  }

  /**
   * Puts back those removed memberships that impose a deny rule. For example, an earlier run
   * recovered the entity ann and put her into the group contractors, which denies a path. Reverting
   * that run keeps ann and her grants, so she must stay in contractors.
   *
   * <p>This repeats, because a kept parent passes its denial to the groups below it.
   */
  private void keepDenyingMemberships(List<Membership> removed) {
    List<Membership> stillRemoved = new ArrayList<>(removed);
    boolean keptAny = true;
    while (keptAny) {
      keptAny = false;
      for (Iterator<Membership> iterator = stillRemoved.iterator(); iterator.hasNext(); ) {
        Membership membership = iterator.next();
        if (imposesDenial(membership) && !wouldFormCycle(membership)) {
          keepInDenyingGroup(membership);
          iterator.remove();
          keptAny = true;
        }
      }
    }
  }

  /** Returns whether the member would lose a denying policy without this membership. */
  private boolean imposesDenial(Membership membership) {
    Set<PolicyName> lostPolicies = effectivePoliciesOf(membership.groupId());
    if (!isAddedAndKept(membership.memberId())) {
      // An old subgroup must not keep a new parent's grants for a denial that it has anyway.
      lostPolicies.removeAll(effectivePoliciesOf(membership.memberId()));
    }
    return lostPolicies.stream().anyMatch(isDenyingPolicy);
  }

  private void keepInDenyingGroup(Membership membership) {
    editableIdsFor(membership).add(membership.referencedId());
    draft.addSkipNote(
        membership.memberId(),
        MergeSkipReason.KEPT_IN_DENYING_GROUP,
        List.of(draft.itemRefOf(membership.groupId()).path().text()));
  }

  /** Restores a membership that the incident removed, alone or by deleting one of its sides. */
  private void revertRemoval(Membership membership) {
    if (isSelectedAndWillExist(membership.storingGroupId())) {
      revertRemovalFor(membership, membership.storingGroupId(), membership.referencedId());
    } else if (isSelectedAndWillExist(membership.referencedId())) {
      revertRemovalFor(membership, membership.referencedId(), membership.storingGroupId());
    }
  }

  private void revertRemovalFor(Membership membership, String selectedId, String otherSideId) {
    if (draft.merged(otherSideId).isEmpty() || mustNotWriteOrAffect(otherSideId)) {
      reportUnavailableSide(membership, selectedId, otherSideId);
      return;
    }
    // Without overwriting, a membership is restored only if one of its sides is recovered.
    boolean isRequested =
        (countsAsPartOf(membership, selectedId) && draft.options.overwritesExisting())
            || isSelectedWithMemberships(selectedId)
            || isSelectedWithMemberships(otherSideId);
    if (!isRequested) {
      return;
    }
    if (membership.isMemberAGroup() && wouldFormCycle(membership)) {
      draft.addSkipNote(
          membership.memberId(),
          MergeSkipReason.CYCLE,
          List.of(draft.currentPathOf(membership.groupId())));
      return;
    }

    editableIdsFor(membership).add(membership.referencedId());
    draft.markMembershipIfStale(membership);
    if (draft.isIdOfRecreated(otherSideId)) {
      // The membership is restored, but tell the user that its other side has a new ID.
      draft.addSkipNote(
          selectedId, MergeSkipReason.LINKED_TO_COPY, List.of(draft.currentPathOf(otherSideId)));
    }
  }

  private void reportUnavailableSide(Membership membership, String selectedId, String otherSideId) {
    // Another entity or group may have taken the name of a side that is gone. That doesn't matter
    // if an exclusion or a conflict already explains the missing membership.
    boolean isExplained = mustNotWriteOrAffect(otherSideId) || draft.hasFailure(otherSideId);
    Optional<Identity> sameNamed =
        isExplained ? Optional.empty() : draft.otherHolderOfOldName(otherSideId);
    if (sameNamed.isPresent()) {
      reportReplacedSide(
          selectedId, membership.withIdsMapped(Map.of(otherSideId, sameNamed.get().id())));
    } else if (countsAsPartOf(membership, selectedId) || isSelectedWithMemberships(selectedId)) {
      reportLeftOut(selectedId, otherSideId);
    }
  }

  /**
   * Returns whether a membership counts as part of one of its sides. An entity's is part of its
   * group alone. A subgroup's is part of both: Vault stores it in the subgroup, but the API shows
   * and edits it on the parent.
   */
  private static boolean countsAsPartOf(Membership membership, String sideId) {
    return membership.isMemberAGroup() || sideId.equals(membership.storingGroupId());
  }

  /**
   * Returns whether the user's selection of this entity or group includes its old memberships. It
   * does if the incident deleted it. It also does for a recreated one, which an interrupted run may
   * have left without its memberships. If only its name matches, that needs overwriting.
   */
  private boolean isSelectedWithMemberships(String id) {
    boolean relinksCopies = draft.options.overwritesExisting() || draft.options.finishesCopies();
    return isSelected(id)
        && (draft.wasDeletedByIncident(id) || (draft.isIdOfRecreated(id) && relinksCopies));
  }

  private boolean isSelectedAndWillExist(String id) {
    return isSelected(id) && draft.merged(id).isPresent();
  }

  /**
   * Reports a membership whose group or member was replaced by a different one with the same name,
   * because only the user can decide whether it still applies.
   */
  private void reportReplacedSide(String selectedId, Membership membership) {
    if (!currentMinusRemoved.contains(membership)) {
      String replacementId =
          selectedId.equals(membership.groupId()) ? membership.memberId() : membership.groupId();
      draft.addSkipNote(
          selectedId,
          MergeSkipReason.LINK_TO_NAMESAKE,
          Stream.of(replacementId, membership.groupId(), membership.memberId())
              .map(id -> draft.resolveInMount(draft.merged(id).orElseThrow().namePath()).text())
              .toList());
    }
  }

  private void reportLeftOut(String id, String otherSideId) {
    draft.addSkipNote(
        id, MergeSkipReason.LINK_LEFT_OUT, List.of(draft.itemRefOf(otherSideId).path().text()));
  }

  private boolean wouldFormCycle(Membership membership) {
    return selfAndAncestorIds(membership.groupId()).contains(membership.memberId());
  }

  private Set<PolicyName> effectivePoliciesOf(String group) {
    return selfAndAncestorIds(group).stream()
        .flatMap(id -> draft.merged(id).stream())
        .flatMap(each -> each.policies().stream())
        .map(PolicyName::new)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private Set<String> selfAndAncestorIds(String group) {
    return Hierarchy.reachableFrom(
        List.of(group),
        id ->
            parentIdsByGroup.containsKey(id)
                ? parentIdsByGroup.get(id)
                : draft.merged(id).map(Identity::parentIds).orElse(List.of()));
  }

  private Set<String> editableIdsFor(Membership membership) {
    Function<Identity, List<String>> storedIdsOf =
        membership.isMemberAGroup() ? Identity::parentIds : Identity::internalMemberIds;
    return (membership.isMemberAGroup() ? parentIdsByGroup : memberIdsByGroup)
        .computeIfAbsent(
            membership.storingGroupId(),
            id -> new LinkedHashSet<>(storedIdsOf.apply(draft.merged(id).orElseThrow())));
  }

  private boolean isSelected(String id) {
    return selection.selects(draft.itemRefOf(id));
  }

  private boolean mustNotWriteOrAffect(String id) {
    return selection.mustNotWriteOrAffect(draft.itemRefOf(id));
  }
}
